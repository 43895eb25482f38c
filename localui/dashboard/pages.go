// Package dashboard serves the statistics pages: the dashboard, the scorecard, one indicator as a chart,
// table or map, the forecast and the yearbook. A hub serves them for a province and its communes, and
// a station for a commune and its hamlets. A district and the nation serve them from summaries.
//
// A page is a list of panels. The page's PDF and workbook are built from the same panels, so
// the three cannot differ. The package receives aggregates only and never reads personal data.
package dashboard

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"path"
	"strings"

	"github.com/paulmach/orb"

	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/demography"
	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

// URL paths of the pages.
const (
	Path            = "/thong-ke"
	chartPath       = "/thong-ke/bieu-do"
	tablePath       = "/thong-ke/bang"
	rankingPath     = "/thong-ke/xep-hang"
	measuresPath    = "/thong-ke/chuyen-sau"
	definitionsPath = "/thong-ke/cach-tinh"
	MapPath         = "/ban-do"
	ForecastPath    = "/du-bao"
	YearbookPath    = "/nien-giam"
)

// IndicatorURL returns the URL of the table of an indicator. Its chart does not print the value.
func IndicatorURL(code string) string { return tablePath + "?chi-so=" + code }

// Data holds the statistics and geography that the pages show.
type Data struct {
	*indicator.Region
	Shapes []geo.Shape          // commune outlines
	Points map[string]orb.Point // hamlet locations
	// BorderChanges lists the days on which communes merged or split, in order.
	BorderChanges []population.Date
	// PartsIn, if set, returns the subdivisions that existed during m, under their names at
	// that time. It also resolves asked, any name of a subdivision, to its code.
	PartsIn func(m report.Months, asked string) (parts []indicator.Place, code string)
	// Coverage reports how complete the data for m are in the subdivision code, or in the whole
	// region if code is "".
	Coverage func(m report.Months, code string) (report.Cover, error)
	// Reports, if set, returns the official reports of a period with a TotalsForm by the code of the subdivision,
	// and that of the whole region under "". Their totals replace the counts of the books.
	Reports func(m report.Months) (map[string]*report.Report, error)
	// OwnTotal, if set, returns the total that the office has entered for the whole region in a past period, or nil.
	OwnTotal func(m report.Months) (*report.Report, error)
	// Plan, if set, returns the whole region's targets for a year.
	Plan func(year int) ([]Target, error)
	// PartMissing, if set, returns the communes that have absorbed one without a book in m.
	PartMissing func(m report.Months) (codes []string, err error)
	// Pilots returns the provinces or regions that have books in under half of their communes in m. The nation sets it.
	Pilots func(m report.Months) (codes []string, err error)
	// Concerns, if set, returns what else needs attention in the subdivision code, or in the whole region,
	// on a page about the months m.
	Concerns func(code string, m report.Months) ([]Concern, error)
	Remedies map[string]Remedy // by indicator code
	// Registers returns the books of the subdivision code, or of the whole region. A station is asked only for the latter.
	Registers func(code string) ([]demography.Book, error)
	// Surplus, if set, returns the number of known duplicates in the whole region's population at the end of a month.
	Surplus func(month population.Period) (n int, known bool)
	// PartOfCommune is set at a station that shares its commune with others.
	PartOfCommune bool
	Publisher     string // of the yearbook, unless the user names another
	// ScopeOf, if set, returns the code of the localui.Scope that shows the parts of a subdivision, or "".
	ScopeOf func(code string) string
	Level   coverage.Level
	// Wordings selects the texts of WriteYearbook; see localui.Renderer.Reworded.
	Wordings []string
}

// Options configures the pages and their data source.
type Options struct {
	Site    *localui.Site
	Hamlets bool // the subdivisions are hamlets, which have no dated borders
	// Summaries is set if the data come from summaries instead of registers. The page of measures, which
	// needs registers, is then left out.
	Summaries bool
	// Read calls show with the data grouped by the borders in force on the given day. The zero
	// day means today.
	Read func(ctx context.Context, visit *localui.Visit, borders population.Date, show func(Data) error) error
	// PlacesPath is the path of the page that edits outlines or points. It is linked if
	// CanEditPlaces returns true.
	PlacesPath    string
	CanEditPlaces func(*localui.Visit) bool
	// Rollout, if set, returns how far the province's communes are.
	Rollout func(*localui.Visit) (Rollout, error)
	// IsExternal reports whether the user belongs to another agency and must not see health
	// indicators. If it is nil, no user is external. Such a user gets counts as the public does.
	IsExternal func(*localui.Visit) bool
}

