package phonemsg

import (
	"errors"
	"os"
	"strings"
	"testing"
)

// unikey.txt has random codes, and what the engine of fcitx5-unikey makes of them with Telex or VNI.
// These codes have no checksum, so a changed one must be refused.
func TestCodeTypedWithUniKey(t *testing.T) {
	vectors, err := os.ReadFile("testdata/unikey.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(vectors)) {
		_, typed, _ := strings.Cut(strings.TrimSpace(line), " ")
		if _, err := ParseCode(typed); !errors.Is(err, ErrFormat) {
			t.Errorf("%s: got %v, want %v", typed, err, ErrFormat)
		}
	}
}
