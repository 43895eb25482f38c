package movepages_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/communepart"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
	"tramxa/localui/stationpages/reportpages"
)

// shareCommune records that Ia Grai has another station.
func shareCommune(w *pagetest.Station) {
	var entries []population.Entry
	w.View(func(v *register.View) { entries = communepart.Names{{Code: 23764, Title: "Xã Ia Grai"}}.Entries(v) })
	w.MustRecord(0, entries...)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestArrivalFromAnotherStationOfTheCommune(t *testing.T) {
	day := pagetest.Day(2027, 3, 12)
	for name, her := range map[string]unmatched.Person{
		"pregnant since last year": {Pregnancy: unmatched.Pregnancy{Noticed: pagetest.Day(2026, 12, 5), Due: day.AddDays(100)}},
		"noticed on that day":      {Pregnancy: unmatched.Pregnancy{Noticed: day}},
		"noticed in that month":    {Pregnancy: unmatched.Pregnancy{Noticed: population.Date{Year: 2027, Month: 3}}},
		"method":                   {Method: 1, Since: day},
	} {
		for _, byHand := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", by hand ", byHand), func(t *testing.T) {
				list := unmatched.Open(t.TempDir(), []byte("key"))
				w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) { o.Unmatched = list }).WithUsers()
				home, b := w.AddFamily()[0], w.Login("nam")
				shareCommune(w)
				her.ID, her.Name, her.Sex, her.Born = population.NewID(99, 5), "Võ Thị Hoa", population.Female, pagetest.Day(2002, 3, 15)
				her.Marital, her.Relation = population.Married, population.RelOther
				it := unmatched.Item{Number: 2, Kind: unmatched.Coming, Unit: 23764, Place: "Xã Ia Grai", Date: day, Theirs: []unmatched.Person{her}}
				send := func() {
					msg, err := unmatched.Message{Pages: map[int][]unmatched.Item{2: {it}}}.Marshal()
					must(0, errors.Join(err, list.Apply(msg)))
					pagetest.CheckPage(t, b.Get("/di-den").MustContain(her.Name), "vi")
				}
				if byHand {
					her.ID = 0
					it.Entry = w.MustRecord(2, population.Arrival{Household: home, Member: her.Member(), From: "Làng Kép", Date: day}).Seqs[0]
					w.View(func(v *register.View) { her.ID = population.Subjects(v.OriginalEntry(it.Entry))[0] })
					it.Kind, it.Ours = unmatched.Inside, []population.ID{her.ID}
					send()
					w.SubmitForm(b, fmt.Sprint("/dinh-chinh/", it.Entry), url.Values{"from": {it.Place}}).MustContain("Đã lưu")
					b.Get("/di-den?loai=inside").MustContain("Không có ai trong danh sách này")
					it.Kind = unmatched.HealthMissed
				}
				send()
				f := b.Get("/di-den").HiddenFields()
				f["la"], f["ngay"], f["qh."+her.ID.String()] = []string{"nhan"}, []string{day.Vi()}, []string{"1"}
				w.View(func(v *register.View) { f.Set("diaban", v.Household(home).Area.String()) })
				b.Post("/di-den", f).Is(http.StatusOK).MustContain("Đã lưu")
				b.Post("/di-den", f).Is(http.StatusOK)
				b.Get("/di-den").MustContain("Không có ai trong danh sách này")

				w.View(func(v *register.View) {
					moves, all := 0, must(facts.Of(v))
					for e := range all.Events.All() {
						switch {
						case all.Persons[e.Person] != her.ID:
						case e.Kind == facts.Moved && e.Method == her.Method && e.Flags.Has(facts.Pregnant) == (her.Method == 0):
							moves++
						case e.Kind != facts.MethodStarted || all.Details[e.Detail].How != 3: // no report counts a method that is already in use
							t.Errorf("got the event %+v, want only her move, with her pregnancy or method", e)
						}
					}
					if moves != 1 {
						t.Errorf("got %d moves, want 1", moves)
					}
				})
			})
		}
	}
}

func TestReportsOfAPart(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids, b, day := w.AddFamily(), w.Login("nam"), pagetest.Day(2027, 2, 12)
	o := report.Options{From: population.PeriodOf(day)}
	w.MustRecord(2, population.Departure{Household: ids[0], Persons: ids[3:4], To: "xã Ia Grai", Date: day})
	var signed population.ReportSigned
	w.View(func(v *register.View) { signed = report.Sign(must(report.Compute(v, o))) })
	signed.Issue, signed.Date, signed.Signers = 1, pagetest.Day(2027, 3, 1), []population.Signer{{As: 1, Name: "Trần Thị Lan"}}
	w.MustRecord(1, population.PeriodClosed{Period: o.From}, signed)
	pdf := func() []byte {
		var out bytes.Buffer
		w.View(func(v *register.View) {
			must(0, reportpages.WriteReport(&out, v, must(report.Read(v, o)), reportpages.PDFOptions{}))
		})
		return out.Bytes()
	}
	before := pdf()
	shareCommune(w)
	if !bytes.Equal(pdf(), before) {
		t.Error("got another PDF of a signed report, want the same bytes")
	}
	w.View(func(v *register.View) {
		due := must(report.DueEditions(v))
		if len(due) != 1 || due[0].Now.Line("departures").Total != 0 || due[0].Now.Line("moved_out").Total != 1 {
			t.Errorf("got the due editions %+v, want one with a move and no departure", due)
		}
	})
	for _, path := range []string{"/thang?ky=2027-03", "/thang/cong-van?ky=2027-03", "/theo-thon?ky=2027-03"} {
		if page := b.Get(path).Is(http.StatusOK).MustContain("các thôn do trạm quản lý"); strings.Contains(strings.ToLower(page.Body), "toàn xã") {
			t.Errorf("%s: got “toàn xã”, want only the station's hamlets", path)
		}
	}
}
