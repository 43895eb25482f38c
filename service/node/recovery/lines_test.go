package recovery

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/recovery/rescue"
)

func TestContentUsesVietnameseDays(t *testing.T) {
	now := time.Date(2026, 12, 31, 18, 0, 0, 0, time.UTC) // 01:00 on 1 January in Vietnam
	for _, c := range []struct {
		persons int
		last    time.Time
		want    string
	}{
		{62, now.Add(-2 * time.Hour), "62 người, đến hôm qua"},
		{0, now, "0 người, đến hôm nay"},
		{-1, now.Add(-26 * time.Hour), "đến 30/12/2026"},
		{-1, time.Time{}, "không rõ ngày"},
	} {
		if got := content(c.persons, c.last, now).Vi; got != c.want {
			t.Errorf("content(%d, %v): got %q, want %q", c.persons, c.last, got, c.want)
		}
	}
}

// TestRefusalOfAClosedCopy has an old book in a folder that the user has named by a relative path.
func TestRefusalOfAClosedCopy(t *testing.T) {
	path, err := filepath.Abs("usb/station-2")
	if err != nil {
		t.Fatal(err)
	}
	refusal := func(secret string) string {
		p := &Plan{Request: Request{Dir: filepath.Join(t.TempDir(), "station"), Roots: []string{"usb"}}, secret: secret,
			copies: []*candidate{{Found: rescue.Found{Kind: rescue.Station, Path: path}}}}
		refused, _ := errors.AsType[*i18n.Error](p.refusal())
		return refused.Vi
	}
	if got, want := refusal("0AAAA-AAAAA-AAAAA-AAAAA-AAAAA"), "Mã khôi phục chưa đúng (nhóm 1). Xem lại trên phiếu. Tắt bộ gõ (UniKey) rồi gõ lại."; got != want {
		t.Errorf("with a typo: got %q, want %q", got, want)
	}
	if got := refusal(""); !strings.Contains(got, path) || strings.Contains(got, "usb: không thấy") {
		t.Errorf("without a code: got %q, want the copy, and no claim that its folder is empty", got)
	}
}
