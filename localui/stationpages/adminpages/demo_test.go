package adminpages_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/localui"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

// anyPractice makes a site a station's practice commune.
type anyPractice struct{ stationpages.Practice }

func TestOnlyTheDemoShowsItsLogin(t *testing.T) {
	for site, set := range map[string]func(*pagetest.Station, *stationpages.Options){
		"demo":     func(_ *pagetest.Station, o *stationpages.Options) { o.Demo = true },
		"real":     func(*pagetest.Station, *stationpages.Options) {},
		"practice": func(_ *pagetest.Station, o *stationpages.Options) { o.Practice, o.PracticeOf = true, anyPractice{} },
	} {
		w := pagetest.New(t, set).WithUsers()
		w.AddAccount("huong")
		b := w.NewBrowser()
		first := b.Get("/dang-nhap").Is(http.StatusOK)
		refused := b.Post("/dang-nhap", url.Values{"_login": {"huong"}, "_password": {"sai"}}).Is(http.StatusUnauthorized)
		for _, page := range []pagetest.Response{first, refused} {
			if got, want := strings.Contains(page.Body, localui.DemoPassword), site == "demo"; got != want {
				t.Errorf("%s site, status %d: got the demo's password %t, want %t", site, page.Status, got, want)
			}
		}
	}
}

func TestLanguageSurvivesTheLogin(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	w.AddAccount("huong")
	const link = "/nguoi-dung?mo=1&lang=en"

	// A browser that follows another site's link withholds the cookies.
	b := w.NewBrowser()
	b.Client.Jar = nil
	b.Get(link).MustContain(`<html lang="en">`, `name="_password"`)

	for _, lang := range localui.Languages {
		b = w.NewBrowser()
		login := b.Get(link)
		if lang != "en" {
			login = b.Get(strings.Replace(login.Path, "lang=en", "lang="+lang, 1))
		}
		page := b.Submit(login, "_login", "huong", "_password", pagetest.Password).MustContain(`<html lang="` + lang + `">`)
		if want := "/nguoi-dung?mo=1"; page.Path != want {
			t.Errorf("got the page %s, want %s", page.Path, want)
		}
	}
}
