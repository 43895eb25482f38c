package checkpages_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

const doubles = "/nguoi-trung"

// answerDuplicate presses a button of the first pair on the page.
func answerDuplicate(b *pagetest.Browser, page pagetest.Response, button string) pagetest.Response {
	f := page.HiddenFields()
	f.Set("la", button)
	return b.Post(doubles, f)
}

// A pair is listed until it is decided. Either decision can be undone, which lists the pair again.
//
//ci:race
func TestDuplicatesAreDecidedOnce(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	w.AddFamily()
	w.OpenHousehold(20, pagetest.Member("Lê Văn Tám", population.RelHead, population.Male, pagetest.Day(1975, 1, 2)),
		pagetest.Member("Nguyen Thị Chi", population.RelOther, population.Female, pagetest.Day(2012, 7, 4)))
	b := w.Login("nam")
	for _, answer := range []struct {
		button, said string
		persons      int
	}{{"hai", "hai người khác nhau", 5}, {"mot", "là một người", 4}} {
		page := b.Get(doubles).Is(http.StatusOK).MustContain("Nguyễn Thị Chi", "Nguyen Thị Chi", "cùng ngày sinh", "1-12", "1-20")
		page = answerDuplicate(b, page, answer.button).Is(http.StatusOK).MustContain("Chưa thấy ai", answer.said, "Rút lại")
		if n := w.CountPersons(); n != answer.persons {
			t.Errorf("%s: %d persons in the book, want %d", answer.said, n, answer.persons)
		}
		b.Get(doubles).MustContain("Chưa thấy ai")
		b.Get(doubles+"/da-tra-loi").MustContain("Nguyễn Thị Chi", answer.said)
		answerDuplicate(b, page, "rut").Is(http.StatusOK).MustContain("Nguyen Thị Chi")
		if n := w.CountPersons(); n != 5 {
			t.Errorf("%s taken back: %d persons in the book, want 5", answer.said, n)
		}
		b.Get(doubles + "/da-tra-loi").MustContain("Chưa có cặp nào")
	}
}

func TestMergeShowsTheSignedFiguresFirst(t *testing.T) {
	w, ids := pagetest.NewOpenedOn(t, pagetest.Day(2026, 12, 1))
	for range 2 {
		child := pagetest.Member("Nguyễn Thị Én", population.RelChild, population.Female, pagetest.Day(2026, 12, 9))
		child.Mother = ids[2]
		w.RecordConfirmed(population.Birth{Household: ids[0], Order: 2, Child: child})
	}
	b, before := w.Login("nam"), w.CountPersons()
	b.SignReport("2026-12").Is(http.StatusOK)
	page := answerDuplicate(b, b.Get(doubles), "mot").MustContain("Tổng số trẻ sinh", "2 → 1")
	if got := w.CountPersons(); got != before {
		t.Errorf("got %d persons before the confirmation, want %d", got, before)
	}
	form := page.HiddenFields()
	for range 2 {
		page = b.Post(doubles, form).MustContain("Chưa thấy ai", "Rút lại")
	}
	b.SignReport("2026-12").Is(http.StatusOK)
	page = answerDuplicate(b, page, "rut").MustContain("1 → 2")
	b.Post(doubles, page.HiddenFields()).MustContain("Là một người")
}

// A household recorded twice is one decision, which leaves one household with the members of both.
//
//ci:race
func TestHouseholdWrittenTwiceBecomesOne(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	w.AddFamily()
	second := w.OpenHousehold(31, pagetest.Member("Nguyễn Văn An", population.RelHead, population.Male, pagetest.Day(1980, 5, 2)),
		pagetest.Member("Trần Thị Bình", population.RelSpouse, population.Female, population.Date{Year: 1984}),
		pagetest.Member("Nguyễn Văn Dũng", population.RelChild, population.Male, pagetest.Day(2016, 1, 9)))
	b := w.Login("nam")
	page := b.Get(doubles).MustContain("Hai hộ này có vẻ là một hộ ghi hai lần", "Trần Thị Bình · 1984")
	page = answerDuplicate(b, page, "mot").MustContain("Chưa thấy ai", "Rút lại")
	w.View(func(v *register.View) {
		if h := v.Household(second[0]); !h.Closed {
			t.Error("the second household is still open")
		}
		dung := v.Person(second[3])
		if members := v.Members(dung.Household()); len(members) != 4 {
			t.Errorf("%d members in the household that stays, want husband, wife, daughter and son", len(members))
		}
	})
	answerDuplicate(b, page, "rut").MustContain("Hai hộ này có vẻ là một hộ ghi hai lần")
	if n := w.CountPersons(); n != 6 {
		t.Errorf("%d persons after it was taken back, want 6", n)
	}
}

