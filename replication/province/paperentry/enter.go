package paperentry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// An Input is a typed report or correction.
type Input struct {
	Commune  string
	Months   report.Months
	Values   map[string]string // by row code; "" is unknown, and a missing row keeps its saved value
	Received string            // a day; "" keeps the saved one, or means today
	Revision int               // of the report that the user saw; replacing another one needs confirmation
	Confirm  string            // a Result.Token or ConfirmAll
	Ask      bool              // doubts are questions instead of warnings
}

func mayEnter(by staff.Actor) error {
	if by.Role.May(staff.EnterReports) {
		return nil
	}
	return by.MayManage()
}

func parseReceived(text string) (population.Date, error) {
	day, err := borders.ParseDay(text)
	if err != nil && strings.TrimSpace(text) != "" {
		return day, i18n.NewError("Hãy ghi ngày nhận như 05/04/2026.", "Write the day of receipt as 2026-04-05.")
	}
	return day, nil
}

// Enter saves a typed report, unless the result has faults or unconfirmed questions.
func Enter(ctx context.Context, o Office, by staff.Actor, in Input) (Result, error) {
	received, err := parseReceived(in.Received)
	if err := cmp.Or(mayEnter(by), o.checkLevel(), err); err != nil {
		return Result{}, err
	}
	d := &draft{values: make(map[string]string), received: received, confirm: in.Confirm, asks: in.Ask}
	d.Commune.Code, d.Months, d.Period = in.Commune, in.Months, in.Months.String()
	err = view(ctx, o, func(p *province) error {
		layout, err := p.layout(in.Months)
		if err != nil {
			return err
		}
		c, _ := p.commune(in.Commune, in.Months) // review reports an unknown one
		saved := p.totals(c.Code, in.Months)
		for _, row := range layout.Rows {
			if n, ok := saved[row.Formula]; ok {
				d.values[row.Code] = strconv.Itoa(n)
			}
		}
		maps.Copy(d.values, in.Values)
		d.replaces = in.Revision == p.stored(c.Code, in.Months).Value.Revision
		d.running = p.correctedRunning(ctx, c.Code, in.Months, layout)
		p.review(ctx, []*draft{d})
		return nil
	})
	if err == nil && d.State == Ready {
		err = d.save(ctx, o, by)
	}
	if err == nil {
		err = warnOfRechecks(ctx, o, []*draft{d})
	}
	return d.Result, err
}

// save stores d. The audit log entry of a correction keeps the values that it replaces.
func (d *draft) save(ctx context.Context, o Office, by staff.Actor) error {
	doc, old := d.old, d.old.Value
	doc.Value = paper.Report{
		Commune: d.Commune.Code, From: d.Months.From, To: d.Months.To, Layout: d.layout.ID, Totals: d.totals,
		Received: cmp.Or(d.received, old.Received, submissions.VietnamDate(o.Now())), File: d.File, Revision: old.Revision,
		Excludes: slices.Concat(old.Excludes, d.excludes), Source: cmp.Or(d.source, old.Source),
		Running: d.running, NotRunning: d.runningAnswer == No,
	}
	what, detail := "paper.enter", d.File
	if doc.Found() {
		what, detail = "paper.correct", d.File+" "+d.changes()
		if old.Received != doc.Value.Received {
			detail += fmt.Sprintf(" (%s → %s)", old.Received.Vi(), doc.Value.Received.Vi())
		}
	}
	if len(d.excludes) > 0 {
		detail += " ≠ " + strings.Join(d.excludes, ", ")
	}
	switch err := write(ctx, o, by, doc, what, detail); {
	case errors.Is(err, docstore.ErrStale): // an error would discard the typed values, or the rest of an upload
		d.Questions, d.Token = nil, ""
		d.refuse("", "Báo cáo này vừa được lưu ở nơi khác. Hãy lưu lại để so hai bản.", "This report has just been saved elsewhere. Save again to compare the two.")
	case err != nil:
		return err
	default:
		d.State = Saved
	}
	return nil
}

// write commits the next revision of a report together with its audit log entry.
func write(ctx context.Context, o Office, by staff.Actor, doc docstore.Doc[paper.Report], what, detail string) error {
	r := &doc.Value
	r.By, r.At, r.Revision = by.Login, o.Now().UTC(), r.Revision+1
	about := fmt.Sprintf("%s %s %s", r.Commune, r.Months(), detail)
	return docstore.Write(ctx, o.Store, paper.Reports.Put(doc), by.Entry(r.At, what, about).Edit())
}

// SetWithdrawn takes a report out of all sums, or puts it back. A withdrawn report keeps its values.
func SetWithdrawn(ctx context.Context, o Office, by staff.Actor, commune string, m report.Months, withdrawn bool) error {
	var doc docstore.Doc[paper.Report]
	var sender i18n.Text
	err := view(ctx, o, func(p *province) error {
		c, _ := p.commune(commune, m) // a commune that has left the list may have a report
		doc = p.stored(c.Code, m)
		sender = p.sender()
		return nil
	})
	switch err := cmp.Or(mayEnter(by), err); {
	case err != nil:
		return err
	case !doc.Found():
		return i18n.Errorf("Không có báo cáo giấy của %s mã “%s” cho %s.", "The %s “%s” has no paper report for %s.", sender, commune, formtotals.PeriodName(m))
	case doc.Value.Withdrawn == withdrawn:
		return nil
	}
	what := "paper.restore"
	doc.Value.Withdrawn = withdrawn
	if withdrawn {
		what = "paper.withdraw"
	}
	return write(ctx, o, by, doc, what, "")
}
