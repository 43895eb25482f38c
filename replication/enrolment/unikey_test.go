package enrolment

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
		printed, typed, _ := strings.Cut(strings.TrimSpace(line), " ")
		if _, err := ParseInvitation(printed); err != nil {
			t.Errorf("%s: got %v, want no error", printed, err)
		}
		if _, err := ParseInvitation(typed); !errors.Is(err, ErrCode) {
			t.Errorf("%s: got %v, want %v", typed, err, ErrCode)
		}
		if _, err := ParseDistrictInvitation("KV" + typed); !errors.Is(err, ErrCode) {
			t.Errorf("%s: got %v, want %v", "KV"+typed, err, ErrCode)
		}
	}
}
