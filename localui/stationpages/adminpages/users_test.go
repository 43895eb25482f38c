package adminpages_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

func TestCreateChangeAndDisableUser(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	head := w.Login("huong")
	f := head.Get("/nguoi-dung").Is(http.StatusOK).HiddenFields()
	add := url.Values{"key": {f.Get("key")}, "name": {"Võ Thị Mới"}, "login": {"moi"}, "role": {"2"}, "password": {"ngan"}}
	head.Post("/nguoi-dung", add).Is(http.StatusUnprocessableEntity).MustContain("ít nhất 8", "Võ Thị Mới")
	add.Set("password", pagetest.Password)
	head.Post("/nguoi-dung", add).Is(http.StatusOK).MustContain("Đã lưu", "Võ Thị Mới")
	officer := w.Login("moi")
	officer.Get("/ghi").Is(http.StatusOK)
	var number string
	w.View(func(v *register.View) { number = userNumber(v.UserByLogin("moi")) })
	f = head.Get("/nguoi-dung").HiddenFields()
	head.Post("/nguoi-dung/"+number, url.Values{"key": {f.Get("key")}, "name": {"Võ Thị Mới"}, "role": {"2"}, "disabled": {"1"}}).Is(http.StatusOK).MustContain("đã khóa")
	if page := officer.Get("/ghi"); !strings.HasPrefix(page.Path, "/dang-nhap") {
		t.Fatalf("a disabled user is at %s", page.Path)
	}
	officer.Post("/dang-nhap", url.Values{"_login": {"moi"}, "_password": {pagetest.Password}}).Is(http.StatusUnauthorized) // though the password is right
	if page := officer.Get("/ghi"); !strings.HasPrefix(page.Path, "/dang-nhap") {
		t.Fatalf("a disabled user logged in again, to %s", page.Path)
	}
	head.Post("/nguoi-dung/"+number+"/mat-khau", url.Values{"password": {"mot mat khau moi"}}).Is(http.StatusOK).MustContain("Đã lưu")
	f = head.Get("/nguoi-dung").HiddenFields()
	head.Post("/nguoi-dung/1", url.Values{"key": {f.Get("key")}, "name": {"Nguyễn Thị Hương"}, "role": {"2"}}).Is(http.StatusUnprocessableEntity).MustContain("ít nhất một trưởng trạm")
}

func TestUsersOfALargeCommuneOfferAllAreasOnRequest(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	const areas = 20
	for n := range uint32(areas - 1) {
		w.MustRecord(2, population.AreaDefined{Number: 2 + n, Unit: 23764, Hamlet: "Thôn 2", Date: pagetest.Day(2027, 1, 1)})
	}
	w.MustRecord(1, population.UserCreated{Login: "blin", Name: "Siu Blin", Role: population.RoleCollaborator, Areas: []population.ID{w.AreaID(3)}})
	head := w.Login("huong")
	for path, want := range map[string]int{"/nguoi-dung": areas + 1, "/nguoi-dung?mo=5": 2 * areas} { // the form for a new user has them all
		page := head.Get(path).Is(http.StatusOK).MustContain(`value="`+w.AreaID(3).String()+`" checked`, "/nguoi-dung?mo=2#u2")
		if got := strings.Count(page.Body, `name="areas"`); got != want {
			t.Errorf("%s: got %d areas to tick, want %d", path, got, want)
		}
		if got, want := strings.Contains(page.Body, `id="u5" open`), strings.HasSuffix(path, "mo=5"); got != want {
			t.Errorf("%s: got an unfolded form: %t, want %t", path, got, want)
		}
	}
}

func TestManyUsersHaveTheirFormsOnRequest(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	var users []population.Entry
	for n := range uint32(30) {
		users = append(users, population.UserCreated{Number: 5 + n, Login: fmt.Sprint("ctv", n), Name: "Siu Blin", Role: population.RoleCollaborator})
	}
	w.WriteUnchecked(0, users...)
	head := w.Login("huong")
	for path, want := range map[string]int{"/nguoi-dung": 0, "/nguoi-dung?mo=7": 1} {
		page := head.Get(path).Is(http.StatusOK).MustContain("ctv29", "/nguoi-dung?mo=34#u34")
		if got := strings.Count(page.Body, `name="disabled"`); got != want {
			t.Errorf("%s: got %d users' forms, want %d", path, got, want)
		}
	}
	head.Get("/nguoi-dung?mo=7").MustContain(`id="u7" open`, `action="/nguoi-dung/7"`, `action="/nguoi-dung/7/mat-khau"`)
}

func userNumber(n uint32) string { return string(rune('0' + n)) }
