package typedcode

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Limits on the work that one input can cause.
const (
	maxInput = 1024 // bytes
	maxSteps = 1 << 15
)

// The combining marks of Vietnamese. Unicode does not decompose Đ, so Undo gives it a stroke.
const (
	acute      = '\u0301'
	grave      = '\u0300'
	hook       = '\u0309'
	tilde      = '\u0303'
	dot        = '\u0323'
	circumflex = '\u0302'
	breve      = '\u0306'
	horn       = '\u031b'
	stroke     = '\u0335'
)

// The key of each mark. In Telex, the key of a circumflex is the vowel itself.
var (
	telexKeys = map[rune]string{acute: "S", grave: "F", hook: "R", tilde: "X", dot: "J", breve: "W", horn: "W", stroke: "D"}
	vniKeys   = map[rune]string{acute: "1", grave: "2", hook: "3", tilde: "4", dot: "5", circumflex: "6", horn: "7", breve: "8", stroke: "9"}
)

// rhymeLetters may come between a letter and the key of its mark: TASN and TANS both give TÁN.
const rhymeLetters = "AEIOUYCGHMNPTZ"

// tonedVowels matches the first vowel of a syllable, its other vowels, and its tone.
var tonedVowels = regexp.MustCompile("([AEIOUY][\u0302\u0306\u031b]?)([AEIOUY\u0302\u0306\u031b]*)([\u0301\u0300\u0309\u0303\u0323])")

// Undo returns the keys, in the form of [Clean], that valid accepts and that give typed with Telex, VNI or
// no input method. If there are no such keys, or several sequences of them, it returns Clean(typed) and false.
func Undo(typed string, valid func(keys string) bool) (keys string, ok bool) {
	if len(typed) > maxInput {
		return Clean(typed), false
	}
	text := strings.ReplaceAll(norm.NFD.String(strings.ToUpper(typed)), "Đ", "D"+string(stroke))
	// A tone moves as more vowels follow, so its key may come right after the first one.
	text = tonedVowels.ReplaceAllString(text, "$1$3$2")
	s := search{valid: valid}
	for _, s.telex = range []bool{true, false} {
		s.walk([]rune(text), "", "", 0)
	}
	if len(s.found) != 1 || s.steps > maxSteps {
		return Clean(typed), false
	}
	return s.found[0], true
}

// A search enumerates the sequences of keys that may give a text.
type search struct {
	valid func(string) bool
	telex bool // otherwise VNI
	steps int
	found []string
}

// walk extends keys in every way that explains text. pending holds the keys of marks that have no position yet,
// and letter is the last letter before text.
func (s *search) walk(text []rune, keys, pending string, letter rune) {
	if s.steps++; s.steps > maxSteps {
		return
	}
	if len(text) > 0 && unicode.IsMark(text[0]) {
		if key := s.keyOf(text[0], letter); key != "" {
			s.walk(text[1:], keys, pending+key, letter)
		}
		return
	}
	for i, key := range pending {
		s.walk(text, keys+string(key), pending[:i]+pending[i+1:], letter)
	}
	switch {
	case len(text) == 0:
		if pending == "" && !slices.Contains(s.found, keys) && s.valid(keys) {
			s.found = append(s.found, keys)
		}
	case pending != "" && !strings.ContainsRune(rhymeLetters, text[0]):
	case isSeparator(text[0]):
		s.walk(text[1:], keys, "", 0)
	case text[0] <= unicode.MaxASCII:
		s.walk(text[1:], keys+string(text[0]), pending, text[0])
		if s.telex && len(text) > 1 && text[0] == 'U' && text[1] == horn { // W alone also gives Ư
			s.walk(text[2:], keys+"W", pending, 'U')
		}
	}
}

// keyOf returns the key that puts mark on letter, or "" if there is none.
func (s *search) keyOf(mark, letter rune) string {
	switch {
	case !s.telex:
		return vniKeys[mark]
	case mark == circumflex:
		return string(letter)
	}
	return telexKeys[mark]
}
