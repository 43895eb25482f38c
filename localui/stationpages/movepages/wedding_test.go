package movepages_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"testing"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

// TestBrideArrivesAfterTheWedding checks that the rules and forms accept each remedy. Package movers tests the hub's side.
func TestBrideArrivesAfterTheWedding(t *testing.T) {
	for name, c := range map[string]struct {
		days              int // from the wedding to the arrival
		groomFirst, unwed bool
		counted           int
		marital           population.Code
	}{
		"wedding typed first":   {30, true, false, 2, population.Married},
		"too long ago":          {31, true, false, 1, population.NeverMarried},
		"arrival typed first":   {2, false, false, 2, population.Married},
		"counted by the origin": {2, false, true, 1, population.Married},
	} {
		t.Run(name, func(t *testing.T) {
			list := unmatched.Open(t.TempDir(), []byte("key"))
			w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) { o.Unmatched = list }).WithUsers()
			ids, b, day := w.AddSiblings(), w.Login("nam"), pagetest.Day(2027, 3, 12)
			bride := unmatched.Person{ID: population.NewID(99, 5), Name: "Võ Thị Hoa", Sex: population.Female, Born: pagetest.Day(2002, 3, 15), Marital: population.NeverMarried}
			wedding := population.Marriage{A: ids[5], OtherName: bride.Name, Date: day.AddDays(-c.days)}
			if c.groomFirst {
				w.MustRecord(2, wedding)
			}
			var entries []population.Entry
			w.View(func(v *register.View) {
				coming := unmatched.Item{Kind: unmatched.Coming, Unit: 23767, Place: "Xã Ia Mây", Date: day, Theirs: []unmatched.Person{bride}}
				entries = coming.Accept(v, unmatched.AcceptOptions{Household: ids[0], Date: day, Relations: map[population.ID]population.Code{bride.ID: population.RelOther}})
			})
			arrival := w.MustRecord(2, entries...).Seqs[0]
			if !c.groomFirst {
				w.MustRecord(2, wedding)
				it := unmatched.Item{Kind: unmatched.EventMissed, Number: 1, Place: "Xã Ia Mây", Date: day, Ours: []population.ID{bride.ID}, Unwed: c.unwed}
				href, typed := fmt.Sprint("/ghi/ket-hon?nguoi=", bride.ID), url.Values{}
				form := href + "&tinh=1"
				if c.unwed {
					it.Entry, href = arrival, fmt.Sprint("/dinh-chinh/", arrival)
					form, typed = href, url.Values{"member.marital": {"2"}}
				}
				msg, err := unmatched.Message{Pages: map[int][]unmatched.Item{1: {it}}}.Marshal()
				if err = errors.Join(err, list.Apply(msg)); err != nil {
					t.Fatal(err)
				}
				pagetest.CheckPage(t, b.Get("/di-den").MustContain(href), "vi")
				w.SubmitForm(b, form, typed).Is(http.StatusOK).MustContain("Đã lưu")
				b.Get("/di-den?loai=event_missed").MustContain("Không có ai trong danh sách này")
			}
			w.View(func(v *register.View) {
				f, err := facts.Of(v)
				if err != nil {
					t.Fatal(err)
				}
				var persons, couples int
				for e := range f.Events.All() {
					if e.Kind == facts.Marriage {
						persons++
					}
					if e.Marks.Has(facts.FirstPartner) {
						couples++
					}
				}
				if got := v.Person(bride.ID).Marital; persons != c.counted || couples != 1 || got != c.marital {
					t.Errorf("got %d persons, %d couples and the status %d, want %d, 1 and %d", persons, couples, got, c.counted, c.marital)
				}
			})
		})
	}
}
