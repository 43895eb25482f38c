package stationpages

import (
	"net/http"
	"slices"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/localui"
)

// verdictPages state the station's condition.
var verdictPages = []string{"/", "/trang-thai", "/ky-thuat", "/ky-thuat/may"}

// WithOutage serves one message in place of the verdictPages of h while outage returns checks. The message
// needs no login and has no details, because the users cannot be read from a drive that is gone.
func WithOutage(h http.Handler, o Options, outage func() check.List) (http.Handler, error) {
	pages, err := localui.SharedRenderer()
	if err != nil {
		return nil, err
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		list := outage()
		if len(list) == 0 || r.Method != http.MethodGet || !slices.Contains(verdictPages, r.URL.Path) {
			h.ServeHTTP(w, r)
			return
		}
		localui.WithRequestChecks(localui.LowerAll(o.Hosts), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			lang, other := localui.Language(w, r), localui.Languages[0]
			if lang == other {
				other = localui.Languages[1]
			}
			words := localui.Localizer{Locale: pages.Locales[lang], Lang: lang}
			p := localui.Page{Lang: lang, OtherLang: other, LangHref: "/?lang=" + other, Title: words.Text("pill.act"), Place: o.Place,
				Body: words.CheckLines(list, time.Now(), nil)}
			w.Header().Set("Refresh", "10")
			if err := pages.Write(w, http.StatusOK, "outage", p); err != nil {
				http.Error(w, list[0].Text.In(lang), http.StatusInternalServerError)
			}
		})).ServeHTTP(w, r)
	}), nil
}
