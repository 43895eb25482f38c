package sharesite

import (
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/agencylist"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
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

// page is the template data of all pages; each uses some of the fields.
type page struct {
	Lang, Title string
	App         App
	Periods     []localui.OptionView
	Apps        []App
	Operations  []operation
	Editions    []opendata.Edition
}

func (s *site) addPages() {
	s.handle(Path+"{$}", s.index)
	s.addOpenData()
	for _, a := range Apps() {
		s.handle(a.Path+"{$}", func(w http.ResponseWriter, _ *http.Request, words localui.Localizer) error {
			return s.show(w, "agency-app", page{Lang: words.Lang, Title: a.Title.In(words.Lang), App: a, Periods: Periods(words, s.office.Today())})
		})
		s.handle(a.Path+"manifest.webmanifest", a.manifest)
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
	return s.pages.WritePart(w, http.StatusOK, name, "agency", p.Lang, p)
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

func (a App) manifest(w http.ResponseWriter, _ *http.Request, _ localui.Localizer) error {
	var icons []map[string]string
	for _, size := range []string{"192", "512"} {
		icons = append(icons, map[string]string{"src": Path + "icon-" + size + ".png", "sizes": size + "x" + size, "type": "image/png", "purpose": "any maskable"})
	}
	w.Header().Set("Content-Type", "application/manifest+json")
	return json.NewEncoder(w).Encode(map[string]any{"id": a.Path, "start_url": a.Path, "scope": a.Path, "name": a.Title.Vi, "lang": "vi",
		"display": "standalone", "background_color": "#f5f4ef", "theme_color": "#0b5f53", "icons": icons})
}

func (s *site) index(w http.ResponseWriter, _ *http.Request, words localui.Localizer) error {
	editions, err := opendata.Editions(s.store)
	if err != nil {
		return err
	}
	return s.show(w, "agency-first", page{Lang: words.Lang, Title: words.Text("agency.title"), Apps: Apps(), Operations: s.operations, Editions: editions})
}
