package paperentry

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/staff"
)

// Limits of an Upload.
const (
	MaxBytes   = 32 << 20 // of all files
	MaxReports = 3000     // a year's 17 reports for each of 168 communes fit
)

// ErrTooMany means that an upload exceeds MaxBytes or MaxReports.
var ErrTooMany = i18n.Errorf("Mỗi lần chỉ nhận %d báo cáo và %d MB. Hãy chia làm nhiều lần.",
	"One upload takes at most %d reports and %d MB. Send the files in several parts.", MaxReports, MaxBytes>>20)

// A File is a spreadsheet with one or more reports, or a ZIP of such.
type File = formtotals.File

// A YesNo is the answer to a question. The zero value is no answer.
type YesNo string

// The values of YesNo.
const (
	Yes YesNo = "yes"
	No  YesNo = "no"
)

// An Answer is the user's decision about a report in a file. Its fields override what the file says.
type Answer struct {
	Commune string // a code or a name
	Months  report.Months
	Confirm string // a Result.Token or ConfirmAll
	Skip    bool
	Running YesNo // whether a title that names a running total is right

	BadPeriod bool // the user has typed an invalid period, so the file's is in doubt
}

// An Upload is a set of files and what the user has said about them.
type Upload struct {
	Files    []File
	Months   report.Months          // for the files that name no period; may be zero
	Received string                 // the day of receipt of new reports; "" for today
	Answer   func(id string) Answer // by Result.ID; may be nil
	Preview  bool

	// Ask makes doubts questions instead of warnings, and makes a preview propose zero for dashes.
	Ask        bool
	ZeroDashes YesNo         // without an answer, they are unknown
	Collecting report.Months // the period that the user works on; may be zero
	Backlog    bool          // old periods are intended

	// Point returns the user's correction of how a sheet was read, or the zero Pointing. It may be nil.
	Point func(*Sheet) formtotals.Pointing
}

// Import reads the reports in the files. Unless u.Preview is set, it saves those that need nothing from the user.
// Each is saved on its own, so repeating a failed import completes it.
func Import(ctx context.Context, o Office, by staff.Actor, u Upload) ([]Result, error) {
	received, err := parseReceived(u.Received)
	if err := cmp.Or(mayEnter(by), o.checkLevel(), err); err != nil {
		return nil, err
	}
	var drafts []*draft
	err = view(ctx, o, func(p *province) error {
		in, err := newIntake(p, u)
		if err != nil {
			return err
		}
		for _, file := range u.Files {
			more, err := in.readFile(file, MaxReports-len(drafts))
			if err != nil {
				return err
			}
			if err := ctx.Err(); err != nil {
				return err
			}
			drafts = append(drafts, more...)
		}
		for _, d := range drafts {
			d.received = received
		}
		expectPeriods(drafts, u.Collecting)
		p.review(ctx, drafts)
		return nil
	})
	if err != nil {
		return nil, err
	}
	if !u.Preview {
		if err := saveAll(ctx, o, by, drafts); err != nil {
			return nil, err
		}
	}
	results := make([]Result, len(drafts))
	for i, d := range drafts {
		results[i] = d.Result
	}
	return results, nil
}

// saveAll saves the ready drafts, earliest first, so that a failure leaves no running total without its earlier months.
func saveAll(ctx context.Context, o Office, by staff.Actor, drafts []*draft) error {
	drafts = slices.Clone(drafts)
	smallsort.StableFunc(drafts, func(a, b *draft) int { return cmp.Compare(a.Months.To, b.Months.To) })
	for _, d := range drafts {
		if d.State == Ready {
			if err := d.save(ctx, o, by); err != nil {
				return fmt.Errorf("saving %s: %w", d.File, err)
			}
		}
		if d.State == Saved || d.State == Unchanged {
			if err := d.Origin.remember(ctx, o, by); err != nil {
				return fmt.Errorf("saving the layout of %s: %w", d.File, err)
			}
		}
	}
	return warnOfRechecks(ctx, o, drafts)
}
