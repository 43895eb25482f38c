package figures_test

import (
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/submissions"
)

// A merged commune has three areas of 30 wives. Only the first has its list, with 20 users. The officer then
// confirms that nobody in the second uses a method.
func TestHubShowsUnlistedWivesAsUnknown(t *testing.T) {
	w := provincetest.Open(t, synthetic.NewProvince(synthetic.ProvinceOptions{Communes: 1, Persons: 50, Months: 20, Signed: -1}))
	w.SetDay(w.Today)
	b := &handBook{w: w, station: 1}
	for range 3 {
		b.register("2026-01-01", 30, "1995-01-01")
	}
	for home := range 20 {
		b.write(population.ContraceptionStarted{Person: b.wife(home), Method: 1, How: 3, Date: date("2023-03"), Period: population.MonthPeriod(2026, 1)})
	}
	b.close("2026-03")

	quarter := report.QuarterOf(population.MonthPeriod(2026, 3))
	check := func(listed, unknown int) {
		t.Helper()
		sum, err := submissions.Aggregate(t.Context(), submissions.FromHub(w.Hub), submissions.Query{Months: quarter})
		if err != nil {
			t.Fatal(err)
		}
		others, _ := sum.Total("stock.age_15-49.married.using_none.women")
		if others.Unclassified != unknown || others.LowerBound() != listed-20 {
			t.Errorf("got %d unknown wives and %d who use nothing, want %d and %d", others.Unclassified, others.LowerBound(), unknown, listed-20)
		}

		anyMethod, _ := indicator.ByCode("any_method")
		err = figures.Read(t.Context(), submissions.FromHub(w.Hub), w.Today, w.Today, func(s figures.Snapshot) error {
			province, _ := s.Find("")
			if f := anyMethod.Of(province.Sum(quarter.From, quarter.To)); f.Count != 20 || int(f.Of) != listed || f.Unknown != unknown {
				t.Errorf("got %d users of %v and %d unknown, want 20 of %d and %d", f.Count, f.Of, f.Unknown, listed, unknown)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	check(30, 60)

	b.write(population.SettingChanged{Name: coverage.MethodsSetting(b.homes[30].Area), Value: "yes"})
	check(60, 30)
}
