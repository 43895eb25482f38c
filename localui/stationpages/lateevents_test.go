package stationpages_test

import (
	"errors"
	"io"
	"net/url"
	"testing"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

// offerMove makes the hub report a man who is moving here, and returns the page that accepts him.
func (y *yearEnd) offerMove(date population.Date) pagetest.Response {
	man := unmatched.Person{ID: population.NewID(99, 5), Name: "Lò Văn Khiêm", Sex: population.Male, Born: pagetest.Day(1990, 2, 3), Relation: population.RelHead}
	msg, err := unmatched.Message{Pages: map[int][]unmatched.Item{1: {{Kind: unmatched.Coming, Number: 1, Place: "Xã Ia Mây", Date: date, Theirs: []unmatched.Person{man}}}}}.Marshal()
	if err = errors.Join(err, y.moves.Apply(msg)); err != nil {
		y.t.Fatal(err)
	}
	return y.Get("/di-den")
}

func TestMoveRedatedToLastYearAsksForTheYear(t *testing.T) {
	y := newYearEnd(t)
	y.sign("2026-12")
	f := y.form(y.offerMove(pagetest.Day(2027, 1, 2)), `action="/di-den"`)
	f["la"], f["ngay"] = []string{"nhan"}, []string{"30/12/2026"}
	f = y.form(y.Post("/di-den", f).Is(422), `action="/di-den"`)
	f.Set("la", "nhan")
	y.Post("/di-den", y.Post("/di-den", f).MustContain(signedWarning).HiddenFields()).Is(200)
	y.wantMonths(population.KindArrival, "2026-12")
}

func TestInterruptedApprovalKeepsTheChosenYear(t *testing.T) {
	for ownYear, c := range map[bool]struct{ shown, posted, want string }{true: {"12/2026", "moi", "2026-12"}, false: {"01/2027", "cu", "2027-01"}} {
		y := newYearEnd(t)
		y.sign("2026-12")
		y.add("3|ho=2|nguoi=3|date=9")
		y.Post(y.slip, url.Values{"viec": {"nop"}})
		y.Get("/thang/khoa?ky=2026").MustContain("có 1 dòng tính vào tháng 12/2026")
		_, err := y.slips.Approve(slip.Key{Area: y.Station.AreaID(1), Month: population.MonthPeriod(2026, 11)}, 1, ownYear, func(slip.Slip) error { return nil },
			func(slip.Slip) (uint64, []string, error) { return 0, nil, io.ErrUnexpectedEOF })
		if !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Fatalf("got %v, want the error of the write", err)
		}
		y.lacks(y.Get(y.slip), `name="nam"`).MustContain("Sẽ tính vào tháng " + c.shown)
		y.Post(y.slip, url.Values{"viec": {"duyet"}, "nam": {c.posted}}).Is(200)
		y.wantMonths(population.KindDeath, c.want)
	}
}
