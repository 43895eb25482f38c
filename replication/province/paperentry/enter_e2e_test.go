//go:build e2e

package paperentry

import (
	"errors"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

var firstMonth = population.MonthPeriod(2026, 1)

// enterRow enters one row of commune 99001, and checks the outcome.
func enterRow(t *testing.T, w *provincetest.Fixture, period, formula, value string, want State) {
	t.Helper()
	m, err1 := report.ParseMonths(period)
	form, err2 := Read(t.Context(), AtHub(w.Hub), "99001", m)
	in := Input{Commune: "99001", Months: m, Values: make(map[string]string)}
	for _, row := range form.Rows {
		if row.formula == formula {
			in.Values[row.Code] = value
		}
	}
	got, err := Enter(t.Context(), AtHub(w.Hub), staff.AtConsole, in)
	if err := errors.Join(err1, err2, err); err != nil || got.State != want {
		t.Fatalf("%s %s=%s: got %+v, %v, want the state %s", period, formula, value, got, err, want)
	}
}

func TestJumpFromOtherSources(t *testing.T) {
	w := provincetest.Empty(t, 1, firstMonth)
	book := w.Join(99001, firstMonth.First(), 5)
	book.Record(firstMonth, 3, 0)
	book.Close(firstMonth)
	w.SetDay((firstMonth + 12).First())
	enterRow(t, w, "2026-02", "births", "40", Unconfirmed) // the closed book has 3
	enterRow(t, w, "2026-03", "births", "40", Saved)       // February is open

	enterRow(t, w, "2026-04", "births_male", "20", Saved)
	enterRow(t, w, "2026-05", "births", "400", Unconfirmed) // April lacks the row, but March has it

	enterRow(t, w, "2026-Q4", "end", "12000", Saved)
	enterRow(t, w, "2026", "end", "120000", Unconfirmed)
	enterRow(t, w, "2026", "end", "12000", Saved)
}

func TestSaveAfterConcurrentChange(t *testing.T) {
	w := provincetest.Empty(t, 1, firstMonth)
	d := &draft{values: map[string]string{"1": "5"}}
	d.Commune.Code, d.Months = "99001", report.Months{From: firstMonth, To: firstMonth}
	err := view(t.Context(), AtHub(w.Hub), func(p *province) error {
		p.review(t.Context(), []*draft{d})
		return nil
	})
	if err != nil || d.State != Ready {
		t.Fatalf("review: got %s, %v, want %s", d.State, err, Ready)
	}
	enterRow(t, w, "2026-01", "births", "4", Saved)
	if err := d.save(t.Context(), AtHub(w.Hub), staff.AtConsole); err != nil || d.State != Refused {
		t.Errorf("save: got %s, %v, want %s", d.State, err, Refused)
	}
	enterRow(t, w, "2026-01", "births", "4", Unchanged)
	enterRow(t, w, "2026-01", "births", "5", Unconfirmed)
}

func TestEnterNeedsFinalizedHub(t *testing.T) {
	t.Cleanup(register.SetLevelsForTest(7, func(k population.Kind) uint8 { return uint8(k.Level()) }))
	w := provincetest.Empty(t, 1, firstMonth)
	_, enter := Enter(t.Context(), AtHub(w.Hub), staff.AtConsole, Input{})
	_, upload := Import(t.Context(), AtHub(w.Hub), staff.AtConsole, Upload{})
	if !errors.Is(enter, errLevel) || !errors.Is(upload, errLevel) {
		t.Errorf("got %v and %v, want %v", enter, upload, errLevel)
	}
}

func TestReportedBeforeCountsParts(t *testing.T) {
	w := provincetest.Empty(t, 2, firstMonth)
	for _, tt := range []struct {
		commune         string
		month           population.Period
		withdrawn, want bool
	}{
		{"99001", firstMonth + 1, false, true},
		{"99001", firstMonth, false, false},
		{"99002", firstMonth + 1, false, false},
		{"99001", firstMonth + 1, true, false},
	} {
		r := paper.Report{Commune: "99001/Ia Dêr", From: firstMonth, To: firstMonth, Withdrawn: tt.withdrawn}
		if err := docstore.Write(t.Context(), w.Hub, r.Edit()); err != nil {
			t.Fatal(err)
		}
		var got bool
		err := view(t.Context(), AtHub(w.Hub), func(p *province) (err error) {
			got, err = paper.ReportedBefore(p.v, tt.commune, tt.month)
			return err
		})
		if err != nil || got != tt.want {
			t.Errorf("%+v: got %v, %v, want %v", tt, got, err, tt.want)
		}
	}
}

// Commune 99002 merges into 99001 on 1 August, so the third quarter includes the July of both.
func TestChecksAcrossMerger(t *testing.T) {
	w := provincetest.Empty(t, 2, firstMonth)
	w.SetDay((firstMonth + 12).First())
	// Without an earlier report, the hub would take 99001 for a commune that the merger founds.
	enterRow(t, w, "2026-Q2", "end", "30000", Saved)
	july := firstMonth + 6
	err1 := docstore.Write(t.Context(), w.Hub,
		paper.Report{Commune: "99002", From: july - 3, To: july - 1, Layout: "02-DSX/2026", Totals: map[string]int{"end": 40000}}.Edit(),
		paper.Report{Commune: "99002", From: july, To: july, Layout: "01-DSX/2026", Totals: map[string]int{"births": 44}}.Edit())
	_, err2 := borders.Apply(t.Context(), w.Hub, staff.AtConsole, borders.Request{Kind: borders.Merge, Day: "2026-08-01", From: []string{"99002"}, To: "99001"})
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	enterRow(t, w, "2026-07", "births", "33", Saved)
	enterRow(t, w, "2026-08", "births", "77", Saved)
	enterRow(t, w, "2026-09", "births", "77", Saved)
	enterRow(t, w, "2026-Q3", "births", "187", Unconfirmed)
	enterRow(t, w, "2026-Q3", "births", "231", Saved)
	enterRow(t, w, "2026-Q4", "end", "30000", Unconfirmed)
	enterRow(t, w, "2026-Q4", "end", "70000", Saved)
}

// Commune 99001 has the code 99009 from 1 August. A third quarter under the old code would count August twice.
func TestQuarterAcrossNewCode(t *testing.T) {
	w := provincetest.Empty(t, 1, firstMonth)
	w.SetDay((firstMonth + 12).First())
	_, err := borders.Apply(t.Context(), w.Hub, staff.AtConsole, borders.Request{Kind: borders.Merge, Day: "2026-08-01", From: []string{"99001"}, To: "99009 Xã Thử 1"})
	if err != nil {
		t.Fatal(err)
	}
	enterRow(t, w, "2026-Q2", "births", "90", Saved)
	enterRow(t, w, "2026-07", "births", "33", Saved)
	enterRow(t, w, "2026-Q3", "births", "99", Refused)
}