// Pages returns the handlers by route pattern. The caller must require a login for them.
func Pages(o Options) map[string]localui.Handler {
	pages := map[string]localui.Handler{
		"GET " + Path:            o.serve((*view).dashboard),
		"GET " + chartPath:       o.serve((*view).chartPage),
		"GET " + tablePath:       o.serve((*view).tablePage),
		"GET " + MapPath:         o.serve((*view).mapPage),
		"GET " + ForecastPath:    o.serve((*view).forecastPage),
		"GET " + YearbookPath:    o.serve((*view).yearbook),
		"GET " + rankingPath:     o.serve((*view).scorecardPage),
		"GET " + definitionsPath: o.serve((*view).definitionsPage),
	}
	if !o.Summaries {
		pages["GET "+measuresPath] = o.serve((*view).measuresPage)
	}
	return pages
}

type body struct {
	*document
	Filter      filter
	Pages, Tabs []link
	PDF, XLSX   string // "" if there is nothing to print
	Places      link
	Coverage    link
	Definitions link
	Inside      link // to the parts of the selected place
	Rollout     *rolloutView
	Wrong       []string
	HasData     bool // the page shows figures of a place and period
	Overview    bool // the page is the dashboard
	Steps       bool // concerns spell out their next step
	Map         bool // the first panel is a map that fills the screen
	Pairs       bool // two charts per row instead of three
}

func (o Options) serve(build func(*view) *document) localui.Handler {
	return func(w http.ResponseWriter, r *http.Request, visit *localui.Visit) error {
		v := &view{Localizer: visit.Localizer, path: r.URL.Path, query: r.URL.Query(), hamlets: o.Hamlets, summaries: o.Summaries, scope: visit.Scope.Code}
		v.external = o.IsExternal != nil && o.IsExternal(visit)
		if v.external && v.path == measuresPath {
			return localui.ErrForbidden
		}
		if v.query.Has(formerScopeParam) && v.param(formerScopeParam) != v.scope {
			v.query.Del("noi") // a part of the former scope
		}
		v.readBorders()
		var d *document
		err := o.Read(r.Context(), visit, v.borders, func(land Data) (err error) {
			d, err = v.build(land, build)
			return err
		})
		if err != nil {
			return err
		}
		if format := v.query.Get("tep"); format != "" && v.problems == nil {
			return v.send(w, d, format)
		}
		status := http.StatusOK
		if v.problems != nil {
			status = http.StatusUnprocessableEntity
		}
		b := v.frame(d, visit.Scope)
		b.Coverage, b.Inside = v.coverageLink(), v.insideLink()
		b.Map = len(d.Panels) > 0 && d.Panels[0].Wide != nil
		if v.path == MapPath && o.CanEditPlaces(visit) {
			b.Places = link{Label: v.either("atlas.outlines", "atlas.points"), Href: o.PlacesPath}
		}
		if b.Rollout, err = o.rollout(v, visit, d); err != nil {
			return err
		}
		v.offerPeriods(visit)
		page := o.Site.Page(visit, d.Title, b)
		page.Scope.Groups = nil // the filter has them
		page.MarkMenu(Path)
		return o.Site.Write(w, status, "atlas", page)
	}
}

func (v *view) send(w http.ResponseWriter, d *document, format string) error {
	var file bytes.Buffer
	if err := d.write(&file, format); err != nil {
		return err
	}
	kind := "application/pdf"
	if format != "pdf" {
		kind = tablewriter.ContentType(format)
	}
	name := fmt.Sprintf("%s_%s_%s", path.Base(v.path), strings.ReplaceAll(population.PlainNameKey(v.fileName), " ", "-"), v.months)
	if d.Internal != "" {
		name += "_noi-bo"
	}
	w.Header().Set("Content-Type", kind)
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name + "." + format}))
	_, _ = file.WriteTo(w) // fails only if the client has disconnected
	return nil
}

func (d *document) write(w io.Writer, format string) error {
	switch format {
	case "pdf":
		return d.writePDF(w)
	case "xlsx":
		return d.writeXLSX(w)
	}
	return localui.ErrNotFound
}

// An Edition selects a yearbook.
type Edition struct {
	Code   string // of a commune or hamlet; "" for the whole region
	Year   string // "" for the last complete one
	Format string // "pdf" or "xlsx"
	Exact  bool   // for use inside the office: no count is hidden or rounded
}

// WriteYearbook writes a statistical yearbook in Vietnamese. The error is localui.ErrBadInput if the
// year or code has no data.
func WriteYearbook(w io.Writer, land Data, e Edition) error {
	r, err := localui.SharedRenderer()
	if err != nil {
		return err
	}
	if land.Wordings != nil {
		r = r.Reworded(land.Wordings...)
	}
	v := &view{Localizer: localui.Localizer{Locale: r.Locales["vi"], Lang: "vi"}, path: YearbookPath, query: url.Values{"noi": {e.Code}, "ky": {e.Year}}}
	if e.Exact {
		v.query.Set(exactParam, "1")
	}
	d, err := v.build(land, (*view).yearbook)
	if err != nil {
		return err
	}
	if v.problems != nil || d.Panels == nil {
		return localui.ErrBadInput
	}
	return d.write(w, e.Format)
}