// Read-only users get no buttons, and collaborators and technicians get no page.
func TestDuplicatesAccessControl(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	w.AddFamily()
	ids := w.OpenHousehold(20, pagetest.Member("Nguyễn Văn An", population.RelHead, population.Male, pagetest.Day(1980, 5, 2)))
	page := w.Login("kiem").Get(doubles).Is(http.StatusOK).MustContain("Nguyễn Văn An")
	if strings.Contains(page.Body, `value="mot"`) {
		t.Error("an auditor gets a button that writes")
	}
	w.Login("kiem").Post(doubles, url.Values{"la": {"mot"}, "a": {ids[1].String()}, "b": {ids[1].String()}}).Is(http.StatusForbidden)
	w.Login("tho").Get(doubles).Is(http.StatusForbidden)
	b := w.Login("nam")
	b.Post(doubles, url.Values{"la": {"mot"}, "a": {"nobody"}, "b": {ids[1].String()}, "key": {"1:1"}}).Is(http.StatusBadRequest)
	if n := w.CountPersons(); n != 4 {
		t.Errorf("%d persons, want 4: nothing may have been written", n)
	}
}

// Values that only one record has are shown before the merge and preserved by it. A double
// click records one decision.
func TestMergeShowsInheritedValues(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	second := pagetest.Member("Nguyễn Thị Chi", population.RelOther, population.Female, pagetest.Day(2012, 7, 4))
	second.Number, second.Education = "064312012345", 3
	w.OpenHousehold(20, pagetest.Member("Lê Văn Tám", population.RelHead, population.Male, pagetest.Day(1975, 1, 2)), second)
	b := w.Login("nam")
	page := b.Get(doubles).MustContain("nhận thêm từ dòng kia", "Số định danh: •••345")
	for range 2 {
		answerDuplicate(b, page, "mot").Is(http.StatusOK).MustContain("là một người", "Rút lại")
	}
	w.View(func(v *register.View) {
		if p := v.Person(ids[3]); !p.Active() || p.Number != second.Number || p.Education != 3 {
			t.Errorf("%+v", p)
		}
	})
}

func TestDistinctPersonsAreNotShownAsMerged(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.OpenHousehold(20, pagetest.Member("Lê Văn Tám", population.RelHead, population.Male, pagetest.Day(1975, 1, 2)),
		pagetest.Member("Nguyen Thị Chi", population.RelOther, population.Female, pagetest.Day(2012, 7, 4)))
	b := w.Login("nam")
	check := func(want string, merges int) {
		t.Helper()
		for _, path := range []string{"/vua-ghi", "/ho/" + ids[0].String(), "/nguoi/" + ids[3].String()} {
			body := b.Get(path).MustContain("<b>"+want+"</b>", "Nguyễn Thị Chi", "Nguyen Thị Chi").Body
			if got := strings.Count(body, "<b>Gộp hai") + strings.Count(body, "+ Bỏ gộp") + strings.Count(body, "+ Xác nhận"); got != merges {
				t.Errorf("%s: got %d lines about a merge, want %d", path, got, merges)
			}
		}
	}
	page := answerDuplicate(b, b.Get(doubles), "hai").Is(http.StatusOK)
	check("Xác nhận hai người khác nhau", 0)
	if body := b.Get("/bien-dong?ky=2027-03").Is(http.StatusOK).Body; strings.Contains(body, "hai bản ghi") {
		t.Error("got a merge among the month's events, want none")
	}
	page = answerDuplicate(b, page, "rut").Is(http.StatusOK)
	answerDuplicate(b, page, "mot").Is(http.StatusOK)
	check("Gộp hai bản ghi của một người", 1)
}

// Less sure pairs have their own list, where they can be answered. The home page does not count them.
func TestLessSurePairsAreListedApart(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	for i, number := range []string{"064062123456", "064062908172"} {
		m := pagetest.Member("Đinh Văn Lực", population.RelHead, population.Male, pagetest.Day(1962, 3, 15))
		m.Number = number
		if i == 0 {
			w.AddFamily()
		}
		w.OpenHousehold(uint32(20+i), m)
	}
	b := w.Login("nam")
	if page := b.Get(doubles).MustContain("Chưa thấy ai", "Xem riêng 1 cặp chưa chắc"); strings.Contains(page.Body, "Đinh Văn Lực") {
		t.Error("the list of found pairs shows a less sure pair")
	}
	if strings.Contains(b.Get("/").Body, "ghi hai lần") {
		t.Error("the home page counts a less sure pair")
	}
	page := b.Get(doubles+"?muc=chua-chac").MustContain("Đinh Văn Lực", "Chưa chắc là một người", "số định danh khác nhau")
	answerDuplicate(b, page, "hai").Is(http.StatusOK).MustContain("Không còn cặp chưa chắc nào", "Rút lại")
}
