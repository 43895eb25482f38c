package population

import (
	"testing"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// CleanName and LooseNameKey do not normalize strings that isLatinWords accepts.
func TestLatinWordsAreClean(t *testing.T) {
	for r := range rune(0x3000) {
		s := string(r)
		if isLatinWords(s) && !(unicode.IsLetter(r) && norm.NFC.IsNormalString(s) && norm.NFC.PropertiesString(s).BoundaryBefore()) {
			t.Errorf("isLatinWords(%U): got true, want false", r)
		}
	}
	for s, want := range map[string]bool{"Nguyễn Thị Đào": true, "": false, " An": false, "An ": false, "Lê  An": false, "An\xff": false} {
		if got := isLatinWords(s); got != want {
			t.Errorf("isLatinWords(%q): got %v, want %v", s, got, want)
		}
	}
}
