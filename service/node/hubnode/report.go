package hubnode

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"tramxa/appliance/journal"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/dashboard"
	"tramxa/localui/hubpages"
	"tramxa/replication/province/editions"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/submissions"
	"tramxa/service/node/office/officeapi"
	"tramxa/service/node/process/cliout"
)

// office returns the handlers of the commands that show figures.
func (n *Node) office() officeapi.Office {
	return officeapi.Office{Level: "hub", Sender: submissions.SenderName, Now: n.Hub.Now, StationReport: n.stationReport,
		Source: func(*http.Request) (submissions.Source, error) { return submissions.FromHub(n.Hub), nil },
		Signer: func(context.Context) (editions.Office, error) {
			return editions.Office{Store: n.Hub, Source: submissions.FromHub(n.Hub), Now: n.Hub.Now}, nil
		},
		Dashboard: func(_ *http.Request, land figures.Snapshot) (dashboard.Data, error) {
			return hubpages.DashboardData(n.Movers(), land), nil
		}}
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
