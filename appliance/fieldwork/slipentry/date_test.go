package slipentry_test

import (
	"encoding/json"
	"os"
	"testing"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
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

func TestDayOrYear(t *testing.T) {
	o := newOffice(t)
	k := slip.Key{Area: o.key.Area, Month: population.PeriodOf(day(2026, 12, 1))}
	for _, tt := range []struct {
		name        string
		table       int
		stored      bool
		typed, want string
	}{
		{"new death", 3, false, "2012", "2026-12-20"},
		{"death of a released phone", 3, true, "2012", "fault.day_or_year"},
		{"death in May or in 2005", 3, false, "2005", "fault.day_or_year"},
		{"death in a year", 3, false, "00002012", "2012"},
		{"method", 7, false, "2012", "fault.day_or_year"},
	} {
		o.View(func(v *register.View) {
			b, r := slipentry.Book{V: v, Today: day(2027, 1, 4)}, row("a", tt.table, "ho=12|nguoi=2|method=1|date="+tt.typed)
			if tt.stored {
				b.Rows = []slip.Row{r}
			}
			b.CompleteDay(k, r)
			var got string
			if parsed := b.Parse(k, b.Resolve(k, r)); len(parsed.Faults) > 0 {
				got = parsed.Faults[0].Key
			} else {
				got = parsed.Entries[0].When().String()
			}
			if got != tt.want {
				t.Errorf("%s: got %s, want %s", tt.name, got, tt.want)
			}
		})
	}
}

func TestImpossibleDayIsRejected(t *testing.T) {
	o := newOffice(t)
	k := slip.Key{Area: o.key.Area, Month: population.MonthPeriod(2026, 11)}
	o.View(func(v *register.View) {
		for _, today := range []population.Date{day(2026, 11, 28), day(2026, 12, 3), day(2026, 12, 31), day(2027, 1, 2)} {
			for _, table := range []int{3, 7} {
				got := slipentry.Book{V: v, Today: today}.Parse(k, row("a", table, "ho=12|nguoi=2|method=1|date=31"))
				if len(got.Entries) > 0 || len(got.Faults) != 1 || got.Faults[0].Key != "fault.date" {
					t.Errorf("table %d on %v: got %v and faults %+v, want only fault.date", table, today, got.Entries, got.Faults)
				}
			}
		}
	})
}
