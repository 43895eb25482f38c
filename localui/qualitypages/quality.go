package qualitypages

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/sample"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/shortfall"
	"tramxa/localui"
	"tramxa/localui/qualityview"
	"tramxa/replication/province/quality"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

type qualityBody struct {
	*quality.Overview
	May            bool
	Placed         string // the message after an order
	Covers, Caveat string
	Joined         string
	Rates, Shares  []qualityview.Figure
	Lines          []qualityLine
	Lists          []qualityview.Lists
	Areas          qualityview.Shortfall
	OldPrograms    int
}

// qualityLine is a table row about one commune.
type qualityLine struct {
	Title            string
	State            localui.CheckResult
	Progress, Caveat string
	Figures          []qualityview.Figure
}

// readQuality returns the overview of the round that the request names.
func (h *Pages) readQuality(r *http.Request) (*quality.Overview, error) {
	o, err := quality.Read(r.Context(), h.Hub, r.URL.Query().Get("dot"))
	if errors.As(err, new(*i18n.Error)) {
		err = localui.ErrNotFound
	}
	return o, err
}

// qualityPage shows each commune's error rates, missing values, late events and completeness.
func (h *Pages) qualityPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	o, err := h.readQuality(r)
	if err != nil {
		return err
	}
	b := qualityBody{Overview: o, May: h.May(v, staff.Manage), Covers: totalCovers(v.Localizer, o), Joined: joinedText(v.Localizer, o),
		Rates: qualityview.Rates(v.Localizer, o.Total.Sample), Shares: qualityview.Shares(v.Localizer, o.Total.Completeness)}
	if o.Total.Sample != nil {
		b.Caveat = qualityview.Caveat(v.Localizer, o.Total.Sample)
	}
	if r.URL.Query().Has("xong") {
		b.Placed = v.Text("quality.placed", "n", v.Num(o.Total.Ordered))
	}
	communes := slices.DeleteFunc(slices.Clone(o.Communes), func(c quality.Commune) bool { return c.State == quality.NotJoined })
	for _, c := range communes {
		for _, l := range listsOf(c) {
			b.Lists = append(b.Lists, qualityview.NewLists(v.Localizer, listsTitle(v.Localizer, c, l), l.Comparisons))
		}
	}
	smallsort.StableFunc(communes, func(a, b quality.Commune) int { return cmp.Compare(errorRank(b), errorRank(a)) })
	for _, c := range communes {
		l := qualityLine{Title: c.Title(), State: sampleState(v.Localizer, c),
			Figures: append(qualityview.Rates(v.Localizer, c.Sample), qualityview.Shares(v.Localizer, c.Completeness)[:2]...)}
		if c.Sample != nil {
			l.Progress = qualityview.Progress(v.Localizer, c.Sample)
			if !c.Sample.Representative && c.Sample.Rates.Duplicated != nil {
				l.Caveat = v.Text("quality.not_representative")
			}
		}
		if c.State == quality.OldProgram {
			b.OldPrograms++
		}
		b.Lines = append(b.Lines, l)
	}
	ranking := o.Shortfall
	ranking.Areas = ranking.Areas[:min(len(ranking.Areas), maxShortfallLines)]
	b.Areas = qualityview.NewShortfall(v.Localizer, ranking, func(l *qualityview.ShortfallLine, a shortfall.Area) {
		l.Name += ", " + areaCommune(v.Localizer, o, a)
	})
	return h.Site.Show(w, v, http.StatusOK, "quality-board", v.Text("quality.title"), b)
}

// maxShortfallLines limits the areas on the page. The workbook has the rest.
const maxShortfallLines = 100

// areaCommune names an area's commune, and its station if the commune has several.
func areaCommune(w localui.Localizer, o *quality.Overview, a shortfall.Area) string {
	c, whole := o.CommuneOf(a)
	return listsTitle(w, c, quality.BookLists{Station: a.Station, Whole: whole})
}

// listsOf returns c.Lists, or one item without comparisons if the commune has none.
func listsOf(c quality.Commune) []quality.BookLists {
	if len(c.Lists) == 0 {
		return []quality.BookLists{{Whole: true}}
	}
	return c.Lists
}

// listsTitle names the commune, and the station if its register is not the same as the commune.
func listsTitle(w localui.Localizer, c quality.Commune, l quality.BookLists) string {
	if l.Whole {
		return c.Title()
	}
	return w.Text("quality.book_of", "commune", c.Title(), "n", l.Station)
}

