// Package officeapi serves the commands 'board', 'report', 'figures', 'forecast', 'yearbook' and 'editions' on the
// control port of a hub, district or nation.
package officeapi

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"time"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/calendar"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/dashboard"
	"tramxa/localui/narrative"
	"tramxa/localui/printout/dsx"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/editions"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/submissions"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/control"
	"tramxa/service/node/process/op"
)

// An Office holds what the commands need of a server.
type Office struct {
	Level     string // "hub", "district" or "nation"
	Sender    string // of a printed report
	Now       func() time.Time
	Source    func(*http.Request) (submissions.Source, error)
	Dashboard func(*http.Request, figures.Snapshot) (dashboard.Data, error)

	// Signer returns the office that signs the server's reports. It is nil at a district.
	Signer func(context.Context) (editions.Office, error)

	// StationReport counts the register that the parameter "station" names. It is nil above and below the hub.
	StationReport func(url.Values, report.Options) (*report.Report, error)
}

// Register calls handle for each route.
func (o Office) Register(handle func(pattern string, h control.HandlerFunc)) {
	for path, h := range map[string]control.HandlerFunc{"board": o.serveBoard, "report": o.serveReport,
		"figures": o.withPlace(serveFigures), "forecast": o.withPlace(serveForecast), "yearbook": o.withPlace(o.serveYearbook)} {
		handle("GET /v1/"+path, func(w http.ResponseWriter, r *http.Request) error { return o.ExplainError(h(w, r)) })
	}
	if o.Signer != nil {
		op.Server{Node: o, Handle: handle}.Register(EditionsCommand)
	}
}

func (o Office) today() population.Date { return submissions.VietnamDate(o.Now()) }

func (o Office) whole() string {
	if o.Level == "hub" {
		return "province"
	}
	return o.Level
}

func (o Office) communesHint() string {
	if o.Level == "hub" {
		return "'tramxa hub borders --on DAY' lists the communes of a day"
	}
	return "'tramxa " + o.Level + " board' lists the codes"
}

// ExplainError converts an error caused by a command's flags to a usage error.
func (o Office) ExplainError(err error) error {
	if errors.Is(err, submissions.ErrCommune) {
		return &cliout.ExitError{Code: cliout.ExitUsage, Err: hint.Wrap(err, o.communesHint())}
	}
	if errors.Is(err, submissions.ErrPeriod) {
		return cliout.Usagef("--period: %v", err)
	}
	if _, wrong := errors.AsType[*borders.Error](err); wrong || errors.Is(err, calendar.ErrInvalid) || errors.Is(err, submissions.ErrNotSummarized) {
		return cliout.Usagef("%v", err)
	}
	return err
}

func (o Office) serveBoard(w http.ResponseWriter, r *http.Request) error {
	m, err := submissions.ParsePeriod(r.URL.Query().Get("period"), o.Now())
	if err != nil {
		return err
	}
	source, err := o.Source(r)
	if err != nil {
		return err
	}
	board, err := submissions.ReadBoard(r.Context(), source, m, o.Now())
	if err != nil {
		return err
	}
	return cliout.WriteJSON(w, board)
}

// serveReport serves a station's report, or the sum over some or all communes.
func (o Office) serveReport(w http.ResponseWriter, r *http.Request) error {
	q := r.URL.Query()
	options, err := control.ParseReportOptions(q)
	if err != nil {
		return err
	}
	if q.Has("edition") && q.Get("station") != "" {
		return cliout.Usagef("--edition cannot be combined with --station; use --commune")
	}
	if q.Get("format") == "docx" {
		return o.serveNarrative(w, r, options)
	}
	sum := new(submissions.Sum)
	if q.Get("station") == "" || o.StationReport == nil {
		sum, err = o.sumOf(r, options)
	} else {
		sum.Report, err = o.StationReport(q, options)
	}
	if err != nil {
		return err
	}
	switch q.Get("format") {
	case "pdf":
		return dsx.ProvinceDocument(sum.Report, o.Sender, sum.Columns()).Write(w)
	case "xlsx":
		return sum.WriteXLSX(w)
	}
	return control.WriteReport(w, sum.Report, q.Get("format"))
}

// serveNarrative serves the narrative report on some or all communes.
func (o Office) serveNarrative(w http.ResponseWriter, r *http.Request, options report.Options) error {
	if r.URL.Query().Get("station") != "" {
		return cliout.Usagef("--format docx cannot be combined with --station; use --commune")
	}
	source, a, err := o.queryOf(r, options)
	if err != nil {
		return err
	}
	d, err := narrative.Period(r.Context(), source, a, o.Sender, o.today())
	if err != nil {
		return err
	}
	return d.WriteDOCX(w)
}

func (o Office) sumOf(r *http.Request, options report.Options) (*submissions.Sum, error) {
	source, a, err := o.queryOf(r, options)
	if err != nil {
		return nil, err
	}
	if a.Form == "" && !r.URL.Query().Has("edition") { // a range of months, even one that equals a quarter
		a.Form = report.Form01DSX
	}
	return submissions.Aggregate(r.Context(), source, a)
}

func (o Office) queryOf(r *http.Request, options report.Options) (source submissions.Source, a submissions.Query, err error) {
	if !options.Scope.Whole() {
		return nil, a, cliout.Usagef("--area, --hamlet and --collaborator need --station")
	}
	q := r.URL.Query()
	a = submissions.Query{Form: options.Layout, Months: report.Months{From: options.From, To: options.To}, Communes: q["commune"]}
	if source, err = o.Source(r); err == nil && q.Get("borders") != "" {
		a.Borders, err = borders.ParseDay(q.Get("borders"))
	}
	if err == nil {
		source, err = o.withEdition(r, source, a)
	}
	return source, a, err
}
