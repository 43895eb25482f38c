package cellvalue

import (
	"regexp"
	"strings"
	"unicode"

	"tramxa/appliance/population"
)

var (
	// letterMark matches a letter in brackets, with which offices tell namesakes apart: "An (A)".
	letterMark = regexp.MustCompile(`[(\[] ?(\pL) ?[)\]]`)
	// remark matches other text in brackets, closed or not, and HTML left by a copy from a web page.
	remark = regexp.MustCompile(`[(\[][^)\]]*[)\]]?|<[^>]*>|&\w+;`)
)

// Name returns the person's name in s, in a form that population.CleanName accepts. A letter in brackets
// is kept without them. Remarks in brackets, digits, symbols and the end of an overlong name are left out,
// and then whole is false. name is "" if s has no name.
func Name(s string) (name string, whole bool) {
	if name, err := population.CleanName(s); err == nil {
		return name, true
	}
	if s = Text(s); strings.HasPrefix(s, "#") && !strings.Contains(s, " ") { // #REF!, #N/A
		return "", false
	}
	s = letterMark.ReplaceAllString(s, " $1 ")
	if name, err := population.CleanName(s); err == nil {
		return name, true
	}
	if name = letters(remark.ReplaceAllString(s, " ")); name == "" {
		name = letters(s)
	}
	return name, false
}

// letters returns the words of s that fit in a name, without the characters that a name cannot have.
func letters(s string) (name string) {
	for word := range strings.FieldsFuncSeq(s, func(r rune) bool { return strings.ContainsRune(" ,;:/\\_|+=()[]", r) }) {
		word = strings.Map(func(r rune) rune {
			if _, err := population.CleanName("a" + string(r)); err != nil {
				return -1
			}
			return r
		}, word)
		if !strings.ContainsFunc(word, unicode.IsLetter) {
			continue
		}
		runes := []rune(strings.Trim(word, ".-"))
		if name == "" {
			runes = runes[:min(len(runes), population.MaxNameRunes)]
		}
		longer, err := population.CleanName(name + " " + string(runes))
		if err != nil {
			break
		}
		name = longer
	}
	return name
}
