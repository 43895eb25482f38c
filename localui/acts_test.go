package localui_test

import (
	"context"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/report"
)

// post sends the form of a page with some fields changed.
func (w *world) fill(b *browser, path string, change url.Values) answer {
	w.t.Helper()
	page := b.get(path).is(http.StatusOK)
	f := page.hidden()
	fillFrom(page, f)
	for k, v := range change {
		f[k] = v
	}
	return b.post(strings.SplitN(path, "?", 2)[0], f)
}

func (w *world) person(id population.ID) (p *population.Person) {
	w.view(func(v *register.View) { p = v.Person(id) })
	return p
}

// deaths counts the deaths of a month's report.
func (w *world) deaths(p population.Period) (n int) {
	w.view(func(v *register.View) {
		r, err := report.Compute(v, report.Options{From: p, To: p, Layout: report.Overview})
		if err != nil {
			w.t.Fatal(err)
		}
		for _, row := range r.Rows {
			if row.Code == "deaths" {
				n = row.Value
			}
		}
	})
	return n
}

// TestADeathOnTheWrongPerson: what one form wrote is shown as one, taken back as
// one, comes back as one, and is corrected in one step.
func TestADeathOnTheWrongPerson(t *testing.T) {
	w := newWorld(t).withUsers()
	ids := w.family()
	house, man, wife, child := ids[0], ids[1], ids[2], ids[3]
	b := w.as("nam")
	march := population.MonthPeriod(2027, 3)
	saved := w.fill(b, "/ghi/chet?nguoi="+man.String(), url.Values{"date": {"05/03/2027"}, "hc.head": {wife.String()}, "hc.relations.of": {child.String()}}).
		is(http.StatusOK).has("Nguyễn Văn An", "chủ hộ mới, thay Nguyễn Văn An", "Góa")
	seq := regexp.MustCompile(`/huy/(\d+)`).FindStringSubmatch(saved.body)[1]
	if w.deaths(march) != 1 || w.person(wife).Marital != population.Widowed {
		t.Fatal("the death is not in the book")
	}
	if page := b.get("/bien-dong?ky=2027-03").has("1 bản ghi tính vào kỳ này"); strings.Count(page.body, `class="entry `) != 1 {
		t.Errorf("the list of events does not show it once:\n%s", page.text())
	}
	b.get("/nguoi/"+wife.String()).has("Chết", "Góa")

	w.fill(b, "/dinh-chinh/"+seq, url.Values{"date": {"26/02/2027"}}).is(http.StatusOK).has("đã đính chính", "26/02/2027")
	w.view(func(v *register.View) {
		h := v.Household(house)
		if past, _ := v.HouseholdAsOf(house, day(2027, 2, 27), 0); h.Head != wife || past.Head != wife {
			t.Errorf("the new head did not move to the new date")
		}
	})
	if w.deaths(march) != 0 || w.deaths(march.Prev()) != 1 {
		t.Error("the death did not move to February")
	}

	undone := w.fill(b, "/huy/"+seq, url.Values{"reason": {"ghi nhầm người"}}).is(http.StatusOK).has("đã hủy", "ghi nhầm người", "Khôi phục")
	if p := w.person(man); !p.Active() || w.person(wife).Marital != population.Married || w.deaths(march.Prev()) != 0 {
		t.Errorf("not all came back: %+v", p)
	}
	back := regexp.MustCompile(`/huy/\d+`).FindString(undone.body)
	w.fill(b, back, url.Values{"reason": {"đúng là ông ấy"}}).is(http.StatusOK).has("đã khôi phục")
	if p := w.person(man); !p.Dead || w.person(wife).Marital != population.Widowed || w.deaths(march.Prev()) != 1 {
		t.Errorf("not restored: %+v", p)
	}
}

// TestHalfUndone: an older version took back the death alone; the page says so,
// and takes back the rest.
func TestHalfUndone(t *testing.T) {
	w := newWorld(t).withUsers()
	ids := w.family()
	man, wife := ids[1], ids[2]
	b := w.as("nam")
	saved := w.fill(b, "/ghi/chet?nguoi="+wife.String(), url.Values{"date": {"05/03/2027"}}).is(http.StatusOK).has("Góa")
	seq := regexp.MustCompile(`/huy/(\d+)`).FindStringSubmatch(saved.body)[1]
	var n uint64
	for _, c := range seq {
		n = n*10 + uint64(c-'0')
	}
	if _, err := w.station.Registrar().Record(context.Background(), 2, registrar.Command{ConfirmAll: "nhầm", Entries: []population.Entry{population.Annulment{First: n, Last: n}}}); err != nil {
		t.Fatal(err)
	}
	page := b.get("/nguoi/"+wife.String()).has("đã hủy", "Hủy nốt phần còn lại")
	rest := regexp.MustCompile(`/huy/\d+`).FindString(page.body)
	w.fill(b, rest, url.Values{"reason": {"hủy nốt"}}).is(http.StatusOK).has("đã hủy")
	if p := w.person(man); p.Marital != population.Married {
		t.Errorf("still a widower: %+v", p)
	}
}

