package p0form_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"

	"tramxa/localui/printout/p0form"
)

// TestSlipPDF checks that each row is printed once, continued tables repeat their headings, and
// the output is deterministic.
func TestSlipPDF(t *testing.T) {
	if _, err := exec.LookPath("pdftotext"); err != nil {
		t.Skip("skipped: no pdftotext here")
	}
	births := p0form.Table{Title: "Trẻ sinh ra", Columns: []p0form.Column{{Head: "Hộ số", Share: 1}, {Head: "Họ và tên con", Share: 4}, {Head: "Ngày sinh", Share: 2}}}
	for n := range 60 {
		births.Rows = append(births.Rows, []string{fmt.Sprint(n + 1), fmt.Sprintf("Rơ Châm H'Blơ̆ Thứ%d", n), "05/03/2027"})
	}
	s := p0form.Slip{Commune: "Trạm y tế xã Ia Grai", Area: "Địa bàn 1 – Làng Dút", Collaborator: "Siu H'Mai", Month: "Tháng 3 năm 2027",
		Tables: []p0form.Table{births, {Title: "Người chết", Columns: births.Columns, Blank: 5}, {Title: "Không có", Columns: births.Columns}}}
	var b, again bytes.Buffer
	if err := p0form.Write(&b, "Mã sổ 135", s, s); err != nil {
		t.Fatal(err)
	}
	if err := p0form.Write(&again, "Mã sổ 135", s, s); err != nil || !bytes.Equal(b.Bytes(), again.Bytes()) {
		t.Errorf("drawn twice, it is another paper: %v", err)
	}
	file := filepath.Join(t.TempDir(), "p0.pdf")
	if err := os.WriteFile(file, b.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("pdftotext", "-raw", file, "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	text := norm.NFC.String(string(out))
	for n := range 60 {
		if got := strings.Count(text, fmt.Sprintf("Thứ%d ", n)); got != 2 {
			t.Errorf("row %d stands %d times on two papers", n, got)
		}
	}
	if pages := strings.Count(text, "\f"); pages != strings.Count(text, "Mã sổ 135") || strings.Count(text, "1. Trẻ sinh ra") != 6 || strings.Count(text, "CỘNG TÁC VIÊN") != 2 {
		t.Errorf("%d pages:\n%s", pages, text)
	}
}
