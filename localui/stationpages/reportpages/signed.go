package reportpages

import (
	"context"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/reports"
	"tramxa/localui/stationpages/pagekit"
)

// signedView describes a signed report: its signers and the later changes to its months.
type signedView struct {
	Issue    int
	Date     string
	By       string
	Entry    uint64
	Changes  []pagekit.EntryLine
	Hidden   int // changes to health data, which are shown only in part II
	Papers   []documentLine
	Upload   string // key of the form that uploads the signed PDF, or ""
	Outdated bool   // a new issue would have different numbers
	Recount  string // the population at the end as counted today, if it differs
	Wrong    string // why an upload was rejected
}

const maxChanges = 100

// signedView returns the signing details of a report, or nil if it is unsigned. It also adds to b the
// numbers that have changed since signing.
func (s *Pages) signedView(ctx context.Context, book *register.View, v *localui.Visit, rep *report.Report, b *reports.View) (*signedView, error) {
	if rep.Signed == nil {
		return nil, nil
	}
	now, err := report.Compute(book, report.Options{From: rep.From, To: rep.To, Layout: rep.Form})
	if err != nil {
		return nil, err
	}
	b.Today(report.Differences(rep, now))
	out := &signedView{Issue: rep.Signed.Issue, Date: rep.Signed.Date.Vi(), Entry: rep.Signed.Record, Outdated: report.Outdated(rep, now)}
	if was, is := rep.Line("end").Total, now.Line("end").Total; was != is {
		out.Recount = v.Text("signed.recount", "was", v.Num(was), "now", v.Num(is))
		if rep.Signed.Legacy {
			out.Recount += " " + v.Text("signed.legacy")
		}
	}
	var names []string
	for _, by := range rep.Signed.Signers {
		names = append(names, by.Name)
	}
	out.By = strings.Join(names, ", ")
	out.Papers = s.documents(v.Localizer, book, rep.Signed, rep.To)
	if s.Documents != nil && pagekit.MayWrite(v.User) {
		if out.Upload, err = s.NewFormKey(v); err != nil {
			return nil, err
		}
	}
	seqs, err := report.ChangesSinceSigning(book, report.SignedReport(book, rep.Form, report.Months{From: rep.From, To: rep.To}))
	if err != nil {
		return nil, err
	}
	for _, seq := range seqs[max(0, len(seqs)-maxChanges):] {
		if population.SensitivityClass(book.OriginalEntry(seq)) > 0 {
			out.Hidden++
			continue
		}
		p, err := book.HistoryEntry(seq)
		if err != nil {
			return nil, err
		}
		out.Changes = append(out.Changes, pagekit.DescribeHistoryEntry(v.Localizer, book, p, 0))
	}
	if len(out.Changes) == 0 {
		return out, nil
	}
	return out, s.LogAccess(ctx, v, access.List("signed"), 0)
}

// closeLabel returns the label of the button that closes, signs or reissues a report, or "" if
// none applies.
func (s *Pages) closeLabel(w localui.Localizer, book *register.View, m report.Months, signed *signedView) string {
	issue := s.issueOf(book, m)
	switch {
	case m.Form() == "" || m.To >= s.ThisMonth() || m.To < book.Opening().Period:
		return ""
	case pagekit.ClosesMonth(book, m):
		return w.Text("close.title")
	case issue == 1:
		return w.Text("close.sign")
	case issue > 1 && signed != nil && (signed.Outdated || len(signed.Changes)+signed.Hidden > 0):
		return w.Text("close.again")
	}
	return ""
}