// TestWhatWasBuiltOnItIsNamed: taking back a household in which somebody was born
// since says so, and leads there.
func TestWhatWasBuiltOnItIsNamed(t *testing.T) {
	w := newWorld(t).withUsers()
	ids := w.family()
	b := w.as("nam")
	_, f := openForm(b, "/ghi/sinh?ho="+ids[0].String(), birth())
	f.Set("child.mother", ids[2].String())
	saved := b.post("/ghi/sinh", f).is(http.StatusOK)
	var opened uint64
	w.view(func(v *register.View) {
		past, _ := v.History(population.Ref{Type: population.TypeHousehold, ID: ids[0]})
		opened = past[0].Seq
	})
	page := w.fill(b, "/huy/"+strconv.FormatUint(opened, 10), url.Values{"reason": {"nhầm"}}).is(http.StatusUnprocessableEntity)
	page.has(saved.path, "Nguyễn Văn Dũng")
}

// TestWhoLeftComesBack: the arrival form finds the one who left, by number or by
// name and year, and goes on with the old record; so does the person's page.
func TestWhoLeftComesBack(t *testing.T) {
	w := newWorld(t).withUsers()
	ids := w.family()
	house, child := ids[0], ids[3]
	b := w.as("nam")
	w.must(2, population.Departure{Household: house, Persons: []population.ID{child}, Date: day(2027, 2, 1), To: "Bình Dương"})
	typed := url.Values{"date": {"10/03/2027"}, "member.name": {"Nguyễn Thị Chi"}, "member.sex": {"female"}, "member.born": {"2012"}, "member.relation": {"3"}}
	asked := w.fill(b, "/ghi/chuyen-den?ho="+house.String(), typed).is(http.StatusUnprocessableEntity).
		has(`name="member.id" value="`+child.String()+`"`, "trở lại")
	f := asked.hidden()
	fillFrom(asked, f)
	f.Set("member.sex", "female")
	f.Set("member.id", child.String())
	b.post("/ghi/chuyen-den", f).is(http.StatusOK).has("Đã lưu tại trạm")
	if p := w.person(child); !p.Active() || len(p.Stays) != 2 || p.Born != day(2012, 7, 4) {
		t.Fatalf("%+v", p)
	}

	// The whole household leaves; each comes back to it from the own page.
	w.must(2, population.Departure{Household: house, Persons: ids[1:], Whole: true, Date: day(2027, 3, 11)})
	for _, id := range ids[1:] {
		page := b.get("/nguoi/" + id.String()).has("Trở lại")
		link := strings.ReplaceAll(regexp.MustCompile(`/ghi/chuyen-den\?nguoi=[^"]*`).FindString(page.body), "&amp;", "&")
		change := url.Values{"date": {"15/03/2027"}}
		if id != ids[1] {
			change.Set("member.relation", "7")
		}
		w.fill(b, link, change).is(http.StatusOK).has("Đã lưu tại trạm")
	}
	w.view(func(v *register.View) {
		if h := v.Household(house); h.Closed || h.Head != ids[1] || len(v.Members(house)) != 3 {
			t.Errorf("%+v", h)
		}
	})
}

// TestNoteOfSeveralLines: a browser ends lines with CR LF.
func TestNoteOfSeveralLines(t *testing.T) {
	w := newWorld(t).withUsers()
	ids := w.family()
	b := w.as("nam")
	_, f := openForm(b, "/ghi/sinh?ho="+ids[0].String(), birth())
	f.Set("child.mother", ids[2].String())
	f.Set("note", "đẻ thường\r\nmẹ khỏe")
	b.post("/ghi/sinh", f).is(http.StatusOK).has("đẻ thường\nmẹ khỏe")
}

// TestJoinedRecordsHaveOneLife: the page of who stays tells what was written on
// the other record too.
func TestJoinedRecordsHaveOneLife(t *testing.T) {
	w := newWorld(t).withUsers()
	ids := w.family()
	w.must(2, population.Departure{Household: ids[0], Persons: ids[3:4], Date: day(2027, 2, 1), To: "Bình Dương"})
	back := w.must(2, population.Arrival{Household: ids[0], Date: day(2027, 3, 1), From: "Đồng Nai", Member: population.Member{Relation: population.RelChild,
		Facts: population.Facts{Name: "Nguyễn Thị Kim Chi", Sex: population.Female, Born: day(2012, 7, 4)}}}).IDs[0]
	b := w.as("nam")
	w.fill(b, "/ghi/cung-nguoi?nguoi="+back.String(), url.Values{"canonical": {ids[3].String()}, "date": {"10/03/2027"}}).is(http.StatusOK).has("Đã lưu tại trạm")
	if p := w.person(back); !p.Active() {
		t.Fatalf("who lives here is not counted: %+v", p)
	}
	b.get("/nguoi/"+back.String()).has("Bình Dương", "Đồng Nai")
}
