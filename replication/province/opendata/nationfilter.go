package opendata

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/submissions"
)

// A draft holds the totals that a province's open data and yearbooks would hide.
type draft struct {
	built  time.Time
	totals map[int]disclosure.Totals // by year
}

// Building a draft reads all years of the province's communes. Warm rebuilds it after refreshAge, and a
// request only after maxAge.
const (
	refreshAge = 12 * time.Hour
	maxAge     = 24 * time.Hour
)

// NewFilter returns the disclosure filter for r, the totals of the scope s. It hides at least what the nation's
// open data hide, and the totals that each province would hide in its own open data and yearbooks.
func (n *Nation) NewFilter(ctx context.Context, s submissions.Scope, r *indicator.Region) *disclosure.Filter {
	if s.Level == coverage.Province {
		return n.provinceFilter(ctx, s, r)
	}
	partOf := make(map[string]string) // by province
	all, err := n.Scopes(ctx)
	for _, part := range r.Parts {
		inside, _ := s.PartScope(all, part.Code)
		for _, code := range inside.Provinces {
			partOf[code] = part.Code
		}
	}
	f := disclosure.NewFilter(r, func(year int) (map[disclosure.Key]bool, error) {
		return n.publishedKeys(year, partOf)
	})
	f.SetInner(func(year int) (map[string][]disclosure.Totals, error) {
		parts := make(map[string][]disclosure.Totals)
		for _, p := range all {
			if part, ok := partOf[p.Code]; ok && p.Level == coverage.Province && hasBook(r, part) {
				d, err := n.draftOf(ctx, p, maxAge)
				if err != nil {
					return nil, err
				}
				parts[part] = append(parts[part], d.totals[year])
			}
		}
		return parts, err
	})
	return f
}

func hasBook(r *indicator.Region, code string) bool {
	part, _ := r.Find(code)
	return len(part.Months) > 0
}

// provinceFilter returns the filter that a province's hub would use for the same data.
func (n *Nation) provinceFilter(ctx context.Context, s submissions.Scope, r *indicator.Region) *disclosure.Filter {
	f := disclosure.NewFilter(r, func(year int) (map[disclosure.Key]bool, error) {
		keys, err := n.publishedKeys(year, map[string]string{s.Code: ""})
		y, failed := read(ctx, s.Source, submissions.VietnamDate(n.Now()), Year(year), nil)
		if errors.As(failed, new(*i18n.Error)) { // the year has no open data
			return keys, err
		}
		for _, m := range measures(y) {
			for p := range m.Cells() {
				what, age := m.label(p[2])
				if m.Hidden(p) {
					keys[disclosure.Key{Place: y.codeOf(p[0]), Measure: what, Sex: p[1], Age: slices.Index(ages, age)}] = true
				}
			}
		}
		return keys, cmp.Or(err, failed)
	})
	f.SetEditions(func(int) (disclosure.Editions, error) { return nil, nil })
	return f
}

// publishedKeys returns the counts that the nation's file of a year hides for the provinces in places, which
// maps their codes to the Place of the keys.
func (n *Nation) publishedKeys(year int, places map[string]string) (map[disclosure.Key]bool, error) {
	keys := make(map[disclosure.Key]bool)
	file, err := published(n.Store, year)
	if file == nil || err != nil {
		return keys, err
	}
	return keys, eachHidden(file, func(level string, k disclosure.Key) {
		if place, ok := places[k.Place]; ok && level == "province" {
			k.Place = place
			keys[k] = true
		}
	})
}

// Warm builds the drafts that the filters need, so that no request waits for them. It does nothing for those
// that are fresh.
func (n *Nation) Warm(ctx context.Context) error {
	all, err := n.Scopes(ctx)
	if err != nil {
		return err
	}
	today := submissions.VietnamDate(n.Now())
	country, err := figures.ProvinceTotals(ctx, all[0].Source, today, today)
	if err != nil {
		return err
	}
	for _, part := range country.Parts {
		if province, ok := all[0].PartScope(all, part.Code); ok && len(part.Months) > 0 {
			_, failed := n.draftOf(ctx, province, refreshAge)
			err = errors.Join(err, failed)
		}
	}
	return err
}

// draftOf returns a draft of a province that is younger than age and from the current month.
func (n *Nation) draftOf(ctx context.Context, province submissions.Scope, age time.Duration) (draft, error) {
	now := n.Now()
	cached := func() (draft, bool) {
		value, _ := n.drafts.Load(province.Code)
		d, ok := value.(draft)
		return d, ok && now.Sub(d.built).Abs() < age && submissions.DueMonth(now) == submissions.DueMonth(d.built)
	}
	if d, ok := cached(); ok {
		return d, nil
	}
	n.building.Lock()
	defer n.building.Unlock()
	if d, ok := cached(); ok {
		return d, nil
	}
	d, today := draft{now, make(map[int]disclosure.Totals)}, submissions.VietnamDate(now)
	for day := today; ; day = Year(int(day.Year) - 1).To.Last() {
		r, err := figures.ProvinceTotals(ctx, province.Source, today, day)
		if err == nil && (len(r.Months) == 0 || r.First.Year() > int(day.Year)) {
			break
		} else if err == nil {
			f := n.provinceFilter(ctx, province, r)
			d.totals[int(day.Year)] = f.HiddenTotals(int(day.Year))
			err = f.Err()
		}
		if err != nil {
			return draft{}, fmt.Errorf("province %s: %w", province.Code, err)
		}
	}
	if len(d.totals) > 0 { // otherwise its summaries may still arrive
		n.drafts.Store(province.Code, d)
	}
	return d, nil
}
