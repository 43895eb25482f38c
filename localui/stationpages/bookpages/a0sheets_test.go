package bookpages_test

import (
	"bytes"
	"context"
	"errors"
	"net/url"
	"os/exec"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/stationpages/bookpages"
	"tramxa/localui/stationpages/pagetest"
)

// a0 renders A0 sheets from the fixture's book.
func a0(w *pagetest.Station, o bookpages.A0Options) (pdf []byte, sheets int, err error) {
	w.T.Helper()
	o.Today, o.Place = w.App.Status().Today, "Trạm y tế xã Ia Grai"
	var out bytes.Buffer
	w.View(func(v *register.View) { sheets, _, err = bookpages.WriteA0(context.Background(), &out, v, o) })
	return out.Bytes(), sheets, err
}

// WriteA0 prints exactly the selected households.
func TestWriteA0Selection(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	home, other := w.AddTwoHouseholds()
	for _, c := range []struct {
		name   string
		o      bookpages.A0Options
		sheets int
	}{
		{"the commune", bookpages.A0Options{}, 2},
		{"the commune with its covers", bookpages.A0Options{Covers: true}, 4},
		{"a hamlet", bookpages.A0Options{Scope: report.Scope{Hamlet: "Thôn 1"}}, 2},
		{"no such hamlet", bookpages.A0Options{Scope: report.Scope{Hamlet: "Thôn 2"}}, 0},
		{"a household", bookpages.A0Options{Household: other}, 1},
		{"changed since the 25th", bookpages.A0Options{Since: pagetest.Day(2027, 3, 25)}, 1},
		{"changed since the first day", bookpages.A0Options{Since: pagetest.Day(2027, 3, 20)}, 2},
		{"changed since tomorrow", bookpages.A0Options{Since: pagetest.Day(2027, 3, 31)}, 0},
		{"blank", bookpages.A0Options{Blank: 3}, 3},
	} {
		pdf, sheets, err := a0(w, c.o)
		if sheets != c.sheets || (err != nil) != (c.sheets == 0) || c.sheets == 0 && (!errors.Is(err, bookpages.ErrNoSheets) || len(pdf) > 0) {
			t.Errorf("%s: %d sheets, %d bytes, %v", c.name, sheets, len(pdf), err)
		}
		if again, _, _ := a0(w, c.o); !bytes.Equal(pdf, again) {
			t.Errorf("%s: printed again, it is another file", c.name)
		}
	}
	if _, err := exec.LookPath("pdftotext"); err != nil {
		t.Skip("skipped: no pdftotext here to read the sheets")
	}
	mark := func(seq uint64) (string, error) { return "77-7KQ2MA3X", nil }
	pdf, _, err := a0(w, bookpages.A0Options{Household: home, Since: pagetest.Day(2027, 3, 25), HeadCode: mark})
	if err != nil {
		t.Fatal(err)
	}
	text := pagetest.PDFText(t, pdf)
	for _, want := range []string{"2026–2030", "Xã, phường: Xã Ia Grai Thôn, tổ: Thôn 1 Địa bàn số: 1", "Địa chỉ hộ: Xóm trên",
		"1 Nguyễn Văn An Chủ hộ Nam 02/05/1980 Kinh", "2 DN4646412345678 Trần Thị Bình", "3 Nguyễn Thị Chi Con đẻ Nữ 04/07/2012", "4 Nguyễn Blơ̆ Con đẻ Nam 03/02/2027",
		"Họ tên vợ (15–49 tuổi): Trần Thị Bình Năm sinh: 1984", "Nguyễn Blơ̆ 03/02/2027 Trạm y tế 2",
		"21/03/2027 Chuyển đi: Nguyễn Thị Chi · đến xã Ia Ly •", "In ngày 30/03/2027 · Mã sổ 77-7KQ2MA3X · • thay đổi từ ngày 25/03/2027 Trang 1"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not on the sheet:\n%s", want, text)
		}
	}
	if pdf, _, err = a0(w, bookpages.A0Options{Covers: true}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"Từ hộ số: 12 đến hộ số: 13 (2 hộ)", "1 Thôn 1 Xóm trên 1 12 12 2 Thôn 1 1 13 13"} {
		if text := pagetest.PDFText(t, pdf); !strings.Contains(text, want) {
			t.Errorf("%q is not in front of the area's households:\n%s", want, text)
		}
	}
	if strings.Contains(text, "Siu") {
		t.Error("somebody of another household is on the sheet")
	}
}

