package backups

import (
	"crypto/rand"
	"os"
	"strings"
	"testing"

	"tramxa/appliance/store"
)

// unikey.txt has random codes, and what the engine of fcitx5-unikey makes of them with Telex or VNI.
// The last three have lost a key and read as other valid codes; 3,509 changed inputs had no more of these.
func TestCodeTypedWithUniKey(t *testing.T) {
	vectors, err := os.ReadFile("testdata/unikey.txt")
	if err != nil {
		t.Fatal(err)
	}
	type counts struct{ restored, refused, misread int }
	var got counts
	for line := range strings.Lines(string(vectors)) {
		printed, typed, _ := strings.Cut(strings.TrimSpace(line), " ")
		code, err := ParseRecoveryCode(typed)
		switch {
		case err != nil:
			got.refused++
		case code.Reveal() == printed:
			got.restored++
			continue
		default:
			got.misread++
			_, err = OpenKeys(keysOfSheet(t, printed), code)
		}
		if err == nil || !strings.Contains(err.Error(), "UniKey") {
			t.Errorf("%s: got %s, %v, want %s or advice about UniKey", typed, code.Reveal(), err, printed)
		}
	}
	if want := (counts{restored: 110, refused: 40, misread: 3}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// keysOfSheet returns keys that are encrypted with the printed code.
func keysOfSheet(t *testing.T, printed string) []byte {
	t.Helper()
	code, err := ParseRecoveryCode(printed)
	if err != nil {
		t.Fatal(err)
	}
	keys, err := store.NewKeys(7, 1, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	encrypted, err := SealKeys(keys, code, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return encrypted
}
