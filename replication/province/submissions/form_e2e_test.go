//go:build e2e

package submissions

import (
	"errors"
	"reflect"
	"testing"

	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

func TestFormsInOldAndNewBorders(t *testing.T) {
	w := provincetest.New(t, synthetic.ProvinceOptions{Communes: 5, Persons: 900, Months: 8, Signed: 1})
	asks := []Query{{Months: one(w.Last)}, {Months: report.QuarterOf(w.Last)}, {Months: report.YearOf(w.Last)}, {Months: report.Months{From: w.Last - 4, To: w.Last}, Form: report.Form02DSX}}
	var before []*Sum
	for _, a := range asks {
		before = append(before, form(t, w, a))
	}
	if c := before[0].Cover; c.Complete != 3 || c.Communes != 5 || c.Names() != w.Places[3].Title()+", "+w.Places[4].Title() {
		t.Errorf("%+v", c)
	}
	for _, o := range []borders.Request{
		{Kind: borders.Merge, Day: "2026-07-01", From: []string{"99002", "99004"}, To: "99002"},
		{Kind: borders.Split, Day: "2026-07-01", From: []string{"99001"}, To: "99060 Xã Mới", List: "1"},
	} {
		_, err := borders.Apply(t.Context(), w.Hub, staff.AtConsole, o)
		must(t, err)
	}
	for i, a := range asks {
		a.Borders = w.Last.Last()
		if old := form(t, w, a); !reflect.DeepEqual(old.Lines, before[i].Lines) {
			t.Errorf("%s in the old borders has changed", a.Months)
		}
		a.Borders = w.Today
		if now := form(t, w, a); !reflect.DeepEqual(now.Rows, before[i].Rows) || now.Households != before[i].Households || len(now.Parts) != 6 {
			t.Errorf("%s: other borders make another province, of %d parts", a.Months, len(now.Parts))
		}
	}
	moved := len(living(t, w, 1)[1])
	for code, want := range map[string]int{"99060": moved, "99001": w.Places[0].Persons - moved, "99002": w.Places[1].Persons + w.Places[3].Persons} {
		if got := form(t, w, Query{Months: one(w.Last + 1), Communes: []string{code}}).Line("end").Total; got != want || want == 0 {
			t.Errorf("%s has %d, want %d", code, got, want)
		}
	}
	if c := form(t, w, Query{Months: one(w.Last), Borders: w.Today, Communes: []string{"99002", "99060"}}).Cover; c.Complete != 1 || c.Missing[0].Code != "99002" {
		t.Errorf("one of two stations is late, and %+v", c)
	}
	if early := form(t, w, Query{Months: report.QuarterOf(w.First - 6)}); early.Cover.Complete != 0 || early.Form != report.Form01DSX {
		t.Errorf("before any book: %s %+v", early.Form, early.Cover)
	}
	for want, a := range map[error]Query{
		ErrCommune:        {Months: one(w.Last), Communes: []string{"99060"}},
		report.ErrLayout:  {Months: one(w.Last - 12), Form: report.Form03DSX},
		report.ErrOptions: {Months: report.Months{From: w.Last - 200, To: w.Last}},
	} {
		if _, err := Aggregate(t.Context(), FromHub(w.Hub), a); !errors.Is(err, want) {
			t.Errorf("%+v: %v", a, err)
		}
	}
}
