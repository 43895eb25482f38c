package tablereader

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Legacy Vietnamese fonts draw Vietnamese letters at Latin-1 code points, so text is legible
// only in its own font. Nguyễn is stored as "NguyÔn" (TCVN3) or "Nguyeãn" (VNI).

// tcvn3 maps the bytes from 0xA1 up to the letters of TCVN 5712:1993 (VN3). Unassigned bytes map to 0.
var tcvn3 = [...]rune{
	'Ă', 'Â', 'Ê', 'Ô', 'Ơ', 'Ư', 'Đ', 'ă', 'â', 'ê', 'ô', 'ơ', 'ư', 'đ', 0,
	0, 0, 0, 0, 0, 'à', 'ả', 'ã', 'á', 'ạ', 0, 'ằ', 'ẳ', 'ẵ', 'ắ', 0,
	0, 0, 0, 0, 0, 0, 'ặ', 'ầ', 'ẩ', 'ẫ', 'ấ', 'ậ', 'è', 0, 'ẻ', 'ẽ',
	'é', 'ẹ', 'ề', 'ể', 'ễ', 'ế', 'ệ', 'ì', 'ỉ', 0, 0, 0, 'ĩ', 'í', 'ị', 'ò',
	0, 'ỏ', 'õ', 'ó', 'ọ', 'ồ', 'ổ', 'ỗ', 'ố', 'ộ', 'ờ', 'ở', 'ỡ', 'ớ', 'ợ', 'ù',
	0, 'ủ', 'ũ', 'ú', 'ụ', 'ừ', 'ử', 'ữ', 'ứ', 'ự', 'ỳ', 'ỷ', 'ỹ', 'ý', 'ỵ',
}

// FromTCVN3 converts text typed in a TCVN3 (ABC) font to Unicode. Other characters are unchanged.
func FromTCVN3(s string) string {
	return strings.Map(func(r rune) rune {
		if i := int(r) - 0xA1; i >= 0 && i < len(tcvn3) && tcvn3[i] != 0 {
			return tcvn3[i]
		}
		return r
	}, s)
}

// vniMarks and vniBreves map the characters that a VNI font draws as accents on the preceding
// letter to combining marks. vniBreves applies only after an a.
var (
	vniMarks = map[rune]string{
		'ø': "\u0300", 'ù': "\u0301", 'û': "\u0309", 'õ': "\u0303", 'ï': "\u0323",
		'â': "\u0302", 'à': "\u0302\u0300", 'á': "\u0302\u0301", 'å': "\u0302\u0309", 'ã': "\u0302\u0303", 'ä': "\u0302\u0323",
	}
	vniBreves = map[rune]string{
		'ê': "\u0306", 'è': "\u0306\u0300", 'é': "\u0306\u0301", 'ú': "\u0306\u0309", 'ü': "\u0306\u0303", 'ë': "\u0306\u0323",
	}
	vniLetters = map[rune]rune{'ô': 'ơ', 'ö': 'ư', 'ñ': 'đ', 'æ': 'ỉ', 'ó': 'ĩ', 'ò': 'ị', 'î': 'ỵ'}
)

// FromVNI converts text typed in a VNI font to Unicode.
func FromVNI(s string) string {
	var b strings.Builder
	var base rune // the vowel that may get a mark
	for _, r := range s {
		low := lower(r)
		if marks := vniMarks[low]; marks != "" && base != 0 {
			b.WriteString(marks)
			base = 0
			continue
		}
		if marks := vniBreves[low]; marks != "" && base == 'a' {
			b.WriteString(marks)
			base = 0
			continue
		}
		base = 0
		if strings.ContainsRune("aeouyôö", low) {
			base = low
		}
		if to, ok := vniLetters[low]; ok {
			if r != low {
				to = upper(to)
			}
			r = to
		}
		b.WriteRune(r)
	}
	return norm.NFC.String(b.String())
}

func lower(r rune) rune {
	if r < utf8.RuneSelf {
		if r >= 'A' && r <= 'Z' {
			r += 'a' - 'A'
		}
		return r
	}
	return []rune(strings.ToLower(string(r)))[0]
}

func upper(r rune) rune { return []rune(strings.ToUpper(string(r)))[0] }
