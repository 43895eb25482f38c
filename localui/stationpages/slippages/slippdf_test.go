package slippages_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"

	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagetest"
)

// A filled slip prints with its rows, and blank slips print for each area.
func TestSlipsOnPaper(t *testing.T) {
	if _, err := exec.LookPath("pdftotext"); err != nil {
		t.Skip("skipped: no pdftotext here")
	}
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	b, at := w.Login("nam"), w.SlipURL()
	b.Post(at, pagetest.SlipRow("1", "a", "ho", "12", "child.name", "Nguyễn Văn Dũng", "child.sex", "male", "child.born", "5", "nguoi", "2", "order", "2")).Is(200)
	dir := t.TempDir()
	if shots := os.Getenv("TRAMXA_SHOTS"); shots != "" {
		dir = shots
	}
	read := func(address, name string) string {
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, []byte(b.Get(address).Is(200).Body), 0o600); err != nil {
			t.Fatal(err)
		}
		out, err := exec.Command("pdftotext", "-layout", file, "-").Output()
		if err != nil {
			t.Fatal(err)
		}
		return norm.NFC.String(strings.Join(strings.Fields(string(out)), " "))
	}
	filled, blank := read(at+"/in", "slip.pdf"), read("/phieu-thu-tin/2027-03/in", "slip-blank.pdf")
	for _, want := range []string{"PHIẾU THU TIN VỀ DÂN SỐ", "Tháng 02/2027", "Thôn 1", "Nguyễn Văn Dũng", "05/02/2027", "Trần Thị Bình"} {
		if !strings.Contains(filled, norm.NFC.String(want)) {
			t.Errorf("%q is not on the slip:\n%s", want, filled)
		}
	}
	all, err := localui.LoadLocales()
	if err != nil {
		t.Fatal(err)
	}
	for _, table := range slipentry.Tables() {
		if title := norm.NFC.String(all["vi"].Text(table.Label)); !strings.Contains(blank, ". "+title) {
			t.Errorf("a blank slip lacks %q", title)
		}
	}
	if want := "kết thúc"; !strings.Contains(blank, want) {
		t.Errorf("got %s, want table 9 to ask for the end of a pregnancy (%q)", blank, want)
	}
	if strings.Contains(blank, "Nguyễn") {
		t.Error("a blank slip is not blank")
	}
}
