//go:build e2e

package importpages_test

import (
	"bytes"
	"encoding/csv"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/synthetic"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

// TestImportByHand imports a workbook in a browser and counts the clicks. If TRAMXA_SHOTS names
// a directory, it saves screenshots there.
func TestImportByHand(t *testing.T) {
	const mostClicks = 5
	h := browsertest.Start(t, browsertest.Options{}).Open("")
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	file := filepath.Join(t.TempDir(), "Sổ A0 xã.xlsx")
	rows := writeBook(t, file, 400)
	token, _, err := w.Auth.Login(t.Context(), "huong", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
	defer srv.Close()
	shot := func(name string) {
		if dir := os.Getenv("TRAMXA_SHOTS"); dir != "" {
			h.WaitLoaded()
			h.Screenshot(filepath.Join(dir, name+".png"))
		}
	}
	h.SetViewport(1366, 768)
	h.Go(srv.URL + "/")
	h.WaitPage("/", "a[href='/nhap'].btn")
	shot("import-0-home")
	h.BeginStep("the first page")
	h.Click("a[href='/nhap'].btn")
	h.WaitPage("/nhap", "#tep")
	shot("import-1-file")
	h.BeginStep("the file")
	h.ChooseFile("#tep", file)
	h.WaitPage("/nhap", "form[action='/nhap/vao'] button")
	shot("import-2-preview")
	for _, meaning := range []string{"skip", "name"} {
		h.Eval(`document.querySelector("#cot-0").value = "` + meaning + `"`)
		h.Eval(`String(document.querySelector("#cot-0").dispatchEvent(new Event("change", {bubbles: true})))`) // as a user's choice does
		if got, want := h.Eval(`String(document.querySelector(".coming").checkVisibility())`) == "true", meaning == "name"; got != want {
			t.Errorf("names set to %s: the button is visible: got %v, want %v", meaning, got, want)
		}
	}
	h.BeginStep("into the book")
	h.Click("form[action='/nhap/vao'] button")
	h.WaitPage("/nhap", ".saved")
	h.Until(`document.querySelector(".saved").innerText`, "Đã nhập vào sổ")
	shot("import-3-done")
	h.LogSteps()
	if sum := h.TotalInput(); sum.Clicks > mostClicks || sum.Keys > 0 {
		t.Errorf("%d clicks and %d keys, at most %d clicks are wanted", sum.Clicks, sum.Keys, mostClicks)
	}
	if lines := h.ConsoleMessages(); len(lines) > 0 {
		t.Errorf("the console has %s", lines)
	}
	if got := people(w); got != rows {
		t.Errorf("%d persons are in the book, the file has %d", got, rows)
	}
}

// writeBook writes a synthetic commune's book as a workbook.
func writeBook(t *testing.T, file string, persons int) (rows int) {
	t.Helper()
	var text bytes.Buffer
	rows, _, err := synthetic.New(synthetic.Options{Seed: 3, Persons: persons, Unit: 23764}).WriteCSV(&text, synthetic.CSVOptions{})
	if err != nil {
		t.Fatal(err)
	}
	lines, err := csv.NewReader(&text).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	out, err := tablewriter.New("xlsx", &b, "Sổ A0")
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range lines {
		if err := out.Row(l...); err != nil {
			t.Fatal(err)
		}
	}
	if err := out.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, b.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	return rows
}
