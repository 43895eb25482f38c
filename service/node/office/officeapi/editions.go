package officeapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/editions"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

// EditionsCommand is 'hub editions' and 'nation editions'.
var EditionsCommand = op.Op{Use: "editions", Short: "Sign the office's reports, and list their editions", Sub: []op.Op{
	{Use: "list", Short: "List a year's editions, and what has changed since each period's latest", Example: "--year 2026",
		Route: "GET /v1/editions", Action: op.Do(Office.listEditions, showStatuses)},
	{Use: "sign PERIOD", Short: "Sign a month, quarter, first six or nine months, or year, or reissue it",
		Example: "2026-03 --maker 'Trần Thị Lan' --head 'Lê Văn Nam'", Route: "POST /v1/editions", Action: op.Do(Office.sign, showEdition)},
}}

type signRequest struct {
	Period     string `name:"period" arg:""`
	Maker      string `name:"maker" help:"{name} of the preparer (default: that of the last edition)"`
	Head       string `name:"head" help:"{name} of the head of the office (default: that of the last edition)"`
	Reason     string `name:"reason" help:"the {text} that explains a reissue"`
	Incomplete bool   `name:"incomplete" help:"sign although some figures are missing; the report says so"`
}

func (o Office) sign(ctx context.Context, q signRequest) (editions.Edition, error) {
	m, err := report.ParseMonths(q.Period)
	if err != nil {
		return editions.Edition{}, cliout.Usagef("give a period such as 2026-03, 2026-Q1, 2026-01..2026-06 or 2026")
	}
	office, err := o.Signer(ctx)
	if err != nil {
		return editions.Edition{}, err
	}
	last, err := office.Precedent(m)
	if err != nil {
		return editions.Edition{}, err
	}
	e, err := office.Sign(ctx, staff.AtConsole, editions.Request{Months: m, Maker: cmp.Or(q.Maker, last.Maker), Head: cmp.Or(q.Head, last.Head),
		Reason: q.Reason, Incomplete: q.Incomplete})
	if errors.As(err, new(*i18n.Error)) || errors.Is(err, report.ErrLayout) {
		err = hint.Wrap(cliout.Refusedf("%w", err), "see the flags with 'tramxa "+o.Level+" editions sign --help'")
	}
	return e, err
}

func (o Office) listEditions(ctx context.Context, q struct {
	Year string `name:"year" help:"the {year} (default: that of last month)"`
}) ([]*editions.Status, error) {
	year, err := report.ParseMonths(cmp.Or(q.Year, report.YearOf(submissions.DueMonth(o.Now())).String()))
	if err != nil || year != report.YearOf(year.To) {
		return nil, cliout.Usagef("--year must be a year such as 2026")
	}
	office, err := o.Signer(ctx)
	if err != nil {
		return nil, err
	}
	return office.Statuses(ctx, year)
}

func showEdition(w io.Writer, e editions.Edition) error {
	line := fmt.Sprintf("%s: edition %d, signed %s by %s and %s; %d of %d complete", e.Period, e.Number, e.Date, e.Maker, e.Head, e.Complete, e.Parts)
	if e.Reason != "" {
		line += "; " + e.Reason
	}
	_, err := fmt.Fprintln(w, line)
	return err
}

func showStatuses(w io.Writer, list []*editions.Status) error {
	if len(list) == 0 {
		fmt.Fprintln(w, "no report of the year is signed")
	}
	for _, s := range list {
		for _, e := range s.Editions {
			if err := showEdition(w, e); err != nil {
				return err
			}
		}
		if s.Due() {
			fmt.Fprintln(w, "  a new edition is due")
		}
		for _, c := range s.Total {
			fmt.Fprintf(w, "  %s: %s → %s\n", c.En, cmp.Or(c.Was, "blank"), cmp.Or(c.Is, "blank"))
		}
		for _, p := range s.Parts {
			fmt.Fprintf(w, "  changed: %s %s\n", p.Code, p.Name)
		}
	}
	return nil
}

// withEdition returns the source that the parameter "edition" selects for the months of q.
func (o Office) withEdition(r *http.Request, source submissions.Source, q submissions.Query) (submissions.Source, error) {
	asked := r.URL.Query()
	if !asked.Has("edition") {
		return source, nil
	}
	number, err := editions.ParseNumber(asked.Get("edition"), "latest")
	if err != nil || o.Signer == nil {
		return nil, cliout.Usagef("--edition must be 'latest' or an edition's number")
	}
	if isPart := asked.Has("province") || asked.Has("region") || asked.Get("by-region") == "true"; isPart {
		if number != editions.Latest || asked.Has("province") {
			return nil, cliout.Usagef("only the whole nation has editions; choose a province's line with --commune CODE")
		}
		return editions.Unsigned(source), nil
	}
	office, err := o.Signer(r.Context())
	if err != nil {
		return nil, err
	}
	source = office.Select(q.Months, number)
	sum, err := submissions.Aggregate(r.Context(), source, q)
	// Until the nation signs, its latest figures are the provinces' editions.
	addsEditions := o.Level == "nation" && number == editions.Latest
	if errors.Is(err, editions.ErrNoEdition) || err == nil && sum.Cover.Edition == nil && !addsEditions {
		return nil, hint.Wrap(cliout.Refusedf("%s has no such edition in this form and these borders", q.Months), "'tramxa "+o.Level+" editions' lists the editions")
	}
	return source, err
}
