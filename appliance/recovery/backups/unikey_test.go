package backups

import (
	"os"
	"strings"
	"testing"
)

// unikey.txt has random codes, and what the engine of fcitx5-unikey makes of them with Telex or VNI.
func TestCodeTypedWithUniKey(t *testing.T) {
	vectors, err := os.ReadFile("testdata/unikey.txt")
	if err != nil {
		t.Fatal(err)
	}
	var all, read int
	for line := range strings.Lines(string(vectors)) {
		all++
		want, typed, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch got, err := ParseRecoveryCode(typed); {
		case got.Reveal() == want:
			read++
		case err == nil || !strings.Contains(err.Error(), "UniKey"):
			t.Errorf("%s: got %s, %v, want %s or advice about UniKey", typed, got.Reveal(), err, want)
		}
	}
	if want := all * 2 / 3; read < want { // the others lose keys or have several readings
		t.Errorf("got %d of %d codes, want at least %d", read, all, want)
	}
}
