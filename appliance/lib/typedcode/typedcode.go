// Package typedcode reads codes that users type from paper.
//
// A Vietnamese input method such as UniKey is on all day, and rewrites about a third of all codes: Telex turns
// AS into Á, and VNI turns A2 into À. [Undo] restores the keys if the caller can verify the result. Some keys
// leave no trace (WW becomes W), so every refusal of a code should include [Advice].
package typedcode

import (
	"crypto/subtle"
	"strings"
	"unicode"

	"tramxa/appliance/lib/i18n"
)

// Advice is the hint for the error of a command that refuses a code.
const Advice = "turn off Vietnamese typing (UniKey) and type it again"

// AdviceVi is [Advice] as a Vietnamese sentence.
const AdviceVi = "Tắt bộ gõ (UniKey) rồi gõ lại."

// WithAdvice returns a refusal followed by [Advice], in both languages.
func WithAdvice(vi, en string) i18n.Text {
	return i18n.Text{Vi: vi + " " + AdviceVi, En: strings.TrimSuffix(en, ".") + "; " + Advice + "."}
}

func isSeparator(r rune) bool {
	return unicode.IsSpace(r) || strings.ContainsRune("-–—._,:;/|\ufeff", r)
}

// Clean returns typed in upper case, without spaces and separators such as dashes.
func Clean(typed string) string {
	return strings.ToUpper(strings.Join(strings.FieldsFunc(typed, isSeparator), ""))
}

var lookalikes = strings.NewReplacer("O", "0", "I", "1", "L", "1")

// Crockford is like [Clean], but also reads O as 0, and I and L as 1, as Crockford's base 32 does.
func Crockford(typed string) string { return lookalikes.Replace(Clean(typed)) }

// Matches reports whether a user may have pressed the keys of code to get typed. Its timing does not
// reveal which characters are right.
func Matches(typed, code string) bool {
	want := []byte(Crockford(code))
	_, ok := Undo(typed, func(keys string) bool { return subtle.ConstantTimeCompare([]byte(Crockford(keys)), want) == 1 })
	return ok && len(want) > 0
}
