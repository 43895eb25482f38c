package check

import (
	"encoding/json"
	"testing"
	"time"

	"tramxa/appliance/lib/i18n"
)

const day = 24 * time.Hour

var noon = time.Date(2026, 11, 3, 5, 0, 0, 0, time.UTC)

func TestGoodNeedsRecentEvidence(t *testing.T) {
	good, bad := Check{}.Passed(noon, day, i18n.Text{}), Check{}.Failed(noon, i18n.Text{})
	for _, tt := range []struct {
		name  string
		list  List
		after time.Duration
		want  Result
	}{
		{"no checks", nil, 0, Unknown},
		{"zero check", List{good, {}}, 0, Unknown},
		{"good without a time", List{{Result: Good, Expires: noon.Add(day)}}, 0, Unknown},
		{"good without an expiry", List{{Result: Good, At: noon}}, 0, Unknown},
		{"recent", List{good}, day - 1, Good},
		{"expired", List{good}, day, Unknown},
		{"clock corrected", List{good}, -time.Minute, Good},
		{"dated in the future", List{good}, -day, Unknown},
		{"bad does not expire", List{good, bad}, 400 * day, Bad},
	} {
		if got := tt.list.AsOf(noon.Add(tt.after)).Result(); got != tt.want {
			t.Errorf("%s: got %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestResultInJSON(t *testing.T) {
	var results []Result
	if err := json.Unmarshal([]byte(`["good","bad","unknown","excellent"]`), &results); err != nil {
		t.Fatal(err)
	}
	const want = `["good","bad","unknown","unknown"]`
	if got, err := json.Marshal(results); string(got) != want {
		t.Errorf("got %s, %v, want %s", got, err, want)
	}
}

func TestWarnFrom(t *testing.T) {
	for start, want := range map[time.Time]time.Duration{
		{}:                   30 * day,
		noon.Add(-365 * day): 30 * day,
		noon.Add(-45 * day):  15 * day,
		noon.Add(-6 * day):   2 * day,
		noon.Add(day):        0,
	} {
		if got := noon.Sub(WarnFrom(start, noon)); got != want {
			t.Errorf("valid from %v to %v: got a notice of %v, want %v", start, noon, got, want)
		}
	}
}
