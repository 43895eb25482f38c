package checkpages_test

import (
	"maps"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/fieldwork/review"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/stationpages/pagetest"
)

func TestReviewExplainsRefusal(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	// The clock was ahead when the household was opened.
	home := population.NewID(12, 900)
	head := pagetest.Resident("Lò Văn An", population.RelHead, population.Male, 1980)
	head.ID = population.NewID(12, 901)
	w.WriteUnchecked(0, population.HouseholdOpened{ID: home, Type: population.KindFamily, Area: w.AreaID(1),
		Number: population.HouseholdNumber{Number: 1}, Date: pagetest.Day(2027, 11, 1), Members: []population.Member{head}})
	nam := w.Login("nam")
	nam.Post("/ra-soat", url.Values{"viec": {"doi-so"}}).Is(http.StatusOK)
	nam.Post("/ra-soat/ho/"+home.String(), nil).Is(http.StatusUnprocessableEntity).MustContain("Chưa lưu", "01/11/2027")
}

// A review for a new paper book runs from start to renumbering, with confirmations and corrections.
func TestReviewAndRenumber(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	first, second := w.AddTwoHouseholds()
	w.ClockOffset.Store(int64(264 * time.Hour)) // a day without other entries
	nam := w.Login("nam")
	nam.Get("/kiem-tra-so").MustContain(`href="/ra-soat"`)
	nam.Get("/ra-soat").Is(http.StatusOK).MustContain("Đổi sổ 2026–2030", "Rà soát năm 2027")
	nam.Get("/ra-soat/ho/" + first.String()).Is(http.StatusOK) // without a review, this redirects to the household page
	page := nam.Post("/ra-soat", url.Values{"viec": {"doi-so"}}).Is(http.StatusOK).MustContain("đã soát 0 / 2 hộ", "Thôn 1")
	nam.Get("/").MustContain("Đổi sổ 2026–2030 đang làm dở")
	area := between(page.Body, "/ra-soat/dia-ban/", "/tiep")

	page = nam.Get("/ra-soat/dia-ban/"+area+"/tiep").MustContain("Hộ 12", `action="/ra-soat/ho/`+first.String()+`"`, "đã soát 0 / 2")
	if page.Path != "/ra-soat/ho/"+first.String() {
		t.Fatalf("it begins at %s", page.Path)
	}
	page = nam.Post(page.Path, nil).MustContain("đã soát 1 / 2")
	if page.Path != "/ra-soat/ho/"+second.String() {
		t.Fatalf("it goes on at %s", page.Path)
	}
	nam.Post("/ra-soat/ho/"+first.String(), nil) // sent twice
	w.View(func(v *register.View) {
		said := 0
		for _, l := range v.LiveEntries(population.Ref{Type: population.TypeHousehold, ID: first}) {
			if review.IsConfirmation(l.Entry) {
				said++
			}
		}
		if said != 1 {
			t.Errorf("the book says %d times that it is right", said)
		}
	})
	nam.Get("/ho/" + first.String()).MustContain("đã soát, đúng như sổ")
	if b := nam.Get("/bien-dong?ky=2027-03").Body; strings.Contains(b, "đã soát") {
		t.Error("what is right stands among the events")
	}

	nam.Post("/in-so", url.Values{"loai": {"moi"}, "tu-ngay": {"31/03/2027"}, "muc-dich": {"check"}}).MustContain("Không có hộ nào để in")

	// The second has moved: its form leads back, and then the area is done.
	nam.Get("/ra-soat/ho/" + second.String())
	saved := w.SubmitForm(nam, "/ghi/sua-ho?ho="+second.String(), url.Values{"address": {"Xóm mới"}, "date": {"20/03/2027"}}).Is(http.StatusOK).
		MustContain(`class="btn main-act" href="/ra-soat/ho/` + second.String() + `"`)
	if !strings.HasPrefix(saved.Path, "/da-luu/") {
		t.Fatalf("saved at %s", saved.Path)
	}
	page = nam.Post("/ra-soat/ho/"+second.String(), nil).MustContain("đã soát 2 / 2", "Số mới")
	if page.Path != "/ra-soat/dia-ban/"+area {
		t.Fatalf("it ends at %s", page.Path)
	}

	at := "/ra-soat/dia-ban/" + area
	numbers := func(a, b string) url.Values {
		return url.Values{"so." + first.String(): {a}, "so." + second.String(): {b}}
	}
	nam.Post(at, numbers("7", "7")).Is(http.StatusUnprocessableEntity).MustContain("Chưa đánh số", `value="7"`, `aria-invalid="true"`)
	nam.Post(at, numbers("x", "7")).Is(http.StatusUnprocessableEntity).MustContain(`value="x"`)
	nam.Post(at, numbers("41", "1.1")).Is(http.StatusOK).MustContain("số cũ 12", "số cũ 13")
	nam.Get("/ho/"+first.String()).MustContain("Hộ 41", "số cũ 12")
	if to := nam.Get("/tim?q=12").Path; to != "/ho/"+first.String() {
		t.Errorf("the old number leads to %s", to)
	}
	nam.Post(at, numbers("13", "12")).Is(http.StatusOK)
	nam.Get("/ho/"+second.String()).MustContain("Hộ 12", "số cũ 13", "Số 12 trong sổ cũ nay là", "/ho/"+first.String())
	nam.Post("/ra-soat", url.Values{"viec": {"xong"}}).MustContain("Đổi sổ 2026–2030", "Bắt đầu")
	if b := nam.Get("/bien-dong?ky=2027-03").MustContain("Xóm mới").Body; strings.Contains(b, "Hộ số: 41") {
		t.Error("new numbers stand among the events")
	}
	nam.Post("/ra-soat", url.Values{"viec": {"ra-soat"}}).MustContain("Rà soát năm 2027", "đã soát 0 / 2 hộ")
	nam.Post("/ra-soat/ho/"+first.String(), nil)
	if b := nam.Post("/ra-soat/ho/"+second.String(), nil).MustContain("đã soát 2 / 2 hộ").Body; strings.Contains(b, "Đánh số mới") {
		t.Error("a yearly review gives new numbers")
	}
	nam.Post("/ra-soat", url.Values{"viec": {"x"}}).Is(http.StatusBadRequest)
	w.Login("kiem").Get("/ra-soat").Is(http.StatusForbidden)
}

