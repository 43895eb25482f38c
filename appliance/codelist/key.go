package codelist

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Other programs write the names in lists with or without hyphens, spaces and apostrophes
// (Gia-rai, Gia Rai; M'Đrắk with U+0027 or U+2019), so these comparison keys keep only letters
// and digits. Package population has separate keys for the names of persons.

// exactKey returns a comparison key that keeps diacritics and tones. It ignores the position of
// a tone in its word (Khánh Hoà, Khánh Hòa), case, Unicode composition, and Ð (U+00D0) written
// for Đ.
func exactKey(s string) string {
	var b strings.Builder
	var tone rune
	end := func() {
		if tone != 0 {
			b.WriteRune(tone)
			tone = 0
		}
	}
	for _, r := range norm.NFD.String(s) {
		switch {
		case isTone(r):
			tone = r
		case unicode.IsLetter(r) || unicode.IsDigit(r):
			b.WriteRune(lower(r))
		case unicode.Is(unicode.Mn, r):
			b.WriteRune(r)
		default:
			end()
		}
	}
	end()
	return b.String()
}

// looseKey returns a comparison key without diacritics or tones: "khanhhoa".
func looseKey(s string) string {
	var b strings.Builder
	for _, r := range norm.NFKD.String(s) {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			if r = lower(r); r == 'đ' {
				r = 'd'
			}
			b.WriteRune(r)
		}
	}
	return b.String()
}

func lower(r rune) rune {
	if r = unicode.ToLower(r); r == 'ð' {
		return 'đ'
	}
	return r
}

// isTone reports whether r is one of the five combining tone marks of Vietnamese.
func isTone(r rune) bool {
	switch r {
	case '\u0300', '\u0301', '\u0303', '\u0309', '\u0323':
		return true
	}
	return false
}
