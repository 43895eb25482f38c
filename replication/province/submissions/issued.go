package submissions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/docstore"
	"tramxa/replication/province/borders"
)

// IssuedReports holds the editions of the server's own reports under their [IssuedKey]. Package editions
// writes them, and never changes one.
const IssuedReports docstore.Collection[summary.Issued] = "report-edition"

// IssuedPrefix returns the prefix of the keys of all editions of m. Keys sort by the period's last month.
func IssuedPrefix(m report.Months) string { return m.To.String() + "/" + m.From.String() + "/" }

// IssuedKey returns the key of an edition in [IssuedReports].
func IssuedKey(m report.Months, number int) string {
	return fmt.Sprintf("%s%04d", IssuedPrefix(m), number)
}

// A SumFunc computes the sum that q selects. v is the View that it may read.
type SumFunc func(ctx context.Context, v View, q Query) (*Sum, error)

// WithSums returns a Source like s whose sums come from sum.
func WithSums(s Source, sum SumFunc) Source { return sumsSource{s, sum} }

type sumsSource struct {
	inner Source
	sum   SumFunc
}

func (s sumsSource) View(ctx context.Context, fn func(View) error) error {
	return s.inner.View(ctx, func(v View) error { return fn(sumsView{v, s.sum}) })
}

type sumsView struct {
	View
	sum SumFunc
}

func (v sumsView) aggregate(ctx context.Context, q Query) (*Sum, error) { return v.sum(ctx, v.View, q) }

// RestoreSum returns the Sum whose report and lines were stored as JSON.
func RestoreSum(r *report.Report, lines []Line) (*Sum, error) {
	if r == nil || r.Cover == nil {
		return nil, errors.New("the stored sum has no report")
	}
	for i := range lines {
		l := &lines[i]
		if l.Report != nil && len(l.Report.Rows) != len(r.Rows) {
			return nil, fmt.Errorf("the stored line %q has other rows than the sum", l.Code)
		}
		isLine := func(c report.Commune) bool { return c.Code == l.Code }
		l.editions = editionState{due: slices.ContainsFunc(r.Cover.EditionDue, isLine), unknown: slices.ContainsFunc(r.Cover.EditionUnknown, isLine)}
	}
	return &Sum{r, lines}, nil
}

// Only returns the sum of some of the lines of s. An error wraps ErrCommune if s lacks one.
func (s *Sum) Only(codes []string) (*Sum, error) {
	land := &borders.Map{Day: s.Cover.Borders}
	only := new(Sum)
	var states []CommuneCoverage
	var reports []*report.Report
	for _, l := range s.Lines {
		land.Communes = append(land.Communes, l.Commune)
		if !slices.Contains(codes, l.Code) {
			continue
		}
		state := CommuneCoverage{Unit: l.Unit, State: s.Cover.ByCommune[l.Code], Communes: l.Communes}
		if l.Paper {
			state.paper, state.paperComplete = max(1, l.Communes.Paper), l.Reported
		}
		r := *cmp.Or(l.Report, s.Blanked())
		r.Unit, r.Parts = l.Code, nil
		only.Lines, states, reports = append(only.Lines, l), append(states, state), append(reports, &r)
	}
	if err := checkCodes(land, codes); err != nil {
		return nil, err
	}
	if len(only.Lines) == len(s.Lines) {
		return s, nil
	}
	var err error
	if only.Report, err = report.RollUpTotals(reports); err != nil {
		return nil, err
	}
	only.Parts = slices.DeleteFunc(slices.Clone(s.Parts), func(p report.StationSummary) bool { return !slices.Contains(codes, p.Unit) })
	only.Cover = new(coverOf(s.Cover.States.Level, land, states, codes))
	only.Cover.Basis, only.Cover.Edition = s.Cover.Basis, s.Cover.Edition
	isOther := func(c report.Commune) bool { return !slices.Contains(codes, c.Code) }
	only.Cover.Provisional = slices.DeleteFunc(slices.Clone(s.Cover.Provisional), isOther)
	only.Cover.PaperUnused = slices.DeleteFunc(slices.Clone(s.Cover.PaperUnused), isOther)
	only.noteEditions()
	return only, nil
}
