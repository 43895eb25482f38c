//go:build e2e

package localui_test

import (
	"context"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/report"
)

// signedMonth signs January and takes a death of it back, for the pictures.
func (w *world) signedMonth(p population.Period) {
	w.t.Helper()
	var e population.ReportSigned
	var death uint64
	w.view(func(v *register.View) {
		r, err := report.Compute(v, report.Options{From: p})
		if err != nil {
			w.t.Fatal(err)
		}
		e = report.Sign(r)
		err = v.EntriesOfPeriod(p, func(l population.Located) bool { death = l.Seq; return false }, population.KindDeath)
		if err != nil || death == 0 {
			w.t.Fatal("nobody died: ", err)
		}
	})
	e.Issue, e.Date, e.Signers = 1, p.Next().First(), []population.Signer{{As: 1, Name: "Trần Văn Nam", User: 1}, {As: 2, Name: "Nguyễn Thị Hương"}}
	w.must(1, population.PeriodClosed{Period: p}, e)
	if _, err := w.station.Registrar().TakeBack(context.Background(), 1, registrar.Key{}, death, "ghi nhầm người"); err != nil {
		w.t.Fatal(err)
	}
}
