package population

import (
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Names of persons and places are compared exactly, then by StrictNameKey, PlainNameKey and
// LooseNameKey. Keys are never displayed. The words of a key are separated by single spaces.

// StrictNameKey returns the strictest comparison key of a name. It ignores Unicode normalization, case,
// the position of the tone mark (hòa, hoà), the variants of apostrophes and hyphens, Ð written
// for Đ, and extra spaces. It preserves tones and letters.
func StrictNameKey(s string) string {
	b := make([]byte, 0, len(s)+8)
	tones := make([]rune, 0, 2) // tones of the current word, moved to its end
	var base rune
	for _, r := range norm.NFD.String(collapseSpaces(s)) {
		switch {
		case r == ' ':
			b = append(appendRunes(b, tones), ' ')
			tones = tones[:0]
		case isTone(r) && isVowel(base):
			tones = append(tones, r)
		case isApostrophe(r):
			b = append(b, '\'')
		case isHyphen(r):
			b = append(b, '-')
		default:
			r = unicode.ToLower(r)
			if r == 'ð' {
				r = 'đ'
			}
			if !unicode.IsMark(r) {
				base = r
			}
			b = utf8.AppendRune(b, r)
		}
	}
	return string(appendRunes(b, tones))
}

func appendRunes(b []byte, rs []rune) []byte {
	for _, r := range rs {
		b = utf8.AppendRune(b, r)
	}
	return b
}

// isTone reports whether r is one of the five tone marks of Vietnamese.
func isTone(r rune) bool {
	switch r {
	case 0x0300, 0x0301, 0x0303, 0x0309, 0x0323:
		return true
	}
	return false
}

func isVowel(r rune) bool { return strings.ContainsRune("aeiouy", r) }

// PlainNameKey returns a search key: the name without diacritics, in lower-case letters a–z, digits and
// single spaces ("nguyen van an"). Apostrophes are dropped, and hyphens and dots separate
// words. Letters without an a–z form are kept. Equal keys suggest, but do not prove, that two
// names are the same.
func PlainNameKey(s string) string {
	var room [64]byte
	b := room[:0]
	for _, r := range s {
		if r >= utf8.RuneSelf {
			if r = letterOf(r); r < 0 {
				return decomposedKey2(s)
			}
		}
		b = appendPlain(b, r)
	}
	return strings.TrimSuffix(string(b), " ")
}

// decomposedKey2 is the slow path of PlainNameKey, for any text. It allocates a kilobyte per call.
func decomposedKey2(s string) string {
	b := make([]byte, 0, len(s))
	for _, r := range norm.NFKD.String(s) {
		b = appendPlain(b, r)
	}
	return strings.TrimSuffix(string(b), " ")
}

// letterOf returns the base letter of an accented Latin letter. It returns a combining mark
// unchanged, and -1 for other scripts.
func letterOf(r rune) rune {
	switch {
	case r < 0x250:
		return latin()[r]
	case r >= 0x300 && r < 0x370:
		return r
	case r >= 0x1E00 && r < 0x1F00:
		return latin()[r-0x1E00+0x250]
	}
	return -1
}

// latin is the lookup table of letterOf: U+0000–024F, then U+1E00–1EFF.
var latin = sync.OnceValue(func() *[0x350]rune {
	var list [0x350]rune
	for i := range list {
		r := rune(i)
		if i >= 0x250 {
			r += 0x1E00 - 0x250
		}
		list[i] = -1
		if parts := []rune(norm.NFKD.String(string(r))); !slices.ContainsFunc(parts[1:], func(r rune) bool { return !unicode.IsMark(r) }) {
			list[i] = parts[0]
		}
	}
	return &list
})

func appendPlain(b []byte, r rune) []byte {
	switch {
	case r >= 'a' && r <= 'z', r >= '0' && r <= '9':
		return append(b, byte(r))
	case r >= 'A' && r <= 'Z':
		return append(b, byte(r)+'a'-'A')
	}
	r = unicode.ToLower(r)
	switch r {
	case 'đ', 'ð', 'ɖ', 'ɗ':
		r = 'd'
	case 'ƀ', 'ɓ':
		r = 'b'
	case 'ł':
		r = 'l'
	case 'ø':
		r = 'o'
	case 'ı':
		r = 'i'
	}
	switch {
	case unicode.IsMark(r), isApostrophe(r):
		return b
	case unicode.IsLetter(r), unicode.IsDigit(r):
		return utf8.AppendRune(b, r)
	case len(b) > 0 && b[len(b)-1] != ' ':
		return append(b, ' ')
	}
	return b
}

// LooseNameKey returns the loosest comparison key, used to find duplicates. It is like [PlainNameKey], but also
// treats i and y as one letter, drops the gender prefixes of highland names (H', Y), and
// normalizes the clan prefix in Rơ Lan, Rah Lan and R'Lan. Equal keys only suggest that two
// names are the same.
func LooseNameKey(s string) string {
	if !isLatinWords(s) {
		s = strings.Map(separatorToSpace, norm.NFC.String(s))
	}
	words := strings.Fields(s)
	b := make([]byte, 0, len(s))
	join := false
	for i, w := range words {
		k := PlainNameKey(w)
		last := i == len(words)-1
		if k == "" || !last && (k == "h" || strings.EqualFold(w, "y") || strings.EqualFold(w, "y'")) {
			continue
		}
		if !last && isClanPrefix(w, k) {
			join = true
			b = appendWord(b, "r", false)
			continue
		}
		b = appendWord(b, dropPrefix(w, k), join)
		join = false
	}
	for i := range b {
		if b[i] == 'y' {
			b[i] = 'i'
		}
	}
	return string(b)
}

func separatorToSpace(r rune) rune {
	if r == '.' || isHyphen(r) {
		return ' '
	}
	return r
}

func appendWord(b []byte, w string, join bool) []byte {
	if len(b) > 0 && !join {
		b = append(b, ' ')
	}
	return append(b, w...)
}

// isClanPrefix reports whether w is a clan prefix written as a separate word: rah, or rơ, ro or
// r with or without an apostrophe. Rô and rồ are names.
func isClanPrefix(w, k string) bool {
	switch k {
	case "r", "rah":
		return true
	case "ro":
		r, _ := utf8.DecodeRuneInString(w[1:])
		return r == 'o' || r == 'O' || r == 'ơ' || r == 'Ơ'
	}
	return false
}

// dropPrefix removes the highland name prefixes H and Y from the start of word w, and the ơ of a
// leading Rơ. k is the PlainNameKey of w.
func dropPrefix(w, k string) string {
	if len(k) < 2 {
		return k
	}
	marked := false // an apostrophe after the first letter
	if r, n := utf8.DecodeRuneInString(w[1:]); n > 0 {
		marked = isApostrophe(r)
	}
	switch first, second := k[0], rune(k[1]); {
	case (first == 'h' || first == 'y') && (marked || !isVowel(second)):
		return k[1:]
	case first == 'r' && second == 'o' && len(k) > 3 && !isVowel(rune(k[2])) && hasVowel(k[3:]) && strings.HasPrefix(strings.ToLower(w[1:]), "ơ"):
		return "r" + k[2:]
	}
	return k
}

func hasVowel(s string) bool { return strings.ContainsAny(s, "aeiouy") }
