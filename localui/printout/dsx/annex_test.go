package dsx_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/printout/document/documenttest"
	"tramxa/localui/printout/dsx"
)

func TestTitleSaysThatAProvinceHasNotSigned(t *testing.T) {
	first := population.MonthPeriod(2026, 1)
	total := paper(t, "01-DSX", first, first).Report
	for want, edition := range map[string]*report.CoverEdition{"(số liệu tạm tính, chưa chốt)": nil, "(có số liệu tạm tính)": {Number: 1}} {
		total.Cover = &report.Cover{Provisional: []report.Commune{{Code: "52", Name: "Gia Lai"}}, Edition: edition}
		var b strings.Builder
		if err := dsx.ProvinceDocument(total, "Trung ương", nil).Write(&b); err != nil {
			t.Fatal(err)
		}
		documenttest.Holds(t, documenttest.Pages(t, b.String())[0], want, "Tỉnh chưa ký, số liệu tạm tính: Gia Lai.")
	}
}

// Each cell has a number that names its commune and row. It saves the PDF in TRAMXA_SHOTS if that is set.
func TestAnnexHasEveryCellInOrder(t *testing.T) {
	reader := exec.Command("pdftotext", "-layout", "-", "-")
	if reader.Err != nil {
		t.Skip("skipped: no pdftotext here")
	}
	const communes, silent = 168, 13
	first := population.MonthPeriod(2026, 1)
	total := paper(t, "02-DSX", first, first+2).Report
	total.Cover = &report.Cover{Place: "Thành phố Thử"}
	var columns []report.ComparisonColumn
	var want []string
	for c := range communes {
		r := paper(t, "02-DSX", first, first+2).Report
		for i := range r.Rows {
			r.Rows[i].Value, r.Rows[i].Incomplete = 10_000_000+1000*c+i, c == 2
		}
		if c == silent {
			r = nil
		}
		columns = append(columns, report.ComparisonColumn{Head: fmt.Sprintf("%d Phường Tân Sơn Nhất (chưa đủ)", 70000+c), Report: r})
	}
	for from := 0; from < communes; from += 10 {
		for i, row := range total.Rows {
			for c := from; c < min(communes, from+10) && !row.Heading; c++ {
				switch cell := fmt.Sprintf("10.%03d.%03d", c, i); c {
				case silent:
				case 2:
					want = append(want, "*"+cell)
				default:
					want = append(want, cell)
				}
			}
		}
	}
	var b bytes.Buffer
	if err := dsx.ProvinceDocument(total, "Chi cục Dân số", columns).Write(&b); err != nil {
		t.Fatal(err)
	}
	if dir := os.Getenv("TRAMXA_SHOTS"); dir != "" {
		if err := os.WriteFile(filepath.Join(dir, "annex.pdf"), b.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	reader.Stdin = &b
	text, err := reader.Output()
	if err != nil {
		t.Fatal(err)
	}
	cell := regexp.MustCompile(`\*?10\.(\d{3})\.\d{3}`)
	if got := cell.FindAllString(string(text), -1); !slices.Equal(got, want) {
		t.Errorf("got %d cells, want %d in the order of sheets, rows and communes", len(got), len(want))
	}
	for n, page := range strings.Split(string(text), "\f") {
		for _, m := range cell.FindAllStringSubmatch(page, -1) {
			if !strings.Contains(page, "70"+m[1]) {
				t.Fatalf("page %d: got the cell %s without its heading, want both", n+1, m[0])
			}
		}
	}
}
