package hubpages

import (
	"net/http"
	"path"
	"slices"
	"strings"

	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/localui/querypages"
)

// figurePages lists the paths whose pages, and those below them, count the facts of all registers.
var figurePages = []string{"/", "/tong-hop", dashboard.Path, dashboard.MapPath, dashboard.ForecastPath, dashboard.YearbookPath, dashboard.CoveragePath,
	querypages.Path, qualityPath, contactsPath, openDataPath, dhis2Path}

// unlessRebuilding shows a notice in place of a page with figures while the node rebuilds them, which takes
// minutes in a large province. Downloads wait instead, so that no program saves the notice as its file.
func (h *hubPages) unlessRebuilding(page localui.Handler) localui.Handler {
	return func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		at := r.URL.Path
		download := path.Ext(at) != "" || path.Base(at) == "tep" || r.URL.Query().Get("tep") != "" || at == localui.DHIS2MappingPath
		counts := slices.ContainsFunc(figurePages, func(p string) bool { return at == p || strings.HasPrefix(at, p+"/") })
		if h.o.Rebuilding != nil && r.Method == http.MethodGet && counts && !download {
			if percent, ok := h.o.Rebuilding(); ok {
				w.Header().Set("Refresh", "5")
				return h.Show(w, v, http.StatusOK, "rebuilding", v.Text("rebuilding.title"), percent)
			}
		}
		return page(w, r, v)
	}
}
