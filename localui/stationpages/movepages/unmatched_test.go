package movepages_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/match"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

// TestCardsFollowTheBook settles cases at a station that does not hear from the hub meanwhile.
func TestCardsFollowTheBook(t *testing.T) {
	list := unmatched.Open(t.TempDir(), []byte("key"))
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) { o.Unmatched = list }).WithUsers()
	person, b := w.AddFamily()[3], w.Login("nam")
	day := population.Date{Year: 2027, Month: 3, Day: 10}
	ask := func(it unmatched.Item) {
		it.Number, it.Place, it.Ours, it.Theirs = 1, "Xã Ia Mây", []population.ID{person}, []unmatched.Person{{Name: "Lò Văn Khiêm"}}
		msg, err := unmatched.Message{Pages: map[int][]unmatched.Item{1: {it}}}.Marshal()
		if err = errors.Join(err, list.Apply(msg)); err != nil {
			t.Fatal(err)
		}
	}
	// follow submits the form behind a link that the card must have.
	follow := func(kind unmatched.Kind, href string, typed url.Values) {
		t.Helper()
		pagetest.CheckPage(t, b.Get("/di-den?loai="+string(kind)).Is(http.StatusOK).MustContain(strings.ReplaceAll(href, "&", "&amp;")), "vi")
		w.SubmitForm(b, href, typed).Is(http.StatusOK)
	}
	annulment := func() (href string) {
		w.View(func(v *register.View) { href = fmt.Sprint("/huy/", v.Person(person).Stays[0].ToSeq) })
		return href
	}
	reason, about := url.Values{"reason": {"đã hỏi lại"}}, fmt.Sprintf("?nguoi=%s&tinh=1", person)

	ask(unmatched.Item{Kind: unmatched.Doubt, Reasons: []match.Reason{match.NumberSame}})
	b.Get("/di-den?loai=doubt").MustContain("sửa số ghi sai")
	// answer posts an answer, and returns the page that takes it back.
	answer := func(kind unmatched.Kind, code, next string) (href string) {
		t.Helper()
		f := b.Get("/di-den?loai=" + string(kind)).HiddenFields()
		f.Set("la", code)
		pagetest.CheckPage(t, b.Post("/di-den", f).Is(http.StatusOK).MustContain(next), "vi")
		w.View(func(v *register.View) {
			_, seq := unmatched.RecordedAnswer(v, 1)
			href = fmt.Sprint("/huy/", seq)
		})
		return href
	}
	takeBack := answer(unmatched.Doubt, "2", "Chưa xong: hai người vẫn cùng một số định danh")
	b.Get("/").MustContain("có tên cả trong sổ xã khác")
	b.Get(takeBack).MustContain("Trả lời tỉnh", "là hai người khác nhau", "Xã Ia Mây")
	w.SubmitForm(b, takeBack, reason).Is(http.StatusOK)

	ask(unmatched.Item{Kind: unmatched.Doubt, Reasons: []match.Reason{match.NumberSame}, TwoPersons: true})
	b.Get("/di-den?loai=doubt").MustContain("Xã Ia Mây trả lời: là hai người khác nhau", "xã nào ghi sai thì sửa số", "/ghi/doi-thong-tin?nguoi=")
	b.Get("/ghi/doi-thong-tin?nguoi=" + person.String()).Is(http.StatusOK).MustContain("Số định danh")

	ask(unmatched.Item{Kind: unmatched.Doubt, Dead: true, Unreported: true, Date: day})
	follow(unmatched.Doubt, "/ghi/chet"+about, nil)
	w.View(func(v *register.View) {
		if got := v.Person(person).Died; got != day {
			t.Fatalf("got a death on %v, want the other commune's date %v", got, day)
		}
	})

	ask(unmatched.Item{Kind: unmatched.DiedTwice})
	b.Get("/").MustContain("ghi chết ở cả hai xã")
	follow(unmatched.DiedTwice, annulment(), reason)
	follow(unmatched.DiedTwice, "/ghi/ngoai-pham-vi"+about, nil)
	b.Get("/di-den?loai=died_twice").MustContain(`class="card empty"`)

	ask(unmatched.Item{Kind: unmatched.Lost, Said: unmatched.Unknown})
	answer(unmatched.Lost, "3", "Chưa xong: vẫn chưa xã nào tính")
	b.Get("/").MustContain("không xã nào tính")
	follow(unmatched.Lost, annulment(), reason)
	b.Get("/di-den?loai=lost").MustContain(`class="card empty"`)
}

func TestLateArrivalShowsTheSignedFiguresFirst(t *testing.T) {
	list := unmatched.Open(t.TempDir(), []byte("key"))
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2026, 12, 1), func(_ *pagetest.Station, o *stationpages.Options) { o.Unmatched = list })
	man := unmatched.Person{ID: population.NewID(2, 7), Name: "Lò Văn Khiêm", Sex: population.Male, Born: pagetest.Day(1990, 4, 5)}
	item := unmatched.Item{Number: 1, Kind: unmatched.Coming, Unit: 23767, Place: "Xã Ia Mây", Date: pagetest.Day(2026, 12, 20), Theirs: []unmatched.Person{man}}
	msg, err := unmatched.Message{Pages: map[int][]unmatched.Item{1: {item}}}.Marshal()
	if err = errors.Join(err, list.Apply(msg)); err != nil {
		t.Fatal(err)
	}
	b, before := w.Login("nam"), w.CountPersons()
	b.SignReport("2026-12").Is(http.StatusOK)
	form := b.Get("/di-den").HiddenFields()
	for name, value := range map[string]string{"la": "nhan", "nam": "cu", "ho": "1-1", "qh." + man.ID.String(): "8"} {
		form.Set(name, value)
	}
	form.Set("ngay", "2012") // on a keypad of digits, the day looks like a year
	b.Post("/di-den", form).MustContain("Ngày đến chưa đúng")
	form.Set("ngay", "20122026")
	page := b.Post("/di-den", form).MustContain("0 → 1")
	if got := w.CountPersons(); got != before {
		t.Errorf("got %d persons before the confirmation, want %d", got, before)
	}
	b.Post("/di-den", page.HiddenFields()).MustContain("Đã lưu", "Lò Văn Khiêm")
}

// TestHomeCountsEachPersonOnce has two persons who are also in three other books.
func TestHomeCountsEachPersonOnce(t *testing.T) {
	list := unmatched.Open(t.TempDir(), []byte("key"))
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) { o.Unmatched = list }).WithUsers()
	persons := w.AddFamily()[2:4]
	var items []unmatched.Item
	for i := range 6 {
		items = append(items, unmatched.Item{Number: uint64(1 + i*unmatched.Pages), Kind: unmatched.Doubt, Place: fmt.Sprint("Xã ", i/2),
			Ours: []population.ID{persons[i%2]}, Theirs: []unmatched.Person{{Name: "Lò Văn Khiêm"}}})
	}
	msg, err := unmatched.Message{Pages: map[int][]unmatched.Item{1: items}}.Marshal()
	if err = errors.Join(err, list.Apply(msg)); err != nil {
		t.Fatal(err)
	}
	w.Login("nam").Get("/").MustContain("2 người có thể có tên cả trong sổ xã khác")
}
