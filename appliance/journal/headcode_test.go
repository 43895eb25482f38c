package journal_test

import (
	"errors"
	"strings"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs/crashfs"
)

// TestHeadCodeIdentifiesHistory checks that a printed code stays valid as the journal grows,
// and is rejected by a journal with a different history.
func TestHeadCodeIdentifiesHistory(t *testing.T) {
	o := options(crashfs.New(crashfs.Options{}), dir)
	create(t, o)
	j, _ := open(t, o)
	fill(t, j, 20)
	code, err := j.HeadCodeAt(20)
	if err != nil || !strings.HasPrefix(code, "20-") || len(code) != 11 {
		t.Fatalf("%q, %v", code, err)
	}
	fill(t, j, 60)
	for _, typed := range []string{code, " " + strings.ToLower(code) + " ", strings.NewReplacer("0", "O", "1", "l").Replace(code[3:])} {
		if !strings.Contains(typed, "-") {
			typed = "020-" + typed
		}
		if seq, ok, err := j.CheckHeadCode(typed); seq != 20 || !ok || err != nil {
			t.Errorf("%q: %d, %t, %v", typed, seq, ok, err)
		}
	}
	for _, other := range []string{"21" + code[2:], "20-" + strings.Repeat("0", 8), "9999" + code[2:]} {
		if _, ok, err := j.CheckHeadCode(other); ok || err != nil {
			t.Errorf("%q: %t, %v", other, ok, err)
		}
	}
	for _, bad := range []string{"", "20", "-", "x-7KQ2MA3X", "20-7KQ2", "20-7KQ2MA3X7KQ2MA3X", "-20-7KQ2MA3X", "20-7KQ2MA3*"} {
		if _, _, err := j.CheckHeadCode(bad); !errors.Is(err, journal.ErrHeadCode) {
			t.Errorf("%q: %v", bad, err)
		}
	}
}
