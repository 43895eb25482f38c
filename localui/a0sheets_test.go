package localui_test

import (
	"bytes"
	"context"
	"errors"
	"os/exec"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/unicode/norm"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/stationpages"
)

// a0 writes sheets of the world's book.
func (w *world) a0(o stationpages.A0Options) (pdf []byte, sheets int, err error) {
	w.t.Helper()
	o.Today, o.Place = w.station.Status().Today, "Trạm y tế xã Ia Grai"
	var out bytes.Buffer
	w.view(func(v *register.View) { sheets, err = stationpages.WriteA0(context.Background(), &out, v, o) })
	return out.Bytes(), sheets, err
}

// twoHomes has the household 12, one that lost a person since, and 13.
func (w *world) twoHomes() (home, other population.ID) {
	ids := w.family()
	home, mother := ids[0], ids[2]
	son := w.must(2, population.Birth{Household: home, Order: 2, Place: 1, Child: population.Member{Relation: population.RelChild,
		Facts: population.Facts{Name: "Trai", Sex: population.Male, Born: day(2027, 2, 3), Ethnicity: 1, Mother: mother}}}).IDs[0]
	w.must(2, population.InformationChanged{Person: son, Changed: []population.Field{population.FieldName}, To: population.Facts{Name: "Nguyễn Blơ̆"}, Date: day(2027, 2, 9)})
	w.must(2, population.InformationChanged{Person: mother, Changed: []population.Field{population.FieldInsurance}, To: population.Facts{Insurance: "DN4646412345678"}, Date: day(2027, 2, 1)})
	var area population.ID
	w.view(func(v *register.View) { area = v.AreaByNumber(1) })
	other = w.must(2, population.HouseholdOpened{Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: 13}, Date: day(2027, 1, 1),
		Members: []population.Member{{Relation: population.RelHead, Facts: population.Facts{Name: "Siu Čhĕp", Sex: population.Female, Born: population.Date{Year: 1960}}}}}).IDs[0]
	w.late.Store(int64(240 * time.Hour)) // the 30th
	w.must(2, population.Departure{Persons: []population.ID{ids[3]}, Household: home, To: "xã Ia Ly", Date: day(2027, 3, 21)})
	return home, other
}

// TestA0SheetsOfTheBook: who is asked for comes, and nobody else.
func TestA0SheetsOfTheBook(t *testing.T) {
	w := newWorld(t).withUsers()
	home, other := w.twoHomes()
	for _, c := range []struct {
		name   string
		o      stationpages.A0Options
		sheets int
	}{
		{"the commune", stationpages.A0Options{}, 2},
		{"the commune with its covers", stationpages.A0Options{Covers: true}, 4},
		{"a hamlet", stationpages.A0Options{Scope: report.Scope{Hamlet: "Thôn 1"}}, 2},
		{"no such hamlet", stationpages.A0Options{Scope: report.Scope{Hamlet: "Thôn 2"}}, 0},
		{"a household", stationpages.A0Options{Household: other}, 1},
		{"changed since the 25th", stationpages.A0Options{Since: day(2027, 3, 25)}, 1},
		{"changed since the first day", stationpages.A0Options{Since: day(2027, 3, 20)}, 2},
		{"changed since tomorrow", stationpages.A0Options{Since: day(2027, 3, 31)}, 0},
		{"blank", stationpages.A0Options{Blank: 3}, 3},
	} {
		pdf, sheets, err := w.a0(c.o)
		if sheets != c.sheets || (err != nil) != (c.sheets == 0) || c.sheets == 0 && (!errors.Is(err, stationpages.ErrNoSheets) || len(pdf) > 0) {
			t.Errorf("%s: %d sheets, %d bytes, %v", c.name, sheets, len(pdf), err)
		}
		if again, _, _ := w.a0(c.o); !bytes.Equal(pdf, again) {
			t.Errorf("%s: printed again, it is another file", c.name)
		}
	}
	if _, err := exec.LookPath("pdftotext"); err != nil {
		t.Skip("skipped: no pdftotext here to read the sheets")
	}
	mark := func(seq uint64) (string, error) { return "77-7KQ2MA3X", nil }
	pdf, _, err := w.a0(stationpages.A0Options{Household: home, Since: day(2027, 3, 25), Mark: mark})
	if err != nil {
		t.Fatal(err)
	}
	text := pdfText(t, pdf)
	for _, want := range []string{"2026–2030", "Xã, phường: Xã Ia Grai Thôn, tổ: Thôn 1 Địa bàn số: 1", "Địa chỉ hộ: Xóm trên",
		"1 Nguyễn Văn An Chủ hộ Nam 02/05/1980 Kinh", "2 DN4646412345678 Trần Thị Bình", "3 Nguyễn Thị Chi Con đẻ Nữ 04/07/2012", "4 Nguyễn Blơ̆ Con đẻ Nam 03/02/2027",
		"Họ tên vợ (15–49 tuổi): Trần Thị Bình Năm sinh: 1984", "Nguyễn Blơ̆ 03/02/2027 Trạm y tế 2",
		"21/03/2027 Chuyển đi: Nguyễn Thị Chi · đến xã Ia Ly •", "In ngày 30/03/2027 · Mã sổ 77-7KQ2MA3X · • thay đổi từ ngày 25/03/2027 Trang 1"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not on the sheet:\n%s", want, text)
		}
	}
	if pdf, _, err = w.a0(stationpages.A0Options{Covers: true}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"Từ hộ số: 12 đến hộ số: 13 (2 hộ)", "1 Thôn 1 Xóm trên 1 12 12 2 Thôn 1 1 13 13"} {
		if text := pdfText(t, pdf); !strings.Contains(text, want) {
			t.Errorf("%q is not in front of the area's households:\n%s", want, text)
		}
	}
	if strings.Contains(text, "Siu") {
		t.Error("somebody of another household is on the sheet")
	}
}

// pdfText is the text of a PDF with single spaces.
func pdfText(t *testing.T, pdf []byte) string {
	t.Helper()
	cmd := exec.Command("pdftotext", "-raw", "-", "-")
	cmd.Stdin = bytes.NewReader(pdf)
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	return norm.NFC.String(strings.Join(strings.Fields(string(out)), " "))
}
