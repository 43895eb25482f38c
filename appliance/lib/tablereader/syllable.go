package tablereader

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// A Vietnamese syllable consists of an initial consonant, a vowel and a final consonant from
// these lists, and at most one tone. Counting valid syllables identifies the encoding of a
// text.
var (
	initials = strings.Fields("ngh ch gh gi kh ng nh ph qu th tr b c d đ g h k l m n p r s t v x")
	finals   = strings.Fields("ch ng nh c m n p t")
	vowels   = strings.Fields(`a ă â e ê i o ô ơ u ư y ai ao au ay âu ây eo êu ia iê iêu iu oa oă oai oay oe oi oo ôi ơi
		ua uâ uây uê ui uô uôi uơ uy uya uyê uyu ưa ưi ươ ươi ươu ưu yê yêu oao oeo`)
)

// isSyllable reports whether a lower-case word is a possible Vietnamese syllable.
func isSyllable(word string) bool {
	tones := 0
	word = norm.NFC.String(strings.Map(func(r rune) rune {
		switch r {
		case 0x0300, 0x0301, 0x0303, 0x0309, 0x0323:
			tones++
			return -1
		}
		return r
	}, norm.NFD.String(word)))
	for _, f := range initials {
		if rest, ok := strings.CutPrefix(word, f); ok && rest != "" {
			if isRhyme(rest) {
				return tones <= 1
			}
		}
	}
	return tones <= 1 && isRhyme(word)
}

func isRhyme(s string) bool {
	if slices.Contains(vowels, s) {
		return true
	}
	return slices.ContainsFunc(finals, func(e string) bool {
		v, ok := strings.CutSuffix(s, e)
		return ok && slices.Contains(vowels, v)
	})
}

// VietnameseScore returns the number of non-ASCII words in s that are valid Vietnamese
// syllables, minus the number that are not.
func VietnameseScore(s string) int {
	n := 0
	for _, w := range strings.FieldsFunc(strings.ToLower(s), func(r rune) bool {
		return r < 0xA0 && !unicode.IsLetter(r) || unicode.IsSpace(r)
	}) {
		switch {
		case isASCII(w):
		case isSyllable(w):
			n++
		default:
			n--
		}
	}
	return n
}

func isASCII(s string) bool {
	for i := range len(s) {
		if s[i] >= 0x80 {
			return false
		}
	}
	return true
}
