package qualitypages

import (
	"errors"
	"net/http"
	"strconv"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/narrative"
	"tramxa/localui/printout/document"
	"tramxa/localui/qualityview"
	"tramxa/replication/province/quality"
	"tramxa/replication/province/submissions"
)

// A programmeMeasure is one of the yearly report's three figures.
type programmeMeasure struct {
	Label, Definition, Target string
	quality.Share
}

func programmeMeasures(w localui.Localizer, p *quality.Programme) []programmeMeasure {
	return []programmeMeasure{
		{w.Text("programme.online"), w.Text("programme.online_means"), w.Text("programme.online_target"), p.Online},
		{w.Text("programme.phones"), w.Text("programme.phones_means", "x", w.Num(p.PhoneCommunes), "y", w.Num(len(p.Communes))), w.Text("programme.phones_target"), p.Phones},
		{w.Text("programme.agencies"), w.Text("programme.agencies_means"), w.Text("programme.agencies_target"), p.Agencies},
	}
}

// shareText formats a share as "3/135 (2,2%)", with as much of it as is known.
func shareText(w localui.Localizer, s quality.Share) string {
	switch {
	case s.Count == nil:
		return w.Text("quality.unknown")
	case s.Of == nil:
		return w.Text("programme.no_total", "n", w.Num(*s.Count))
	case s.Percent == nil:
		return w.Num(*s.Count)
	}
	return w.Num(*s.Count) + "/" + w.Num(*s.Of) + " (" + qualityview.Percent(w, *s.Percent) + ")"
}

type programmeBody struct {
	*quality.Programme
	Banner   string
	Measures []programmeLine
	Lines    []programmeLine
}

// programmeLine is a measure or a commune on the page.
type programmeLine struct{ Label, Value, About, Note string }

func (h *Pages) readProgramme(r *http.Request) (*quality.Programme, error) {
	year := h.DefaultMonth(r).Year()
	if q := r.URL.Query(); q.Has("nam") {
		year, _ = strconv.Atoi(q.Get("nam")) // ReadProgramme rejects 0
	}
	p, err := quality.ReadProgramme(r.Context(), h.Hub, year)
	if errors.As(err, new(*i18n.Error)) {
		err = localui.ErrBadInput
	}
	return p, err
}

func programmeBanner(w localui.Localizer, p *quality.Programme) string {
	return p.States.Banner().In(w.Lang) + " " + w.Text("sum.borders", "date", w.Date(p.AsOf))
}

func yesNo(w localui.Localizer, yes bool) string {
	if yes {
		return w.Text("programme.yes")
	}
	return w.Text("programme.no")
}

func (h *Pages) programmePage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	p, err := h.readProgramme(r)
	if err != nil {
		return err
	}
	b := programmeBody{Programme: p, Banner: programmeBanner(v.Localizer, p)}
	v.OfferPeriods(localui.PeriodChoice{Path: ProgrammePath, Kinds: localui.Years, Shown: report.YearOf(population.MonthPeriod(p.Year, 1)),
		First: h.FirstMonth, Last: submissions.DueMonth(h.Hub.Now()).Next()})
	for _, m := range programmeMeasures(v.Localizer, p) {
		b.Measures = append(b.Measures, programmeLine{m.Label, shareText(v.Localizer, m.Share), m.Definition, m.Target})
	}
	for _, c := range p.Communes {
		if c.State != coverage.NotJoined {
			b.Lines = append(b.Lines, programmeLine{c.Title(), shareText(v.Localizer, c.Phones), c.State.Label().In(v.Lang), yesNo(v.Localizer, c.Online)})
		}
	}
	return h.Site.Show(w, v, http.StatusOK, "programme", v.Text("programme.title", "year", p.Year), b)
}

func (h *Pages) programmeFile(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	p, err := h.readProgramme(r)
	if err != nil {
		return err
	}
	return localui.ServeWorkbook(w, "bao-cao-chuong-trinh-"+strconv.Itoa(p.Year), ProgrammeTables(v.Localizer, p))
}

func (h *Pages) programmeDOCX(w http.ResponseWriter, r *http.Request, _ *localui.Visit) error {
	p, err := h.readProgramme(r)
	if err != nil {
		return err
	}
	d, err := narrative.Programme(r.Context(), h.Hub, p)
	if err != nil {
		return err
	}
	localui.SetAttachment(w, document.DOCXType, "bao-cao-chuong-trinh-"+strconv.Itoa(p.Year)+".docx")
	return d.WriteDOCX(w)
}

// ProgrammeTables returns the programme's yearly report as the sheets of a workbook.
func ProgrammeTables(w localui.Localizer, p *quality.Programme) []tablewriter.Table {
	cells := func(s quality.Share) []tablewriter.Cell {
		unknown := w.Text("quality.unknown")
		row := localui.TextCells(unknown, unknown, unknown)
		if s.Count != nil {
			row[0] = localui.CountCell(*s.Count)
		}
		if s.Of != nil {
			row[1] = localui.CountCell(*s.Of)
		}
		if s.Percent != nil {
			row[2] = localui.DecimalCell(*s.Percent)
		}
		return row
	}
	summary := tablewriter.Table{Title: w.Text("programme.title", "year", p.Year), Notes: []string{w.Text("programme.as_of", "date", w.Date(p.AsOf)), programmeBanner(w, p)},
		Heads: w.Texts("programme.measure", "quality.count", "programme.of", "programme.percent", "programme.target")}
	for _, m := range programmeMeasures(w, p) {
		summary.Notes = append(summary.Notes, m.Label+": "+m.Definition)
		summary.Rows = append(summary.Rows, append(append(localui.TextCells(m.Label), cells(m.Share)...), localui.TextCells(m.Target)...))
	}
	communes := tablewriter.Table{Title: w.Text("programme.by_commune"),
		Heads: w.Texts("quality.commune", "quality.code", "programme.state", "programme.online", "programme.phones", "programme.collaborators", "programme.percent")}
	for _, c := range p.Communes {
		communes.Rows = append(communes.Rows, append(localui.TextCells(c.Title(), c.Code, c.State.Label().In(w.Lang), yesNo(w, c.Online)), cells(c.Phones)...))
	}
	agencies := tablewriter.Table{Title: w.Text("programme.by_agency"), Heads: w.Texts("programme.agency", "programme.reads")}
	for _, a := range p.AgencyUse {
		agencies.Rows = append(agencies.Rows, append(localui.TextCells(a.Agency), localui.CountCell(a.Reads)))
	}
	return []tablewriter.Table{summary, communes, agencies}
}