// Health data are printed for the station and its collaborators only, and printing them is logged.
func TestA0HealthData(t *testing.T) {
	if _, err := exec.LookPath("pdftotext"); err != nil {
		t.Skip("skipped: no pdftotext here to read the sheets")
	}
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	baby := pagetest.Member("Nguyễn Văn Dũng", population.RelChild, population.Male, pagetest.Day(2027, 2, 3))
	baby.Mother = ids[2]
	w.RecordConfirmed(population.PregnancyNoticed{Person: ids[2], Date: pagetest.Day(2027, 1, 5)})
	child := w.RecordConfirmed(population.Birth{Household: ids[0], Order: 2, Child: baby}).IDs[0]
	w.ClockOffset.Store(int64(240 * time.Hour)) // the 30th
	w.RecordConfirmed(population.ContraceptionStarted{Person: ids[2], Date: pagetest.Day(2027, 3, 18), Method: 7, How: 1},
		population.HealthChecked{Person: child, Date: pagetest.Day(2027, 2, 6), What: 2, Results: []population.ScreeningResult{{Disease: 5, Found: population.FoundNormal}}})
	b := w.Login("nam")
	for purpose, want := range map[string]bool{"work": true, "check": true, "report": false, "office": false} {
		w.AccessLog = nil
		page := b.Post("/in-so", url.Values{"loai": {"du"}, "muc-dich": {purpose}})
		if !strings.HasPrefix(page.Body, "%PDF") { // the job outlasted the request
			b.WaitForTask(page)
			page = b.Post("/in-so/tep", nil)
		}
		text := pagetest.PDFText(t, []byte(page.Body))
		for _, part := range []string{"Bắt đầu dùng: 03/2027", "2027 T S 7", "06/02/2027"} {
			if got := strings.Contains(text, part); got != want {
				t.Errorf("%s: %q is printed: got %v, want %v\n%s", purpose, part, got, want, text)
			}
		}
		if got := strings.Contains(strings.Join(w.AccessLog, ","), "health"); got != want {
			t.Errorf("%s: got access log %q, want a health entry: %v", purpose, w.AccessLog, want)
		}
		_, sheets, _ := a0(w, bookpages.A0Options{Since: pagetest.Day(2027, 3, 25), NoHealth: !want})
		if got := sheets == 1; got != want {
			t.Errorf("%s: health entries select the sheet as changed: got %v, want %v", purpose, got, want)
		}
	}
}

func TestA0MergeNamesItsDayAndHousehold(t *testing.T) {
	if _, err := exec.LookPath("pdftotext"); err != nil {
		t.Skip("skipped: no pdftotext here to read the sheets")
	}
	w := pagetest.New(t).WithUsers()
	kept := w.AddFamily()[3]
	ids := w.OpenHousehold(20, pagetest.Resident("Lê Văn Em", population.RelHead, population.Male, 1950),
		pagetest.Resident("Nguyễn Thị Chi", population.RelGrandchild, population.Female, 2012))
	w.RecordConfirmed(population.SamePerson{Canonical: kept, Other: ids[2], Date: pagetest.Day(2027, 2, 1)})
	pdf, _, err := a0(w, bookpages.A0Options{Household: ids[0]})
	if err != nil {
		t.Fatal(err)
	}
	got := pagetest.PDFText(t, pdf)
	for _, want := range []string{"01/02/2027 Gộp", "giữ Nguyễn Thị Chi · Hộ 1-12"} {
		if !strings.Contains(got, want) {
			t.Errorf("got the sheet %q, want it to contain %q", got, want)
		}
	}
}
