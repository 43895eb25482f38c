package sharesite

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/agencylist"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/sharesite/portal"
	"tramxa/replication/province/opendata"
)

// App describes a page that can be installed on a phone as a web app.
type App struct {
	Path, List string // List is "" for the indicators
	Title      i18n.Text
}

// Apps returns the installable web apps: one for the indicators, then one for each list made for agencies.
func Apps() []App {
	all := []App{{Path: Path + "so-lieu/", Title: i18n.Text{Vi: "Số liệu dân số", En: "Population figures"}}}
	for _, l := range agencylist.Lists() {
		all = append(all, App{Path + "danh-sach/" + l.Name + "/", l.Name, i18n.Text{Vi: l.Vi, En: l.En}})
	}
	return all
}

// shortNames maps a list to the locale key of its name below a phone's icon, and audiences to that of its usual readers.
var (
	shortNames = map[string]string{"": "agency.short_figures", "first-grade": "agency.short_school", "elderly": "agency.short_elderly"}
	audiences  = map[string]string{"": "agency.for_leaders", "first-grade": "agency.for_schools", "elderly": "agency.for_care"}
)

// Audience returns the locale key that names the usual readers of a, or "".
func (a App) Audience() string { return audiences[a.List] }

// page is the template data of all pages; each uses some of the fields.
type page struct {
	Lang, Title string
	Name        string     // of the province
	Query       url.Values // the parameters that the link to the other language keeps
	Manifest    string     // URL; "" unless the page can be installed
	Offline     string     // keepPage, dropPage or ""
	HasAgencies bool       // false at the nation

	App        App
	Periods    []localui.OptionView
	Apps       []App
	Operations []operation
	Editions   []opendata.Edition
	Portal     *portal.Page
}

// Asset returns the URL of a file in the directory app.
func (page) Asset(name string) string { return assetsPath() + name }

// InLanguage returns the relative URL of the same page in another language.
func (p page) InLanguage(lang string) string {
	query := url.Values{}
	maps.Copy(query, p.Query)
	query.Set("lang", lang)
	return "?" + query.Encode()
}

func (s *site) addPages() {
	s.handle(Path+"{$}", s.index)
	for _, a := range Apps() {
		manifest := a.Path + "manifest.webmanifest"
		s.handle(a.Path+"{$}", func(w http.ResponseWriter, _ *http.Request, words localui.Localizer) error {
			return s.show(w, "agency-app", page{Lang: words.Lang, Title: a.Title.In(words.Lang), Manifest: manifest, Offline: keepPage,
				App: a, Periods: Periods(words, s.office.Today())})
		})
		s.handle(manifest, func(w http.ResponseWriter, _ *http.Request, _ localui.Localizer) error {
			return writeManifest(w, a.Path, a.Title.Vi, cmp.Or(s.pages.Locales["vi"][shortNames[a.List]], a.Title.Vi))
		})
		s.mux.Handle("GET "+strings.TrimSuffix(a.Path, "/"), http.RedirectHandler(a.Path, http.StatusMovedPermanently))
	}
}

func (s *site) handle(path string, serve func(http.ResponseWriter, *http.Request, localui.Localizer) error) {
	s.mux.HandleFunc("GET "+path, func(w http.ResponseWriter, r *http.Request) {
		lang := localui.Language(w, r)
		words := localui.Localizer{Locale: s.pages.Locales[lang], Lang: lang}
		if err := serve(w, r, words); errors.Is(err, opendata.ErrUnpublished) {
			http.Error(w, words.Text("agency.unpublished"), http.StatusNotFound)
		} else if err != nil {
			status, text, _ := s.errorResponse(err, lang)
			http.Error(w, text, status)
		}
	})
}

func (s *site) show(w http.ResponseWriter, name string, p page) error {
	return s.write(w, http.StatusOK, name, p)
}

func (s *site) write(w http.ResponseWriter, status int, name string, p page) error {
	p.Name, p.HasAgencies = cmp.Or(p.Name, s.portal.Name()), s.api != nil
	return s.pages.WritePart(w, status, name, "agency", p.Lang, p)
}

// Periods returns options for the recently ended months, quarters and years, starting with last month.
func Periods(words localui.Localizer, today population.Date) (list []localui.OptionView) {
	now := population.PeriodOf(today)
	for p := now - 1; p >= now-15; p-- {
		list = append(list, localui.OptionView{Value: p.String(), Label: words.Text("agency.month", "n", p.Month(), "year", p.Year())})
	}
	for back := range 5 {
		m := report.QuarterOf(now).Step(-1 - back)
		list = append(list, localui.OptionView{Value: m.String(), Label: words.Text("agency.quarter", "n", m.To.Month()/3, "year", m.To.Year())})
	}
	for year := now.Year() - 1; year >= now.Year()-5; year-- {
		list = append(list, localui.OptionView{Value: strconv.Itoa(year), Label: words.Text("agency.year", "year", year)})
	}
	return list
}

func (s *site) index(w http.ResponseWriter, _ *http.Request, words localui.Localizer) error {
	editions, err := opendata.Editions(s.store)
	if err != nil {
		return err
	}
	return s.show(w, "agency-first", page{Lang: words.Lang, Title: words.Text("agency.title"), Offline: keepPage, Apps: Apps(), Operations: s.operations, Editions: editions})
}
