package paperpages

import (
	"cmp"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/reports"
	"tramxa/replication/province/paperentry"
	"tramxa/replication/province/submissions"
)

type previewBody struct {
	ID, Period    string
	Form          url.Values // the posted answers
	Preview, Done bool
	Error         string
	Counts        []stateCount
	Rechecks      []paperentry.Recheck
	Doubts        []DoubtView

	Fallback   []localui.OptionView // the choices of a period for all files that name none; nil if there are none
	Dashes     int                  // reports with a dash that may mean zero
	ZeroDashes paperentry.YesNo
	Stale      int // reports that are asked about an old period
	Grids      []gridView

	Figures           []string // the headings of their columns
	Lines             []previewLine
	HasOpen           bool
	Communes, Periods []string // the choices that all lines share
}

// Width returns the number of the table's columns.
func (b previewBody) Width() int { return len(b.Figures) + 4 }

type stateCount struct {
	Label, Class string
	N            int
}

type previewLine struct {
	paperentry.Result
	Label, Class, PeriodName  string
	Answer                    paperentry.Answer
	TypedCommune, TypedPeriod string
	Cells                     []figureCell
}

type figureCell struct{ Value, Previous string }

var stateTags = map[paperentry.State]struct{ key, class string }{
	paperentry.Refused:     {"onpaper.state.refused", "bad"},
	paperentry.Unclear:     {"onpaper.state.unclear", "warn"},
	paperentry.Unconfirmed: {"onpaper.state.unconfirmed", "warn"},
	paperentry.Ready:       {"onpaper.state.ready", "good"},
	paperentry.Saved:       {"onpaper.state.saved", "good"},
	paperentry.Unchanged:   {"onpaper.state.unchanged", "off"},
	paperentry.Skipped:     {"onpaper.state.skipped", "off"},
}

var figureColumns = []struct{ name, key string }{
	{"births", "onpaper.births"},
	{"births_male", "onpaper.boys"},
	{"births_female", "onpaper.girls"},
	{"deaths", "onpaper.deaths"},
	{"end", "onpaper.population"},
}

// answerOf returns the posted answer about one report. A period may be the label of one of periods.
func answerOf(form url.Values, id string, periods []localui.OptionView) paperentry.Answer {
	a := paperentry.Answer{Commune: strings.TrimSpace(form.Get("xa." + id)), Confirm: form.Get("dung." + id), Skip: form.Has("bo." + id)}
	if m := labelCode.FindStringSubmatch(a.Commune); m != nil {
		a.Commune = m[1]
	}
	if form.Has("rieng." + id) {
		a.Running = paperentry.No
	}
	period := strings.TrimSpace(form.Get("ky." + id))
	if i := slices.IndexFunc(periods, func(o localui.OptionView) bool { return strings.EqualFold(o.Label, period) }); i >= 0 {
		period = periods[i].Value
	} else if month := reports.ParseMonth(period); month != 0 {
		period = month.String()
	}
	if m, err := report.ParseMonths(period); err == nil {
		a.Months = m
	}
	a.BadPeriod = period != "" && a.Months.To == 0
	return a
}

// labelCode matches the code in a result of communeLabels.
var labelCode = regexp.MustCompile(` \((\d\d|\d{5}(/.*)?)\)$`)

// communeLabels returns the communes of all the results' periods. The name comes first, so that typing it finds the commune.
func communeLabels(w localui.Localizer, results []paperentry.Result) []string {
	keys := make(map[string]string)
	seen := make(map[report.Months]bool)
	for _, r := range results {
		if r.Choices == nil || seen[r.Months] {
			continue
		}
		seen[r.Months] = true
		for _, c := range r.Choices {
			label := c.Name
			if !c.Merged.IsZero() {
				label += ", " + w.Text("onpaper.former")
			}
			label += " (" + c.Code + ")"
			keys[label] = localui.SortKey(label)
		}
	}
	return slices.SortedFunc(maps.Keys(keys), func(a, b string) int { return cmp.Compare(keys[a], keys[b]) })
}

