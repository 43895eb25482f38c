package hubnode

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"tramxa/appliance/journal"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/printout/dsx"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/submissions"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

// writeReport serves a station's report, or the sum over some or all communes.
func (n *Node) writeReport(w http.ResponseWriter, r *http.Request) error {
	q := r.URL.Query()
	o, err := control.ParseReportOptions(q)
	if err != nil {
		return err
	}
	sum := new(submissions.Sum)
	if q.Get("station") == "" {
		sum, err = n.sumOf(r, o)
	} else {
		sum.Report, err = n.stationReport(q, o)
	}
	if err != nil {
		return err
	}
	switch q.Get("format") {
	case "pdf":
		return dsx.ProvinceDocument(sum.Report, submissions.SenderName).Write(w)
	case "xlsx":
		return sum.WriteXLSX(w)
	}
	return control.WriteReport(w, sum.Report, q.Get("format"))
}

func (n *Node) sumOf(r *http.Request, o report.Options) (_ *submissions.Sum, err error) {
	if !o.Scope.Whole() {
		return nil, cliout.Usagef("--area, --hamlet and --collaborator need --station")
	}
	q := r.URL.Query()
	a := submissions.Query{Form: o.Layout, Months: report.Months{From: o.From, To: o.To}, Communes: q["commune"]}
	if o.Layout == "" { // a range of months, even one that equals a quarter
		a.Form = report.Form01DSX
	}
	if day := q.Get("borders"); day != "" {
		if a.Borders, err = borders.ParseDay(day); err != nil {
			return nil, err
		}
	}
	return submissions.Aggregate(r.Context(), submissions.FromHub(n.Hub), a)
}

// stationReport computes a station's report. As text, JSON and CSV it is byte-identical to the
// station's own; PDF and XLSX also state its coverage.
func (n *Node) stationReport(q url.Values, o report.Options) (rep *report.Report, _ error) {
	station, err := strconv.ParseUint(q.Get("station"), 10, 32)
	if err != nil || q.Has("commune") || q.Has("borders") {
		return nil, cliout.Usagef("--station must be a number, and cannot be combined with --commune or --borders")
	}
	err = n.Register(journal.Station(station), func(book *register.View) error {
		if rep, err = report.Read(book, o); err == nil && (q.Get("format") == "pdf" || q.Get("format") == "xlsx") {
			rep.Cover = report.CoverOf(book, rep, fmt.Sprintf("Trạm %d, xã %s", station, rep.Unit), n.today())
		}
		return err
	})
	return rep, err
}