// Adding an omitted household or removing a spurious one is a scope correction, not an arrival,
// departure or first registration.
func TestReviewAddsAndRemovesHouseholds(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	nam := w.Login("nam")
	var area population.ID
	w.View(func(v *register.View) { area = v.AreaByNumber(1) })
	member := func(i, name, sex, born, relation string) url.Values {
		at := "members[" + i + "]."
		return url.Values{at + "name": {name}, at + "sex": {sex}, at + "born": {born}, at + "relation": {relation}}
	}
	missed := url.Values{"date": {"18/03/2027"}, "_rows": {"2"}}
	maps.Copy(missed, member("0", "Siu Blơ̆", "male", "1981", "1"))
	maps.Copy(missed, member("1", "Siu H'Lan", "female", "2012", "3"))
	if p := w.SubmitForm(nam, "/ghi/ho-sot?diaban="+area.String(), missed).Path; !strings.HasPrefix(p, "/da-luu/") {
		t.Fatalf("missed: %s", p)
	}
	if p := w.SubmitForm(nam, "/ghi/ho-thua?ho="+ids[0].String(), url.Values{"date": {"19/03/2027"}}).Path; !strings.HasPrefix(p, "/da-luu/") {
		t.Fatalf("out of scope: %s", p)
	}
	w.View(func(v *register.View) {
		r, err := report.Compute(v, report.Options{From: population.PeriodOf(pagetest.Day(2027, 3, 1))})
		if err != nil {
			t.Fatal(err)
		}
		got := make(map[string]int)
		for _, l := range r.Balance {
			if l.Total != 0 {
				got[l.Term] = l.Total
			}
		}
		if want := map[string]int{"start": 3, "missed": 2, "out_of_scope": 3, "end": 2}; !maps.Equal(got, want) {
			t.Errorf("the balance says %v", got)
		}
		if h := v.Household(ids[0]); !h.Closed || len(v.HouseholdsOf(area)) != 1 {
			t.Error("the household that was out of scope is still open")
		}
	})
}

// between returns the part of s between before and after.
func between(s, before, after string) string {
	_, s, _ = strings.Cut(s, before)
	s, _, _ = strings.Cut(s, after)
	return s
}

func TestConfirmTheRestOfAnArea(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	first, second := w.AddTwoHouseholds()
	nam, rest := w.Login("nam"), "/ra-soat/dia-ban/"+w.AreaID(1).String()+"/con-lai"
	confirm, undo := url.Values{"viec": {"xac-nhan"}}, url.Values{"viec": {"bo"}}
	nam.Post(rest, confirm).MustContain("Bắt đầu")
	nam.Post("/ra-soat", url.Values{"viec": {"ra-soat"}})
	nam.Post("/ra-soat/ho/"+first.String(), nil)
	nam.Post(rest, nil).Is(http.StatusBadRequest)
	pagetest.CheckPage(t, nam.Post(rest, confirm).Is(http.StatusOK).MustContain("đã soát 1 / 2", "1 hộ xác nhận chung", "Địa bàn khác"), "vi")
	nam.Get("/ra-soat").MustContain("đã soát 1 / 2", "1 hộ chỉ được xác nhận chung")
	nam.Get("/ho/"+second.String()).MustContain("không soát riêng hộ này", "xác nhận chung cả địa bàn")
	nam.Post(rest, undo).MustContain("đã soát 1 / 2", "Xác nhận chung 1 hộ còn lại")

	// A later visit replaces the bulk confirmation, and survives its undoing.
	nam.Post(rest, confirm)
	nam.Post("/ra-soat/ho/"+second.String(), nil).MustContain("đã soát 2 / 2")
	nam.Get("/ra-soat").MustContain("Mọi hộ đã được soát")
	nam.Post(rest, undo).MustContain("đã soát 2 / 2")
}
