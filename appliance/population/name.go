package population

import (
	"errors"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Limits on a name.
const (
	MaxNameRunes = 80
	maxMarks     = 4 // combining marks on one letter
)

// ErrName is returned for a text that is not a valid name. It never includes the input.
var ErrName = errors.New("not a name: use 1 to 80 letters, apostrophes, hyphens, dots and spaces")

// CleanName returns the stored form of a name: in NFC, with spaces collapsed and trimmed, and
// without the invisible characters that spreadsheets add. It preserves everything else,
// including letters outside the Kinh alphabet, apostrophes (U+0027 and U+2019) and combining
// marks. It returns [ErrName] if the name has no letter, is longer than MaxNameRunes, or has
// characters other than letters, marks, spaces, apostrophes, hyphens and dots.
func CleanName(s string) (string, error) {
	if len(s) <= MaxNameRunes && isLatinWords(s) {
		return s, nil
	}
	if len(s) > 16*MaxNameRunes || !utf8.ValidString(s) {
		return "", ErrName
	}
	s = norm.NFC.String(collapseSpaces(s)) // collapse first: a dropped character may separate a letter from its mark
	letters, marks := 0, 0
	for i, r := range s {
		switch {
		case unicode.IsLetter(r):
			letters, marks = letters+1, 0
		case unicode.IsMark(r) && i > 0 && marks < maxMarks:
			marks++
		case r == ' ' || r == '.' || isApostrophe(r) || isHyphen(r):
			marks = maxMarks // no mark may follow
		default:
			return "", ErrName
		}
	}
	if letters == 0 || utf8.RuneCountInString(s) > MaxNameRunes {
		return "", ErrName
	}
	return s, nil
}

// isLatinWords reports whether s consists of precomposed Latin letters and single inner spaces.
func isLatinWords(s string) bool {
	last := ' '
	for _, r := range s {
		letter := r|0x20 >= 'a' && r|0x20 <= 'z' || r >= 0xC0 && r < 0x250 && r != '×' && r != '÷' || r >= 0x1E00 && r < 0x1F00
		if !letter && (r != ' ' || last == ' ') {
			return false
		}
		last = r
	}
	return last != ' '
}

// collapseSpaces trims s, replaces each run of spaces with one U+0020, and drops zero-width
// characters that are not part of a word.
func collapseSpaces(s string) string {
	clean := !strings.Contains(s, "  ") && strings.TrimSpace(s) == s
	for i := 0; clean && i < len(s); i++ {
		clean = s[i] >= ' ' && s[i] != 0xC2 && s[i] != 0xE2 && s[i] != 0xE3 && s[i] != 0xEF
	}
	if clean {
		return s
	}
	b := make([]byte, 0, len(s))
	for _, r := range s {
		switch r {
		case 0x00AD, 0x200B, 0x2060, 0xFEFF:
			continue
		}
		if !unicode.IsSpace(r) {
			b = utf8.AppendRune(b, r)
		} else if len(b) > 0 && b[len(b)-1] != ' ' {
			b = append(b, ' ')
		}
	}
	return strings.TrimSuffix(string(b), " ")
}

// GivenName returns the last word of a name, by which Kinh names are addressed and sorted.
func GivenName(s string) string {
	return s[strings.LastIndexByte(s, ' ')+1:]
}

// isApostrophe reports whether r is a character that users type as an apostrophe.
func isApostrophe(r rune) bool {
	switch r {
	case '\'', '`', 0x00B4, 0x02B9, 0x02BB, 0x02BC, 0x2018, 0x2019, 0x2032:
		return true
	}
	return false
}

// isHyphen reports whether r is a character that users type as a hyphen.
func isHyphen(r rune) bool { return r == '-' || r >= 0x2010 && r <= 0x2013 }
