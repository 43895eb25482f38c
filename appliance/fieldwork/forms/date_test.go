package forms

import (
	"testing"

	"tramxa/appliance/population"
)

func TestWithYear(t *testing.T) {
	today := population.Date{Year: 2027, Month: 1, Day: 2}
	for typed, want := range map[string]string{
		"0101":     "01/01/2027",
		" 01/01 ":  "01/01/2027",
		"3112":     "31/12/2026",
		"2012":     "20/12/2026",
		"3102":     "31/2/2027",
		"2005":     "2005",
		"2026":     "2026",
		"12/2026":  "12/2026",
		"01012025": "01012025",
		"":         "",
	} {
		if got := WithYear(typed, today); got != want {
			t.Errorf("WithYear(%q): got %q, want %q", typed, got, want)
		}
	}
}
