// Package figures computes and caches the monthly totals of every commune, and stores the
// outlines for the province's map.
//
// A station's register is counted for all months at once, and again when its watermark
// advances; [Run] does so in the background. The totals are cached in each node's memory, not
// in the replicated state, so a release can change an indicator without a new fold version. The
// package exposes no personal data.
package figures

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/demography"
	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/submissions"
	"tramxa/replication/province/yearplan"
)

// ProvinceTotals returns the monthly totals up to today for a territory and its parts, within the
// borders of day. The result is shared and must not be modified.
func ProvinceTotals(ctx context.Context, s submissions.Source, today, day population.Date) (r *indicator.Region, err error) {
	err = s.View(ctx, func(v submissions.View) error {
		land, err := v.Map(day)
		if err == nil {
			r, err = v.Totals(ctx, land, today)
		}
		return err
	})
	return r, err
}

// A Snapshot holds a territory's totals, and which of its parts have reported. Only a hub has Shapes, Registers and Plan.
type Snapshot struct {
	*indicator.Region
	Shapes []geo.Shape
	// BorderChanges lists the days on which communes merged or split, in order.
	BorderChanges []population.Date
	// Cover returns the reporting coverage of m for one commune, or for all if code is "".
	Cover func(m report.Months, code string) (report.Cover, error)
	// Reports returns the official reports of a period with a TotalsForm by the code of the part, and that of
	// the whole under "". They are shared and must not be modified.
	Reports func(m report.Months) (map[string]*report.Report, error)
	// OwnTotal returns the total that the office has entered for a past period, or nil; see submissions.OwnTotal.
	OwnTotal func(m report.Months) (*report.Report, error)
	// PartMissing returns the communes that have absorbed one without a register in m.
	PartMissing func(m report.Months) (codes []string, err error)
	// Pilots returns the provinces or regions that have books in under half of their communes in m.
	Pilots func(m report.Months) (codes []string, err error)
	// Registers returns the books of one commune, or of all if code is "".
	Registers func(code string) ([]demography.Book, error)
	Plan      func(year int) (yearplan.Plan, error)
	Borders   population.Date
}

// Read calls fn with a consistent snapshot of a territory, within the borders of day, or of
// today if day is zero.
func Read(ctx context.Context, s submissions.Source, today, day population.Date, fn func(Snapshot) error) error {
	return s.View(ctx, func(v submissions.View) error {
		communes, err := v.Map(cmp.Or(day, today))
		if err != nil {
			return err
		}
		land := Snapshot{Cover: func(m report.Months, code string) (report.Cover, error) {
			return submissions.Coverage(v, communes, m, strings.Fields(code)...)
		}}
		codesWhere := func(is func(submissions.CommuneCoverage) bool) func(report.Months) ([]string, error) {
			return func(m report.Months) (codes []string, err error) {
				list, err := submissions.ListCoverage(v, communes, m)
				for _, c := range list {
					if is(c) {
						codes = append(codes, c.Code)
					}
				}
				return codes, err
			}
		}
		land.PartMissing = codesWhere(func(c submissions.CommuneCoverage) bool { return c.PartMissing })
		land.Pilots = codesWhere(func(c submissions.CommuneCoverage) bool { return c.Communes.IsPilot() })
		land.Borders = communes.Day
		if land.Region, err = v.Totals(ctx, communes, today); err != nil {
			return err
		}
		if h, state := submissions.HubOf(v); h != nil {
			land.Registers = func(code string) ([]demography.Book, error) { return booksOf(h, state, communes, today, code) }
			land.Plan = func(year int) (yearplan.Plan, error) { return yearplan.Get(state, year) }
			if land.Shapes, err = outlinesOn(state, communes); err != nil {
				return err
			}
		}
		changes, err := v.Changes()
		if err != nil {
			return err
		}
		for _, c := range changes {
			if c.Kind != borders.Rename && !slices.Contains(land.BorderChanges, c.Day) {
				land.BorderChanges = append(land.BorderChanges, c.Day)
			}
		}
		land.Reports = func(m report.Months) (map[string]*report.Report, error) {
			return officialReports(ctx, v, m, communes.Day, changes)
		}
		land.OwnTotal = func(m report.Months) (*report.Report, error) { return submissions.OwnTotal(v, m) }
		return fn(land)
	})
}

// Run precomputes the totals until ctx is canceled. It pauses longer after a slow pass, so that
// ingesting batches has priority. Pages recount any register that changed since the last pass.
func Run(ctx context.Context, h *hub.Hub, today func() population.Date, log *slog.Logger) {
	const every = 5 * time.Second
	for rest := every; h.Pacer().Sleep(ctx, rest); {
		began := time.Now()
		_, err := ProvinceTotals(ctx, submissions.FromHub(h), today(), today())
		h.NoteJob("figures", i18n.Text{Vi: "Tính số liệu thống kê", En: "Computing the figures"}, err)
		if err != nil && ctx.Err() == nil {
			log.Debug("cannot precompute figures", "error", err)
		}
		rest = min(max(every, 9*time.Since(began)), 2*time.Minute)
	}
}
