package update

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"tramxa/appliance/lib/i18n"
)

// TestRefusalTexts checks that every read error has a well-formatted message in both languages.
func TestRefusalTexts(t *testing.T) {
	for _, err := range []error{
		ErrDevelopment, fmt.Errorf("%w: x", ErrUnsigned), fmt.Errorf("%w: 100%% of it", ErrFormat), &BundleReadError{errors.New("input/output error")},
	} {
		no := AsRefusal(err)
		if no == nil || !errors.Is(no, err) {
			t.Fatalf("%v: %v", err, no)
		}
		if s := no.Text.Vi + no.Text.En; strings.Contains(s, "%!") || !strings.Contains(no.Text.En, err.Error()) {
			t.Errorf("%q", no.Text)
		}
	}
	if AsRefusal(nil) != nil || AsRefusal(errors.New("something else")) != nil {
		t.Error("not every error is a refusal")
	}
	long := truncate(i18n.Text{Vi: strings.Repeat("đã ", 200), En: strings.Repeat("x", maxReason)})
	if len(long.Vi) > maxReason || !strings.HasSuffix(long.Vi, "…") || strings.ContainsRune(long.Vi, '\uFFFD') || len(long.En) != maxReason {
		t.Errorf("%q", long.Vi)
	}
}

// TestSizeDecimalMark checks that a size uses the decimal mark of the message's language.
func TestSizeDecimalMark(t *testing.T) {
	for n, want := range map[int64]i18n.Text{
		1 << 30:            {Vi: "1,0 GB", En: "1.0 GB"},
		5<<30 + 512<<20:    {Vi: "5,5 GB", En: "5.5 GB"},
		300<<20 - 1<<19:    {Vi: "300 MB", En: "300 MB"},
		1<<30 - 24<<20 - 1: {Vi: "1000 MB", En: "1000 MB"},
	} {
		if got := bytesText(n); got.Vi != want.Vi || got.En != want.En {
			t.Errorf("%d: %q and %q, want %q and %q", n, got.Vi, got.En, want.Vi, want.En)
		}
	}
	no := errDiskFull(3<<30, 512<<20).Text
	if !strings.Contains(no.Vi, "còn 512 MB, cần 3,0 GB") || !strings.Contains(no.En, "has 512 MB free, the update needs 3.0 GB") {
		t.Errorf("%q and %q", no.Vi, no.En)
	}
}
