package figures_test

import (
	"bytes"
	"reflect"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

func landOf(t *testing.T, w *provincetest.Fixture, day population.Date) (land figures.Snapshot) {
	t.Helper()
	if err := figures.Read(t.Context(), submissions.FromHub(w.Hub), w.Today, day, func(l figures.Snapshot) error { land = l; return nil }); err != nil {
		t.Fatal(err)
	}
	return land
}

func TestSeriesAndMapsInOldAndNewBorders(t *testing.T) {
	w := provincetest.New(t, synthetic.ProvinceOptions{Communes: 4, Persons: 400, Months: 8, Signed: -1})
	if _, err := figures.ImportOutlines(t.Context(), w.Hub, bytes.NewReader(geo.SyntheticMap([]string{"99001", "99002", "99003", "99004"})), w.First.Last()); err != nil {
		t.Fatal(err)
	}
	was := landOf(t, w, w.Today)
	for _, o := range []borders.Request{
		{Kind: borders.Merge, From: []string{"99001", "99002"}, To: "99001"},
		{Kind: borders.Split, From: []string{"99003"}, To: "99050 Xã Mới", List: "1-1\n1-2\n1-3\n1-4"},
	} {
		o.Day = w.Last.First().String()
		if _, err := borders.Apply(t.Context(), w.Hub, staff.AtConsole, o); err != nil {
			t.Fatal(err)
		}
	}
	old, now := landOf(t, w, w.First.Last()), landOf(t, w, w.Today)
	if !reflect.DeepEqual(old.Region, was.Region) || !reflect.DeepEqual(now.At(w.Last).Persons, was.At(w.Last).Persons) {
		t.Error("a change of borders changed the old series, or the province's")
	}
	if len(old.Shapes) != 4 || len(now.Shapes) != 3 || len(now.Parts) != 4 {
		t.Errorf("%d old outlines, %d today, %d communes; want 4, 3, 4", len(old.Shapes), len(now.Shapes), len(now.Parts))
	}
	for _, p := range now.Parts {
		form, err := submissions.Aggregate(t.Context(), submissions.FromHub(w.Hub), submissions.Query{Months: report.Months{From: w.First, To: w.Last}, Communes: []string{p.Code}, Borders: w.Today})
		if err != nil {
			t.Fatal(err)
		}
		if s := p.Sum(w.First, w.Last); s.End.Total() == 0 || s.End.Total() != form.Line("end").Total || int(s.Events[indicator.Births]) != form.Line("births").Total {
			t.Errorf("%s has %d persons and %d births; its form %+v", p.Name, s.End.Total(), s.Events[indicator.Births], form.Balance)
		}
	}
}
