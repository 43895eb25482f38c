package dsx_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/printout/dsx"
)

// paper returns a report in which all numbers differ.
func paper(t *testing.T, form string, from, to population.Period) *dsx.Document {
	t.Helper()
	layouts, err := report.Layouts()
	if err != nil {
		t.Fatal(err)
	}
	r := &report.Report{Form: form, From: from, To: to}
	for _, l := range layouts {
		if l.Form != form || l.From < population.MonthPeriod(2026, 1) {
			continue
		}
		r.TitleVi = l.TitleVi
		for i, row := range l.Rows {
			r.Rows = append(r.Rows, report.Row{Code: row.Code, Vi: row.Vi, UnitVi: row.UnitVi, Heading: row.Heading, Value: 1000 + i})
		}
	}
	return &dsx.Document{Report: r, Parent: "UBND xã Ia Grai", Office: "Trạm y tế xã Ia Grai", Town: "Ia Grai", Date: population.Date{Year: 2026, Month: 4, Day: 5},
		Issue: 1, Author: "Rơ Châm H'Blơ̆", Head: "Trần Thị Lan", To: []string{"Chi cục Dân số tỉnh", "Ban Dân số xã", "Lưu: VT"},
		Footer: "Sổ đến bản ghi 1042, mã 135-1042-7KQ2MA3X"}
}

// TestDocumentsHaveEveryRow checks that each row is printed once with its number, and the
// signatures on the last page. It saves the PDFs in TRAMXA_SHOTS if that is set.
func TestDocumentsHaveEveryRow(t *testing.T) {
	if _, err := exec.LookPath("pdftotext"); err != nil {
		t.Skip("skipped: no pdftotext here")
	}
	dir := os.Getenv("TRAMXA_SHOTS")
	if dir == "" {
		dir = t.TempDir()
	}
	first := population.MonthPeriod(2026, 1)
	for form, to := range map[string]population.Period{"01-DSX": first, "02-DSX": first + 2, "03-DSX": first + 11} {
		p := paper(t, form, first, to)
		var b, again bytes.Buffer
		if err := p.Write(&b); err != nil {
			t.Fatal(err)
		}
		if err := p.Write(&again); err != nil || !bytes.Equal(b.Bytes(), again.Bytes()) {
			t.Errorf("%s: drawn twice, it is another one: %v", form, err)
		}
		file := filepath.Join(dir, form+".pdf")
		if err := os.WriteFile(file, b.Bytes(), 0o600); err != nil {
			t.Fatal(err)
		}
		out, err := exec.Command("pdftotext", "-raw", file, "-").Output()
		if err != nil {
			t.Fatal(err)
		}
		text := regexp.MustCompile(`\s+`).ReplaceAllString(norm.NFC.String(string(out)), " ")
		for _, row := range p.Report.Rows {
			want := row.Code + " " + row.Vi + " " + row.UnitVi + " " + report.FormatNumber(row.Value)
			if row.Heading {
				_, want, _ = strings.Cut(" "+row.Vi, ". ")
			}
			if row.Vi != "Trong tổng số:" && strings.Count(text, want) != 1 {
				t.Errorf("%s has %d times %q", form, strings.Count(text, want), want)
			}
		}
		pages := strings.Split(norm.NFC.String(string(out)), "\f")
		last := pages[len(pages)-2]
		for _, want := range []string{"NGƯỜI LẬP BIỂU", "Rơ Châm H'Blơ̆", "TRƯỞNG TRẠM Y TẾ", "- Lưu: VT."} {
			if !strings.Contains(last, norm.NFC.String(want)) {
				t.Errorf("%s: the last page lacks %s:\n%s", form, want, last)
			}
		}
		for i, page := range pages[:len(pages)-1] {
			if !strings.Contains(page, p.Footer) || !strings.Contains(page, "STT") {
				t.Errorf("%s: page %d has no foot or no heads", form, i+1)
			}
		}
	}
}

func TestPartIsNotTheWholeCommune(t *testing.T) {
	if _, err := exec.LookPath("pdftotext"); err != nil {
		t.Skip("skipped: no pdftotext here")
	}
	for _, part := range []bool{false, true} {
		month, file := population.MonthPeriod(2026, 1), new(bytes.Buffer)
		p := paper(t, "01-DSX", month, month)
		p.Report.PartOfCommune = part
		if err := p.Write(file); err != nil {
			t.Fatal(err)
		}
		read := exec.Command("pdftotext", "-", "-")
		read.Stdin = file
		text, err := read.Output()
		if err != nil || bytes.Contains(text, []byte("toàn xã")) == part || bytes.Contains(text, []byte("Xã có nhiều trạm")) != part {
			t.Errorf("part %t: got %s (%v), want “toàn xã” only for a whole commune, and a note only for a part", part, text, err)
		}
	}
}