// errorRank is a commune's sort key: its error rate if that is representative, and otherwise negative.
func errorRank(c quality.Commune) float64 {
	switch {
	case c.Sample == nil:
		return -2
	case !c.Sample.Representative || c.Sample.Rates.All == nil:
		return -1
	}
	return c.Sample.Rates.All.Value
}

func sampleState(w localui.Localizer, c quality.Commune) localui.CheckResult {
	s := map[quality.State]localui.CheckResult{
		quality.NotJoined:  {Text: "quality.state.not_joined"},
		quality.NotOrdered: {Text: "quality.state.not_ordered"},
		quality.OldProgram: {Class: "bad", Sign: "✕", Text: "quality.state.old_program"},
		quality.Ordered:    {Class: "info", Sign: "●", Text: "quality.state.ordered"},
		quality.Started:    {Class: "info", Sign: "●", Text: "quality.state.started"},
		quality.Finished:   {Class: "good", Sign: "✓", Text: "quality.state.finished"},
	}[c.State]
	s.Text = w.Text(s.Text)
	if c.Overdue && c.State != quality.OldProgram {
		s.Class, s.Sign, s.Text = "warn", "⚠", w.Text("quality.overdue", "what", s.Text, "date", w.Date(c.Round.Due))
	}
	return s
}

// totalCovers says which part of the province the total's error rates describe.
func totalCovers(w localui.Localizer, o *quality.Overview) string {
	if o.Total.Sample == nil {
		return w.Text("quality.covers_none", "n", sample.MinResponse)
	}
	return w.Text("quality.covers", "x", w.Num(len(o.Total.Covers)), "y", w.Num(o.Total.Communes), "n", w.Num(o.Total.Sample.Frame.Persons))
}

func joinedText(w localui.Localizer, o *quality.Overview) string {
	return w.Text("quality.joined", "x", w.Num(o.Total.Joined), "y", w.Num(o.Total.Communes), "from", o.From.Vi(), "to", o.To.Vi())
}

func (h *Pages) qualityFile(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	o, err := h.readQuality(r)
	if err != nil {
		return err
	}
	return localui.ServeWorkbook(w, "chat-luong-so-"+o.Today.String(), QualityTables(v.Localizer, o))
}

type orderBody struct {
	Round, Households, Segments, Due string
	Communes                         []orderChoice
	Error                            string
}

type orderChoice struct {
	Code, Title string
	Checked     bool
}

// orderPage shows the form that orders a sample.
func (h *Pages) orderPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	due := submissions.VietnamDate(h.Hub.Now()).AddDays(quality.DefaultDays)
	return h.orderShow(w, r, v, http.StatusOK, orderBody{Round: quality.NewRound(), Due: due.Vi(),
		Households: strconv.Itoa(sample.DefaultHouseholds), Segments: strconv.Itoa(sample.DefaultSegments)})
}

func (h *Pages) orderShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, b orderBody) error {
	o, err := quality.Read(r.Context(), h.Hub, "")
	if err != nil {
		return err
	}
	for _, c := range o.Communes {
		if c.State != quality.NotJoined {
			b.Communes = append(b.Communes, orderChoice{c.Code, c.Title(), slices.Contains(r.PostForm["xa"], c.Code)})
		}
	}
	return h.Site.Show(w, v, status, "quality-order", v.Text("quality.order"), b)
}

func (h *Pages) orderPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f := r.PostForm
	b := orderBody{Round: f.Get("dot"), Households: f.Get("so-ho"), Segments: f.Get("so-doan"), Due: f.Get("han")}
	q := quality.Request{Round: b.Round, Communes: f["xa"]}
	q.Households, _ = strconv.Atoi(strings.TrimSpace(b.Households)) // Place rejects 0
	q.Segments, _ = strconv.Atoi(strings.TrimSpace(b.Segments))
	var err error
	if q.Due, err = population.ParseViDate(strings.TrimSpace(b.Due)); err != nil {
		b.Error = v.Text("quality.bad_due")
		return h.orderShow(w, r, v, http.StatusUnprocessableEntity, b)
	}
	placed, err := quality.Place(r.Context(), h.Hub, h.Actor(r, v), q)
	if invalid, ok := errors.AsType[*i18n.Error](err); ok {
		b.Error = invalid.In(v.Lang)
		return h.orderShow(w, r, v, http.StatusUnprocessableEntity, b)
	}
	if err != nil {
		return err
	}
	return localui.Redirect(w, r, Path+"?xong&dot="+placed.Round)
}
