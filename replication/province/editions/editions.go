// Package editions signs the reports of a province or of the nation, and keeps every edition.
//
// An edition holds the sum as it was signed: its rows with their labels, each part's rows and source, and the
// coverage. It never changes. [Office.Status] compares it with the current sum, and a reissue adds the next edition.
// The editions are documents of the server, so its backups have them.
//
// An error that the user can correct is an *i18n.Error.
package editions

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/docstore"
	"tramxa/replication/province/submissions"
)

// An Office is a hub or the nation, which signs the sums of its whole territory. It is safe for concurrent use.
type Office struct {
	Store  docstore.Store
	Source submissions.Source
	Now    func() time.Time
}

// An Edition describes one signing of a period's report.
type Edition struct {
	Period   string          `json:"period"`
	Number   int             `json:"number"`
	Date     population.Date `json:"date"`
	Reason   string          `json:"reason,omitempty"`
	Maker    string          `json:"maker"`
	Head     string          `json:"head"`
	By       string          `json:"by"` // the login that signed
	Parts    int             `json:"parts"`
	Complete int             `json:"complete"` // parts

	Months report.Months `json:"-"`

	form, layout string
	record       record
}

// Latest selects a period's newest edition.
const Latest = 0

// ErrNoEdition means that the period has no edition with the requested number.
var ErrNoEdition = i18n.Errorf("Kỳ này chưa có bản ký ấy.", "the period has no such edition")

// ParseNumber parses an edition's number, or the word that stands for [Latest].
func ParseNumber(text, latest string) (int, error) {
	if text == latest {
		return Latest, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		return 0, ErrNoEdition
	}
	return n, nil
}

func newEdition(head *summary.Issued, r record) Edition {
	m := head.Months()
	return Edition{Period: m.String(), Number: head.Number, Date: head.Date, Reason: head.Reason, Maker: r.Maker, Head: r.Head, By: r.By,
		Parts: head.States.Total(), Complete: head.States.Reported(), Months: m, form: head.Total.Form, layout: head.Total.Layout, record: r}
}

// list returns the editions in a range of submissions.IssuedReports.
func list(v docstore.Reader, keys docstore.Range) ([]Edition, error) {
	heads, err := submissions.IssuedReports.List(v, keys)
	all := make([]Edition, 0, len(heads))
	for i := range heads {
		r, err := records.Get(v, heads[i].Key)
		if err != nil {
			return nil, err
		}
		all = append(all, newEdition(&heads[i].Value, r.Value))
	}
	return all, err
}

func (o Office) list(keys docstore.Range) (all []Edition, err error) {
	err = o.Store.ViewDocuments(func(v docstore.Reader) error {
		all, err = list(v, keys)
		return err
	})
	return all, err
}

// Of returns the editions of a period, oldest first.
func (o Office) Of(m report.Months) ([]Edition, error) {
	return o.list(docstore.Range{Prefix: submissions.IssuedPrefix(m)})
}

// InYear returns the editions of a year's periods in signing order.
func (o Office) InYear(year int) ([]Edition, error) {
	all, err := o.list(docstore.Range{Prefix: strconv.Itoa(year) + "-"})
	slices.SortStableFunc(all, func(a, b Edition) int { return a.Months.Compare(b.Months) })
	return all, err
}

// Precedent returns the edition whose signers a signing of m proposes: the last of m, or else that of the latest
// signed period. It returns the zero Edition if there is none.
func (o Office) Precedent(m report.Months) (Edition, error) {
	all, err := o.list(docstore.Range{Prefix: submissions.IssuedPrefix(m), Backward: true, Limit: 1})
	if err == nil && len(all) == 0 {
		all, err = o.list(docstore.Range{Backward: true, Limit: 1})
	}
	if len(all) == 0 {
		return Edition{}, err
	}
	return all[0], err
}

// Current returns the sum that a signing of m would store.
func (o Office) Current(ctx context.Context, m report.Months) (sum *submissions.Sum, err error) {
	err = o.Source.View(ctx, func(v submissions.View) error {
		sum, err = submissions.Totals(ctx, v, submissions.Query{Months: m, Editions: true})
		return err
	})
	return sum, err
}

// A Status compares a period's latest edition with its current sum.
type Status struct {
	Period   string    `json:"period"`
	Editions []Edition `json:"editions"` // oldest first
	Difference

	Months  report.Months    `json:"-"`
	Current *submissions.Sum `json:"-"`
}

// Latest returns the newest edition, or the zero Edition if the period is not signed.
func (s *Status) Latest() Edition {
	if len(s.Editions) == 0 {
		return Edition{}
	}
	return s.Editions[len(s.Editions)-1]
}

// Status returns the editions of m, and what has changed since the latest.
func (o Office) Status(ctx context.Context, m report.Months) (*Status, error) {
	s := &Status{Period: m.String(), Months: m}
	var err1, err2 error
	s.Editions, err1 = o.Of(m)
	s.Current, err2 = o.Current(ctx, m)
	if err := cmp.Or(err1, err2); err != nil || len(s.Editions) == 0 {
		return s, err
	}
	return s, o.Store.ViewDocuments(func(v docstore.Reader) error {
		signed, err := s.Latest().load(v)
		if err == nil {
			s.Difference = compare(signed, s.Current)
		}
		return err
	})
}

// Statuses returns the Status of each signed period of a year that overlaps the months m, in signing order.
func (o Office) Statuses(ctx context.Context, m report.Months) ([]*Status, error) {
	all, err := o.InYear(m.To.Year())
	statuses := []*Status{}
	for _, e := range all {
		if e.Number > 1 || e.Months.From > m.To || e.Months.To < m.From {
			continue
		}
		s, err := o.Status(ctx, e.Months)
		if err != nil {
			return nil, err
		}
		s.Current = nil // a year's sums would take too much memory
		statuses = append(statuses, s)
	}
	return statuses, err
}
