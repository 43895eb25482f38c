package report_test

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
)

// Scripts store row ids. Lines may be added to testdata/row-ids.txt, but never changed.
func TestRowIDsAreStable(t *testing.T) {
	layouts, err := report.Layouts()
	if err != nil {
		t.Fatal(err)
	}
	b := newBook(t, 1)
	var got strings.Builder
	for _, l := range layouts {
		if !report.IsForm(l.Form) {
			continue
		}
		seen := make(map[string]bool)
		for _, row := range b.read(report.Options{From: month("2026-02"), Layout: l.ID}).Rows {
			if row.Heading {
				continue
			}
			if seen[row.ID] {
				t.Errorf("%s: two rows have the id %q", l.ID, row.ID)
			}
			seen[row.ID] = true
			fmt.Fprintln(&got, l.ID, row.Code, row.ID)
		}
	}
	const golden = "testdata/row-ids.txt"
	if *update {
		if err := os.WriteFile(golden, []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if got.String() != string(want) {
		t.Errorf("row ids differ from %s:\n%s", golden, &got)
	}
}

func TestRowIDIgnoresSpelling(t *testing.T) {
	b := newBook(t, 1)
	for formula, want := range map[string]string{
		"persons(contraception_started, method 1, how 1-2)":  "contraception_started.how_1-2.method_1",
		"persons( contraception_started,how 2 1,method 1 1)": "contraception_started.how_1-2.method_1",
		"persons(contraception_started, method 1, how 1 3)":  "contraception_started.how_1_3.method_1",
		"stock(age 80-, women)":                              "stock.age_80-up.women",
		"stock(women, age 90- 80-95, women)":                 "stock.age_80-up.women",
		"figure(22)+figure(9 last)":                          "figure_22+figure_9.last",
		"figure(9 last) + figure(22)":                        "figure_22+figure_9.last",
	} {
		l, err := report.ParseLayout(fmt.Appendf(nil, `{"form": "01-DSX", "id": "01-DSX/2030", "from": "2030-01", "level": 2,
			"rows": [{"code": "1", "formula": "deaths"}, {"code": "77", "formula": %q}]}`, formula))
		if err != nil {
			t.Fatal(err)
		}
		b.view(func(v *register.View) {
			r, err := report.ComputeSubset(v, report.Options{From: month("2030-01")}, l, report.Subset{})
			if err != nil {
				t.Fatal(err)
			}
			if got := r.Rows[1].ID; got != want {
				t.Errorf("%s: id %q, want %q", formula, got, want)
			}
		})
	}
}

func TestReadByLayoutID(t *testing.T) {
	b := newBook(t, 1)
	small(b)
	feb := month("2026-02")
	b.sign(report.Options{From: feb}, 1)

	old := b.read(report.Options{From: feb, Layout: "01-DSX/2022-03"})
	if row := old.Rows[6]; row.Code != "2" || row.ID != "deaths" || row.Value != 1 || old.Signed != nil {
		t.Errorf("the old layout has row %+v, signature %v", row, old.Signed)
	}
	if r := b.read(report.Options{From: feb, Layout: "01-DSX/2026"}); r.Signed == nil {
		t.Error("the layout that was signed is not read as signed")
	}
	b.view(func(v *register.View) {
		_, err := report.Read(v, report.Options{From: feb, Layout: "01-DSX/2022"})
		if !errors.Is(err, report.ErrLayout) || !strings.Contains(err.Error(), "01-DSX/2022-03, 01-DSX/2026") {
			t.Errorf("an unknown layout: %v", err)
		}
	})
}
