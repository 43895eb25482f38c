package submissions

import (
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/replication/province/provincetest"
)

func TestCarriedTotalsCompleteACommune(t *testing.T) {
	w := provincetest.New(t, synthetic.ProvinceOptions{Communes: 2, Persons: 60, Months: 2, Signed: -1})
	var opened population.Period
	var layout report.Layout
	must(t, w.Hub.Register(1, func(v *register.View) (err error) {
		opened = v.Opening().Period
		layout, err = report.LayoutOf(v, one(w.Last))
		return err
	}))
	if sum := form(t, w, Query{Months: one(opened - 1)}); !sum.NoData || !sum.Rows[0].Blank {
		t.Errorf("the month before the books opened has data: %+v", sum.Rows[0])
	}
	ask := Query{Form: report.Form01DSX, Months: report.Months{From: opened - 1, To: w.Last}}
	before := form(t, w, ask)
	totals := population.TotalsCarried{From: opened - 1, To: opened - 1}
	for _, row := range layout.Rows {
		if !row.Heading {
			totals.Totals = append(totals.Totals, population.RowTotal{Formula: row.Formula, Value: 7})
		}
	}
	w.Write(1, totals)
	after := form(t, w, ask)
	if before.Cover.Complete != 0 || after.Cover.Complete != 1 {
		t.Errorf("complete communes: %d before and %d after, want 0 and 1", before.Cover.Complete, after.Cover.Complete)
	}
	if births := after.Rows[0]; births.Value != before.Rows[0].Value+7 || births.Carried != 7 || !births.Incomplete || after.Lines[0].Report.Rows[0].Incomplete {
		t.Errorf("births of the province: %+v; of the first commune: %+v", births, after.Lines[0].Report.Rows[0])
	}
}
