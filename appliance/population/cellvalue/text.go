package cellvalue

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Text returns s on one line. Each run of spaces, line breaks and control characters becomes one space,
// and invisible characters and invalid UTF-8 are removed.
func Text(s string) string {
	if isTidy(s) {
		return s
	}
	s = strings.Map(func(r rune) rune {
		switch {
		case unicode.IsControl(r):
			return ' '
		case r == utf8.RuneError || unicode.Is(unicode.Cf, r):
			return -1
		}
		return r
	}, s)
	return norm.NFC.String(strings.Join(strings.Fields(s), " "))
}

// isTidy reports whether s has only printable ASCII, Vietnamese letters and single inner spaces.
func isTidy(s string) bool {
	last := ' '
	for _, r := range s {
		switch {
		case r > ' ' && r < 0x7F, r >= 0xC0 && r < 0x250, r >= 0x1E00 && r < 0x1F00, r == ' ' && last != ' ':
			last = r
		default:
			return false
		}
	}
	return last != ' ' || s == ""
}

// Truncate returns the leading words of s that fit in n bytes, or a part of the first if it is too long.
func Truncate(s string, n int) string {
	if len(s) <= n {
		return s
	}
	if i := strings.LastIndexByte(s[:n+1], ' '); i > 0 {
		return s[:i]
	}
	return strings.ToValidUTF8(s[:n], "")
}
