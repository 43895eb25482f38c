package typedcode

import (
	"strings"
	"testing"
)

// The first eight inputs come from the engine of fcitx5-unikey.
func TestMatches(t *testing.T) {
	for _, tt := range []struct {
		typed, code string
		want        bool
	}{
		{"ỬCGX-TÁN2", "WRCGX-TASN2", true},
		{"tán2-đa77", "tans2-dad77", true},
		{"HUÁN-ƯA22", "HUSAN-UAW22", true},
		{"BKĐ7-ỄZH", "BKDD7-EEZXH", true},
		{"ĐẴ-ZẦH", "DA498-ZA26H", true},
		{"ƯNNK-MẢX2", "U7NNK-MA3X2", true},
		{"W234", "WW234", false},
		{"ẢBC", "A23BC", false},
		{"7kq2 mo3l", "7KQ2-M031", true},
		{"A\u0301B", "ASB", true},
		{"ÁB", "AFB", false},
		{"ÁB", "AB", false},
		{"-", "", false},
	} {
		if got := Matches(tt.typed, tt.code); got != tt.want {
			t.Errorf("Matches(%q, %q): got %t, want %t", tt.typed, tt.code, got, tt.want)
		}
	}
}

func FuzzUndo(f *testing.F) {
	f.Add("TÁN-Ư2")
	f.Add(strings.Repeat("Ự", 300))
	f.Fuzz(func(t *testing.T, typed string) {
		// Without a checksum, an accent has one reading in Telex and another in VNI.
		if got, _ := Undo("Á"+typed, func(string) bool { return true }); got != Clean("Á"+typed) {
			t.Errorf("got %q, want the input unchanged", got)
		}
	})
}
