package provincetest

import (
	"reflect"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic"
)

func TestHubMatchesSyntheticProvince(t *testing.T) {
	o := synthetic.ProvinceOptions{Communes: 6, Persons: 400, Months: 14, Signed: 2}
	w := New(t, o)
	if !reflect.DeepEqual(w.Province, synthetic.NewProvince(o)) {
		t.Error("the same options give another province")
	}
	behind := map[synthetic.Punctuality]population.Period{synthetic.Late: 1, synthetic.Silent: 2}
	for _, p := range w.Places {
		w.must(w.Hub.Register(journal.Station(p.Station), func(book *register.View) error {
			persons := 0
			err := book.PersonSummaries(func(p *population.Person) bool {
				if p.Active() {
					persons++
				}
				return true
			})
			if odd, pending := book.CountUnfolded(); persons != p.Persons || odd+pending > 0 {
				t.Errorf("%s: %d persons of %d, %d records outside", p.Name, persons, p.Persons, odd+pending)
			}
			signed := len(book.Month(w.Last).Reports) > 0
			if book.LastClosed() != w.Last-behind[p.Conduct] || signed != (p.Conduct == synthetic.OnTime) {
				t.Errorf("%s is %s: closed %s, signed %t", p.Name, p.Conduct, book.LastClosed(), signed)
			}
			return err
		}))
	}
}
