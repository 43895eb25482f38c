package papercmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"

	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/paperentry"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

// PaperReport names one report, for embedding in a request.
type PaperReport struct {
	Commune string `name:"commune" arg:""`
	Period  string `name:"period" help:"the {period}: 2026-03, 2026-Q1 or 2026"`
}

// PaperFlags are the flags of the commands that save reports, for embedding in a request.
type PaperFlags struct {
	Received string `name:"received" help:"the {day} on which the report was received (default: today)"`
	Confirm  bool   `name:"confirm" help:"accept jumps and differing sums, and replace saved reports"`
}

func (f PaperFlags) confirmation() string {
	if f.Confirm {
		return paperentry.ConfirmAll
	}
	return ""
}

// paperMonths has no default, because a report that is saved under a guessed period is hard to notice.
func (s Server) paperMonths(period string) (report.Months, error) {
	if period == "" {
		return report.Months{}, cliout.Usagef("--period is required, such as 2026-03, 2026-Q1 or 2026")
	}
	return paperentry.ParsePeriod(period, s.Office.Now())
}

func (s Server) listPaper(ctx context.Context, q struct {
	Period string `name:"period" help:"the {period}: 2026-03, 2026-Q1 or 2026"`
}) ([]paperentry.Line, error) {
	m, err := paperentry.ParsePeriod(q.Period, s.Office.Now())
	if err != nil {
		return nil, err
	}
	lines, err := paperentry.List(ctx, s.Office, m)
	if err != nil {
		return nil, err
	}
	return lines, cmp.Or(paperentry.AddRechecks(ctx, s.Office, m, lines), paperentry.AddDoubts(ctx, s.Office, m, lines))
}

func (l level) showList(w io.Writer, lines []paperentry.Line) error {
	err := op.Table(showPaperLines)(w, lines)
	for _, line := range lines {
		l.warnOfRechecks(w, line.Rechecks)
		warnOfDoubt(w, line.Doubt)
	}
	return err
}

func (l level) showChanged(w io.Writer, line paperentry.Line) error {
	return l.showList(w, []paperentry.Line{line})
}

func showPaperLines(w io.Writer, lines []paperentry.Line) {
	for _, l := range lines {
		showPaperLine(w, l)
	}
}

func showPaperLine(w io.Writer, l paperentry.Line) {
	state := "no paper report"
	if r := l.Report; r != nil && r.Withdrawn {
		state = fmt.Sprintf("%s withdrawn by %s", r.Months(), r.By)
	} else if r != nil {
		state = fmt.Sprintf("%s received on %s, saved by %s", r.Months(), r.Received, r.By)
	}
	if l.Incomplete {
		state += "; lacks births or the population"
	}
	if l.Unconfirmed {
		state += "; not added: the book may hold it under another name, so enter it again to confirm"
	}
	fmt.Fprintf(w, "%s\t%s\t%s\n", l.Code, l.Title(), state)
}

func (s Server) comparePaper(ctx context.Context, q PaperReport) (paperentry.Form, error) {
	m, err := s.paperMonths(q.Period)
	if err != nil {
		return paperentry.Form{}, err
	}
	return paperentry.Compare(ctx, s.Office, q.Commune, m)
}

func (l level) showForm(w io.Writer, f paperentry.Form) {
	text := func(n *int) string {
		if n == nil {
			return "-"
		}
		return strconv.Itoa(*n)
	}
	showPaperLine(w, f.Line)
	fmt.Fprintf(w, "\nROW\tPAPER\t%s\tDIFFERENCE\tNAME\n", strings.ToUpper(l.system))
	for _, r := range f.Rows {
		station := text(r.Station)
		if r.Partial {
			station += " (incomplete)"
		}
		if !r.Heading {
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", r.Code, text(r.Paper), station, text(r.Difference), r.En)
		}
	}
}

func (s Server) enterPaper(ctx context.Context, q struct {
	PaperReport
	PaperFlags
	Values []string `name:"value" arg:""`
}) ([]paperentry.Result, error) {
	m, err := s.paperMonths(q.Period)
	if err != nil {
		return nil, err
	}
	in := paperentry.Input{Commune: q.Commune, Months: m, Values: make(map[string]string), Received: q.Received, Confirm: q.confirmation()}
	for _, arg := range q.Values {
		row, value, ok := strings.Cut(arg, "=")
		if _, repeated := in.Values[row]; !ok || repeated {
			return nil, cliout.Usagef("%q: give each row once, as in 1.1=7", arg)
		}
		in.Values[row] = value
	}
	r, err := paperentry.Enter(ctx, s.Office, s.Console, in)
	return []paperentry.Result{r}, err
}

func (l level) withdraw(withdrawn bool) op.Action {
	return op.Do(func(s Server, ctx context.Context, q PaperReport) (paperentry.Line, error) {
		m, err := s.paperMonths(q.Period)
		if err == nil {
			err = paperentry.SetWithdrawn(ctx, s.Office, s.Console, q.Commune, m, withdrawn)
		}
		if err != nil {
			return paperentry.Line{}, err
		}
		return s.paperLine(ctx, q.Commune, m)
	}, l.showChanged)
}

func (s Server) subtractPaper(ctx context.Context, q struct {
	PaperReport
	Keep bool `name:"keep" help:"keep the saved values instead"`
}) (paperentry.Line, error) {
	m, err := s.paperMonths(q.Period)
	if err == nil {
		err = paperentry.AnswerRecheck(ctx, s.Office, s.Console, q.Commune, m, paperentry.ConfirmAll, q.Keep)
	}
	if err != nil {
		return paperentry.Line{}, err
	}
	return s.paperLine(ctx, q.Commune, m)
}

func (s Server) paperLine(ctx context.Context, commune string, m report.Months) (paperentry.Line, error) {
	f, err := paperentry.Read(ctx, s.Office, commune, m)
	if err != nil {
		return paperentry.Line{}, err
	}
	lines := []paperentry.Line{f.Line}
	err = paperentry.AddRechecks(ctx, s.Office, m, lines)
	return lines[0], err
}