// importFiles applies the answers in form to an upload, and shows the state of each report.
func (p *Pages) importFiles(w http.ResponseWriter, r *http.Request, v *localui.Visit, u localui.UploadForm, form url.Values, preview bool) error {
	periods := p.periods(v.Localizer, report.Months{})
	grids := newPointer(v.Localizer, form)
	in := paperentry.Upload{Received: form.Get("ngay-nhan"), Ask: true, Backlog: form.Has("nhap-bu"), Point: grids.point}
	for _, f := range u.Files {
		in.Files = append(in.Files, paperentry.File{Name: f.Name, Data: f.Data})
	}
	in.Months, _ = report.ParseMonths(form.Get("ky-chung")) // zero is no answer
	in.Collecting, _ = report.ParseMonths(form.Get("ky"))
	in.ZeroDashes = paperentry.YesNo(form.Get("gach"))
	in.Answer = func(id string) paperentry.Answer { return answerOf(form, id, periods) }
	in.Preview = preview
	if !preview && grids.posted() {
		// The user must see the figures of the columns that she has pointed at before they are saved.
		in.Preview = true
		_, err := paperentry.Import(r.Context(), p.Office, p.Actor(r, v), in)
		in.Preview = err != nil || grids.changed() // the next call reports the error
	}

	b := previewBody{ID: u.Digest, Form: form, ZeroDashes: in.ZeroDashes, Period: form.Get("ky")}
	if form.Has("lan-tai") && form.Get("lan-tai") != u.Digest {
		b.Error = v.Text("onpaper.other_files")
	}

	status := http.StatusOK
	results, err := paperentry.Import(r.Context(), p.Office, p.Actor(r, v), in)
	message, err := refusal(v.Localizer, err)
	if message != "" { // show the preview again, to keep the answers
		b.Error = message
		status = http.StatusUnprocessableEntity
		in.Received = ""
		in.Preview = true
		results, err = paperentry.Import(r.Context(), p.Office, p.Actor(r, v), in)
	}
	if err != nil {
		return p.refuse(w, r, v, http.StatusUnprocessableEntity, err)
	}

	b.Preview = in.Preview
	b.Grids = grids.views(results)
	b.Communes = communeLabels(v.Localizer, results)
	for _, o := range periods {
		b.Periods = append(b.Periods, o.Label)
	}
	lacksPeriod := func(r paperentry.Result) bool { return r.State == paperentry.Unclear && r.Period == "" }
	if in.Months.To != 0 || slices.ContainsFunc(results, lacksPeriod) {
		b.Fallback = p.periods(v.Localizer, in.Months)
	}
	b.addLines(v.Localizer, results, in.Answer)
	b.addFigures(v.Localizer)
	b.addDoubts(v.Localizer)
	b.summarize()

	u.Fields = form
	if err := p.uploads.Keep(v, u); err != nil {
		return err
	}
	return p.Site.Show(w, v, status, "paper-preview", v.Text("onpaper.title"), b)
}

// addLines adds a line for each result, starting with those that need the user.
func (b *previewBody) addLines(w localui.Localizer, results []paperentry.Result, answer func(id string) paperentry.Answer) {
	for _, state := range paperentry.States {
		count := stateCount{Label: w.Text(stateTags[state].key), Class: stateTags[state].class}
		for _, r := range results {
			if r.State != state {
				continue
			}
			l := previewLine{Result: r, Label: count.Label, Class: count.Class, Answer: answer(r.ID),
				TypedCommune: b.Form.Get("xa." + r.ID), TypedPeriod: b.Form.Get("ky." + r.ID)}
			if r.Period != "" {
				l.PeriodName = w.PeriodName(r.Months)
			}
			b.Lines = append(b.Lines, l)
			count.N++
		}
		if count.N > 0 {
			b.Counts = append(b.Counts, count)
		}
	}
}

// addFigures adds a column for each main figure that one of the forms has.
func (b *previewBody) addFigures(w localui.Localizer) {
	for _, column := range figureColumns {
		inColumn := func(f paperentry.Figure) bool { return f.Name == column.name }
		if !slices.ContainsFunc(b.Lines, func(l previewLine) bool { return slices.ContainsFunc(l.Figures, inColumn) }) {
			continue
		}
		b.Figures = append(b.Figures, w.Text(column.key))
		for i, l := range b.Lines {
			var cell figureCell
			if k := slices.IndexFunc(l.Figures, inColumn); k >= 0 {
				cell = figureCell{cmp.Or(number(w, l.Figures[k].Value), "?"), number(w, l.Figures[k].Previous)}
			}
			b.Lines[i].Cells = append(l.Cells, cell)
		}
	}
}

// addDoubts adds one question for each commune whose book is in doubt. It can be answered once a report is saved.
func (b *previewBody) addDoubts(w localui.Localizer) {
	asked := make(map[string]bool)
	for _, l := range b.Lines {
		if l.Doubt == nil || asked[l.Commune.Code] {
			continue
		}
		asked[l.Commune.Code] = true
		saved := l.State == paperentry.Saved || l.State == paperentry.Unchanged
		view := DoubtViews(w, []submissions.Doubt{*l.Doubt}, l.Months, saved)[0]
		if !saved {
			view.Question += " " + w.Text("onpaper.doubt_later")
		}
		b.Doubts = append(b.Doubts, view)
	}
}

// summarize sets what the page says and asks about all lines together.
func (b *previewBody) summarize() {
	b.Done = !b.Preview
	for _, l := range b.Lines {
		b.Rechecks = append(b.Rechecks, l.Rechecks...)
		if l.State.NeedsUser() {
			b.HasOpen = true
			b.Done = b.Done && l.Origin == nil
		} else if l.State != paperentry.Skipped {
			b.Period = l.Period
		}
		if l.Stale {
			b.Stale++
		}
		if l.Dashes > 0 {
			b.Dashes++
		}
		if l.Dashes > 0 && l.State != paperentry.Unchanged && b.Preview {
			b.ZeroDashes = cmp.Or(b.ZeroDashes, paperentry.Yes)
		}
	}
}
