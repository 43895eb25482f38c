package bookpages_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

// A search with a unique match redirects to it. With several matches, the first gets the focus.
func TestSearchRedirectsToUniqueMatch(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddVillage()
	b := w.Login("nam")
	find := func(q string) pagetest.Response { return b.Get("/tim?q=" + url.QueryEscape(q)).Is(http.StatusOK) }
	for q, want := range map[string]string{
		"Trần Thị Bình": "/nguoi/" + ids["Trần Thị Bình"].String(), "tran thi binh": "/nguoi/" + ids["Trần Thị Bình"].String(), "binh tran": "/nguoi/" + ids["Trần Thị Bình"].String(),
		"1984": "/nguoi/" + ids["Trần Thị Bình"].String(),
		"12":   "/ho/" + ids["hộ 12"].String(), "1-12": "/ho/" + ids["hộ 12"].String(), "hộ 1-12": "/ho/" + ids["hộ 12"].String(),
	} {
		if page := find(q); page.Path != want {
			t.Errorf("%q leads to %s, not to %s", q, page.Path, want)
		}
	}
	page := find("le van").MustContain("Lê Văn Phúc", "Lê Văn Tám", `value="le van"`)
	if n := strings.Count(page.Body, "autofocus"); n != 1 {
		t.Errorf("%d links have the caret", n)
	}
	find("khongco").MustContain("Không có ai khớp")
	part := b.Get("/tim?q=binh&phan=1").Is(http.StatusOK).MustContain("Trần Thị Bình")
	if strings.Contains(part.Body, "<html") || strings.Contains(part.Body, "autofocus") {
		t.Error("the part is a whole page, or takes the caret")
	}
	// For a form the person found is kept: the mother is the mother.
	b.Get("/tim?viec=sinh&q=do+thi+hoa").Is(http.StatusOK).MustContain(`name="nguoi" value="` + ids["Đỗ Thị Hoa"].String())
	if page := b.Get("/tim?viec=sinh&q=tran+thi+binh"); !strings.Contains(page.Body, `value="`+ids["Trần Thị Bình"].String()+`" selected`) {
		t.Error("the woman found is not the mother on the form")
	}
}

func TestCollaboratorSeesOwnAreasOnly(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	var area population.ID
	w.View(func(v *register.View) { area = v.AreaByNumber(1) })
	w.MustRecord(1, population.UserCreated{Login: "ctv", Name: "Lê Thị Cộng", Role: population.RoleCollaborator, Areas: []population.ID{area}})
	w.MustRecord(1, population.UserCreated{Login: "ctv2", Name: "Lê Thị Tác", Role: population.RoleCollaborator})
	mine, other := w.Login("ctv"), w.Login("ctv2")
	mine.Get("/ho/" + ids[0].String()).Is(http.StatusOK)
	mine.Get("/nguoi/" + ids[1].String()).Is(http.StatusOK)
	mine.Get("/tim?q=binh").MustContain("Trần Thị Bình")
	other.Get("/ho/" + ids[0].String()).Is(http.StatusForbidden)
	other.Get("/nguoi/" + ids[1].String()).Is(http.StatusForbidden)
	if page := other.Get("/tim?q=binh"); strings.Contains(page.Body, "Trần Thị Bình") {
		t.Error("a collaborator finds persons of other areas")
	}
	for _, path := range []string{"/thang", "/bien-dong", "/ghi", "/nguoi-dung"} {
		mine.Get(path).Is(http.StatusForbidden)
	}
}

// Part III includes entries that name only a person (a death, a divorce) while the person
// belonged to the household.
func TestHouseholdHistoryIncludesMembers(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.MustRecord(2, population.Divorce{A: ids[1], B: ids[2], Date: pagetest.Day(2027, 3, 1)})
	w.MustRecord(2, population.Death{Person: ids[2], Date: pagetest.Day(2027, 3, 2)})
	w.MustRecord(2, population.Departure{Household: ids[0], Persons: []population.ID{ids[3]}, Date: pagetest.Day(2027, 3, 3)})
	page := w.Login("nam").Get("/ho/" + ids[0].String()).Is(http.StatusOK).Text()
	_, three, ok := strings.Cut(page, "III.")
	if !ok {
		t.Fatal("no mục III")
	}
	at := -1
	for _, part := range []string{"Chuyển đi", "Chết", "Ly hôn", "Lập hộ"} {
		i := strings.Index(three, part)
		if i <= at {
			t.Fatalf("mục III: %q is missing or out of order in %q", part, three)
		}
		at = i
	}
}
