package hubpages

import (
	"cmp"
	"context"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/movers"
	"tramxa/replication/province/submissions"
)

// DashboardData returns what the statistics pages and the yearbook show of a province.
func DashboardData(l *movers.Matcher, s figures.Snapshot) dashboard.Data {
	data := snapshotData(s)
	if l != nil {
		r := l.Result()
		data.Surplus = func(month population.Period) (int, bool) {
			if r == nil {
				return 0, false
			}
			return r.Surplus.At(month), true
		}
	}
	data.Publisher = strings.TrimSpace(submissions.SenderName + " " + s.Name)
	return data
}

func snapshotData(s figures.Snapshot) dashboard.Data {
	return dashboard.Data{Region: s.Region, Shapes: s.Shapes, BorderChanges: s.BorderChanges, Coverage: s.Cover, Reports: s.Reports,
		OwnTotal: s.OwnTotal, PartMissing: s.PartMissing, Pilots: s.Pilots, Registers: s.Registers, Plan: targetsOf(s.Plan)}
}

// DashboardData returns what the statistics pages and the yearbook show of a scope, whose totals are in s.
func (t *Tier) DashboardData(ctx context.Context, scope submissions.Scope, s figures.Snapshot) (dashboard.Data, error) {
	all, err := t.h.scopes(ctx)
	if err != nil {
		return dashboard.Data{}, err
	}
	return t.h.dashboardData(ctx, selection{Scope: scope, all: all}, s)
}

func (h *hubPages) dashboardData(ctx context.Context, scope selection, s figures.Snapshot) (data dashboard.Data, err error) {
	if h.tier == nil {
		return DashboardData(h.o.Movers.Ledger, s), nil
	}
	data = snapshotData(s)
	data.Level, data.ScopeOf, data.Publisher = scope.Level, scope.partScope, h.o.Place
	data.Wordings = append([]string{"tier", string(h.tier.Level)}, scopeWordings(scope.Level)...)
	if h.matcher != nil && (scope.Level == coverage.Nation || scope.Level == coverage.Regions) {
		data.Surplus = h.nationalSurplus(ctx, scope, s)
	}
	data.Shapes, err = figures.ScopeOutlines(h.store, scope.all, scope.Scope)
	return data, err
}

func (h *hubPages) addFigures() {
	if h.store == nil {
		return
	}
	read := func(ctx context.Context, v *localui.Visit, day population.Date, show func(dashboard.Data) error) error {
		scope := selectionOf(ctx)
		source, err := h.sumSource(scope, report.Months{})
		if err != nil {
			return localui.ErrNotFound
		}
		return figures.Read(ctx, source, submissions.VietnamDate(h.o.Now()), day, func(s figures.Snapshot) error {
			data, err := h.dashboardData(ctx, scope, s)
			if err != nil {
				return err
			}
			data.Concerns = func(code string, m report.Months) ([]dashboard.Concern, error) {
				outdated, err1 := h.editionConcerns(ctx, v, m)
				others, err2 := h.concerns(ctx, v, code)
				return append(outdated, others...), cmp.Or(err1, err2)
			}
			return show(data)
		})
	}
	var progress func(*localui.Visit) (dashboard.Rollout, error)
	if h.o.Stations.Office != nil {
		progress = h.progress
	}
	pages := dashboard.Pages(dashboard.Options{Site: h.Site, Summaries: h.tier != nil, Read: read, Rollout: progress, PlacesPath: localui.OutlinesPath,
		CanEditPlaces: func(v *localui.Visit) bool { return h.may(v, manage) },
		IsExternal:    func(v *localui.Visit) bool { return !h.may(v, seeWork) }})
	for pattern, page := range pages {
		h.handleScoped(pattern, seeFigures, page)
	}
	h.handleScoped("GET "+dashboard.CoveragePath, seeFigures, h.coveragePage)
	h.handle("GET "+localui.OutlinesPath, manage, h.outlines)
	h.handle("POST "+localui.OutlinesPath, manage, h.outlines)
}
