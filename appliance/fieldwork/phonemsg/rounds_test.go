package phonemsg

import (
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"
)

func TestAnswersFormat(t *testing.T) {
	want, err := os.ReadFile("testdata/answers_v1.json")
	if err != nil {
		t.Fatal(err)
	}
	u, err := parseUp(want)
	if got, _ := json.Marshal(u); err != nil || string(got) != strings.TrimSpace(string(want)) {
		t.Errorf("got %s, %v, want %s", got, err, want)
	}
	for good, bad := range map[string]string{`"answers":`: `"x":`, "k3x9": "k 9", "kham-2026": "", `"n":2`: `"n":0`, `"state":1`: `"state":4`, "2026-12-20": "2026-12",
		"[": `[{"n":1,"subject":"7-3-Y","day":"2026-12-20"},`} {
		if _, err := parseUp([]byte(strings.Replace(string(want), good, bad, 1))); !errors.Is(err, ErrFormat) {
			t.Errorf("%q for %q: got %v, want ErrFormat", bad, good, err)
		}
	}
}
