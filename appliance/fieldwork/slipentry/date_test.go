package slipentry_test

import (
	"encoding/json"
	"os"
	"testing"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
)

// The phone's TestShortDates runs the same cases.
func TestShortDates(t *testing.T) {
	type dateCase struct {
		Today               population.Date
		Month               population.Period
		Column, Typed, Want string
	}
	var cases []dateCase
	b, err := os.ReadFile("testdata/dates.json")
	if err == nil {
		err = json.Unmarshal(b, &cases)
	}
	if err != nil {
		t.Fatal(err)
	}
	cases = append(cases, // in a form
		dateCase{day(2027, 1, 4), 0, "date", "28", "28/12/2026"},
		dateCase{day(2027, 1, 4), 0, "date", "3", "03/01/2027"},
		dateCase{day(2027, 1, 4), 0, "date", "28/12", "28/12/2026"},
		dateCase{day(2027, 1, 4), 0, "date", "9/1", "09/01/2027"},
		dateCase{day(2026, 12, 4), 0, "due", "15/7/27", "15/07/2027"},
		dateCase{day(2026, 12, 4), 0, "to.born", "15/7", ""},
	)
	for _, c := range cases {
		got, err := forms.ParseDate(c.Typed, c.Column, c.Month, c.Today)
		if got.Vi() != c.Want || (err != nil) != (c.Want == "") {
			t.Errorf("%+v: got %q, %v", c, got.Vi(), err)
		}
	}
}
