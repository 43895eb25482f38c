// Package dashboard is the pages that show what the figures mean: dashboard, one indicator as chart,
// table and map, forecast and yearbook. Hub and station serve the same pages, one of a province
// and its communes, the other of a commune and its hamlets.
//
// A page is a list of panels. The same panels make its PDF and its workbook, so the three
// cannot differ. The package counts nothing itself and refuses to know a person.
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
	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

// Where the pages are.
const (
	DashboardAt = "/thong-ke"
	chartAt     = "/thong-ke/bieu-do"
	tableAt     = "/thong-ke/bang"
	MapAt       = "/ban-do"
	ForecastAt  = "/du-bao"
	YearbookAt  = "/nien-giam"
)

// Land is what the pages show.
type Land struct {
	*indicator.Region
	Shapes []geo.Shape          // of communes
	Points map[string]orb.Point // of hamlets
	// PartsIn, if set, returns the parts that existed in some months, under their names of
	// that time, and the code of the part that was asked for by any of its names.
	PartsIn func(m report.Months, asked string) (parts []indicator.Place, code string)
	// Cover says how complete some months are, of a part or of the whole ("").
	Cover func(m report.Months, code string) (report.Cover, error)
}

// Options say where the pages get their figures.
type Options struct {
	Site    *localui.Site
	Hamlets bool // the parts are hamlets, which have no dated borders
	// Read calls show with the land in the borders of a day; the zero day is today.
	Read func(ctx context.Context, borders population.Date, show func(Land) error) error
	// PlacesAt is the page on which outlines or points are changed, by those who may.
	PlacesAt string
	MayPlace func(*localui.Visit) bool
	// Outsider reports whether a visitor is of another office, and sees nothing about health; nil: nobody is.
	Outsider func(*localui.Visit) bool
}

// Pages returns the handlers by their patterns. The caller puts them behind the login.
func Pages(o Options) map[string]localui.Handler {
	return map[string]localui.Handler{
		"GET " + DashboardAt: o.serve((*view).dashboard),
		"GET " + chartAt:     o.serve((*view).chartPage),
		"GET " + tableAt:     o.serve((*view).tablePage),
		"GET " + MapAt:       o.serve((*view).mapPage),
		"GET " + ForecastAt:  o.serve((*view).forecastPage),
		"GET " + YearbookAt:  o.serve((*view).yearbook),
	}
}

// body is a page with what surrounds its panels.
type body struct {
	*document
	Filter      filter
	Pages, Tabs []link
	Files       []link
	Places      link
	Wrong       []string
	Pairs       bool // two drawings in a row, not three
}

func (o Options) serve(build func(*view) *document) localui.Handler {
	return func(w http.ResponseWriter, r *http.Request, visit *localui.Visit) error {
		v := &view{Words: visit.Words, path: r.URL.Path, query: r.URL.Query(), hamlets: o.Hamlets}
		v.outsider = o.Outsider != nil && o.Outsider(visit)
		v.readBorders()
		var d *document
		err := o.Read(r.Context(), v.borders, func(land Land) (err error) {
			d, err = v.make(land, build)
			return err
		})
		if err != nil {
			return err
		}
		if format := v.query.Get("tep"); format != "" && v.wrong == nil {
			return v.send(w, d, format)
		}
		status := http.StatusOK
		if v.wrong != nil {
			status = http.StatusUnprocessableEntity
		}
		b := v.frame(d)
		if v.path == MapAt && o.MayPlace(visit) {
			b.Places = link{Label: v.either("atlas.outlines", "atlas.points"), Href: o.PlacesAt}
		}
		page := o.Site.Page(visit, d.Title, b)
		page.MarkMenu(DashboardAt)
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
		kind = tablewriter.Type(format)
	}
	name := fmt.Sprintf("%s_%s_%s.%s", path.Base(v.path), strings.ReplaceAll(population.Key2(v.place.Name), " ", "-"), v.months, format)
	w.Header().Set("Content-Type", kind)
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	_, _ = file.WriteTo(w) // the reader has gone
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

// Yearbook writes the Vietnamese yearbook of a part of a province, or of all of it (""), as "pdf"
// or "xlsx". The year "" is the last one that is over. A year or code without figures is localui.ErrBadInput.
func Yearbook(w io.Writer, land Land, code, year, format string) error {
	r, err := localui.TheRenderer()
	if err != nil {
		return err
	}
	v := &view{Words: localui.Words{Locale: r.Locales["vi"], Lang: "vi"}, path: YearbookAt, query: url.Values{"noi": {code}, "ky": {year}}}
	d, err := v.make(land, (*view).yearbook)
	if err != nil {
		return err
	}
	if v.wrong != nil || d.Panels == nil {
		return localui.ErrBadInput
	}
	return d.write(w, format)
}
