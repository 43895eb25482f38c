package localui

import (
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// toneMarks holds the tones in dictionary order: huyền, hỏi, ngã, sắc, nặng.
var toneMarks = []rune{0x0300, 0x0309, 0x0303, 0x0301, 0x0323}

// SortKey returns a key that sorts text in Vietnamese order: ă, â, đ, ê, ô, ơ and ư follow their base
// letters, and tones only break ties. Numbers sort by value, so that household 2-9 precedes 2-10.
// The key of a text without letters or digits is "".
func SortKey(text string) string {
	words := strings.FieldsFunc(norm.NFD.String(strings.ToLower(text)), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !unicode.IsMark(r) && !strings.ContainsRune("'’‘`´", r)
	})
	letters, tones := make([]byte, 0, 64), make([]byte, 0, 8)
	for _, word := range words {
		if word[0] <= '9' {
			if n, err := strconv.ParseUint(word, 10, 32); err == nil {
				word = strconv.FormatUint(n+1e10, 10)
			}
		}
		tone := 0
		for _, r := range word {
			switch { // the bytes {, | and } follow z, so "đa" follows "dz"
			case r == 'đ' || r == 'ð':
				letters = append(letters, "d{"...)
			case r == 0x0306: // ă
				letters = append(letters, '{')
			case r == 0x0302: // â, ê, ô
				letters = append(letters, '|')
			case r == 0x031B: // ơ, ư
				letters = append(letters, '}')
			case unicode.IsMark(r):
				tone = max(tone, slices.Index(toneMarks, r)+1)
			case unicode.IsLetter(r) && r != 'ʼ' || unicode.IsDigit(r):
				letters = utf8.AppendRune(letters, r)
			}
		}
		letters, tones = append(letters, ' '), append(tones, byte('0'+tone))
	}
	if len(words) == 0 {
		return ""
	}
	return string(letters) + "\x01" + string(tones)
}
