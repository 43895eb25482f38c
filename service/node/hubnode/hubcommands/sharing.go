package hubcommands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/dhis2"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/staff"
	"tramxa/service/node/office/staffctl"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

// Sharing serves the commands that give others access to the province's data.
type Sharing struct {
	staffctl.AccessNode
	Agency agency.Service
}

func sharingError(err error) error {
	switch {
	case errors.As(err, new(dhis2.UnreachableError)):
		return cliout.UnreachableError(err, "")
	case errors.As(err, new(*i18n.Error)):
		return cliout.Refusedf("%w", err)
	}
	return err
}

// OpenDataCommand is 'hub opendata'.
var OpenDataCommand = op.Op{Use: "opendata", Short: "Publish years, quarters and months as open data in CSV, with rounded counts", Sub: []op.Op{
	{Use: "list", Short: "List the published periods", Example: "--dir hub", Route: "POST /v1/opendata/list", JSONBody: true,
		Action: op.Do(func(h Sharing, _ context.Context, _ struct{}) ([]opendata.Edition, error) {
			return opendata.Editions(h.Agency.Hub)
		}, showEditions)},
	{Use: "draft PERIOD", Short: "Print a period's CSV without publishing it", Example: "2026 --dir hub", Route: "POST /v1/opendata/draft", JSONBody: true,
		Action: op.Do(Sharing.draftPeriod, func(w io.Writer, d openDataDraft) error {
			_, err := io.WriteString(w, d.CSV)
			return err
		})},
	{Use: "publish PERIOD", Short: "Publish a year (2026), quarter (2026-Q1) or month (2026-03)", Example: "2026 --dir hub", Route: "POST /v1/opendata/publish", JSONBody: true, Action: op.Do(Sharing.publishPeriod, showEditions)},
	{Use: "withdraw PERIOD", Short: "Withdraw a published period", Example: "2026 --dir hub", Route: "POST /v1/opendata/withdraw", JSONBody: true, Action: op.Do(Sharing.withdrawPeriod, showEditions)},
}}

type periodArg struct {
	Text   string `json:"-" arg:""`
	Year   int    `json:"year"`
	Period string `json:"period,omitempty"` // a month or quarter; Year is then 0, which an older node refuses
}

func (q *periodArg) Prepare(op.Client) error {
	if q.Year, _ = strconv.Atoi(q.Text); q.Year != 0 {
		return nil
	}
	if _, err := opendata.ParsePeriod(q.Text); err != nil {
		return cliout.Usagef("hub opendata takes a year such as 2026, a quarter such as 2026-Q1 or a month such as 2026-03")
	}
	q.Period = q.Text
	return nil
}

func (q periodArg) months() (report.Months, error) {
	return opendata.ParsePeriod(cmp.Or(q.Period, strconv.Itoa(q.Year)))
}

type openDataDraft struct {
	opendata.Edition
	CSV string `json:"csv"`
}

// signedFlag is the flag of the commands that publish figures.
type signedFlag struct {
	Signed bool `json:"signed,omitempty" flag:"signed" help:"take a signed period's figures from its latest edition (default: the live sum)"`
}

func (h Sharing) publishing(signed bool) agency.Service {
	h.Agency.Editions = signed
	return h.Agency
}

func (h Sharing) draftPeriod(ctx context.Context, q struct {
	periodArg
	signedFlag
}) (openDataDraft, error) {
	m, err := q.months()
	if err != nil {
		return openDataDraft{}, err
	}
	e, csv, err := opendata.Preview(ctx, h.publishing(q.Signed), m)
	return openDataDraft{e, string(csv)}, err
}

func (h Sharing) publishPeriod(ctx context.Context, q struct {
	periodArg
	signedFlag
	Incomplete bool `json:"incomplete" flag:"incomplete" help:"publish even if some communes have not closed the whole period; late ones are named as missing"`
}) ([]opendata.Edition, error) {
	m, err := q.months()
	if err != nil {
		return nil, err
	}
	e, err := opendata.Publish(ctx, h.publishing(q.Signed), staff.Console, m, q.Incomplete)
	return []opendata.Edition{e}, err
}

func (h Sharing) withdrawPeriod(ctx context.Context, q periodArg) ([]opendata.Edition, error) {
	m, err := q.months()
	if err == nil {
		err = opendata.Withdraw(ctx, h.Agency, staff.Console, m)
	}
	if err != nil {
		return nil, err
	}
	return opendata.Editions(h.Agency.Hub)
}

func showEditions(w io.Writer, list []opendata.Edition) error {
	var b strings.Builder
	for _, e := range list {
		fmt.Fprintf(&b, "%s: published %s; %d of %d communes complete; %d of %d cells hidden; borders as of %s\n",
			e.Key(), e.Counted, e.Reported(), e.Communes, e.Hidden, e.Cells, e.Months().To.Last())
		for _, c := range e.Lacking() {
			fmt.Fprintf(&b, "  missing: %s %s\n", c.Code, c.Name)
		}
	}
	_, err := io.WriteString(w, cmp.Or(b.String(), "no year is published: the open-data page is off\n"))
	return err
}
