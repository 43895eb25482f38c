package hubpages

import (
	"net/http"
	"path"
	"slices"
	"strings"

	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/localui/qualitypages"
	"tramxa/localui/querypages"
)

// figurePages lists the paths whose pages, and those below them, count the facts of all registers.
var figurePages = []string{"/", "/tong-hop", dashboard.Path, dashboard.MapPath, dashboard.ForecastPath, dashboard.YearbookPath, dashboard.CoveragePath,
	querypages.Path, qualitypages.Path, contactsPath, openDataPath, dhis2Path}

// unlessRebuilding shows a notice in place of a page with figures while the node rebuilds them, which takes
// minutes in a large province. Downloads wait instead, so that no program saves the notice as its file.
func (h *hubPages) unlessRebuilding(page localui.Handler) localui.Handler {
	return func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		urlPath := r.URL.Path
		download := path.Ext(urlPath) != "" || path.Base(urlPath) == "tep" || r.URL.Query().Get("tep") != "" || urlPath == localui.DHIS2MappingPath
		hasFigures := slices.ContainsFunc(figurePages, func(p string) bool { return urlPath == p || strings.HasPrefix(urlPath, p+"/") })
		showsFigures := r.Method == http.MethodGet && hasFigures && !download
		if h.o.Rebuilding != nil && showsFigures {
			if percent, ok := h.o.Rebuilding(); ok {
				w.Header().Set("Refresh", "5")
				return h.Show(w, v, http.StatusOK, "rebuilding", v.Text("rebuilding.title"), percent)
			}
		}
		return page(w, r, v)
	}
}
