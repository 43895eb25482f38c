package query

import (
	"context"

	"tramxa/appliance/lib/i18n"
)

// Run answers a question.
func Run(ctx context.Context, src Source, q Question) (*Table, error) {
	p, err := newPlan(ctx, src, q, false)
	if err != nil {
		return nil, err
	}
	s := &scanner{plan: p}
	if err := s.run(ctx); err != nil {
		return nil, err
	}
	return s.table()
}

// Describe returns the Sentence that the table for q would have, without counting. Like [Run], it fails if
// src lacks a place that q names.
func Describe(ctx context.Context, src Source, q Question) (i18n.Text, error) {
	p, err := newPlan(ctx, src, q, false)
	if err != nil {
		return i18n.Text{}, err
	}
	return p.q.sentence(p.today, p.placeNames), nil
}

// Places returns the values of the fields of kind Place at the time of q. It ignores q's filters.
func Places(ctx context.Context, src Source, q Question) (map[string][]Value, error) {
	p, err := load(ctx, src, q, true)
	if err != nil {
		return nil, err
	}
	places := make(map[string][]Value)
	for _, f := range Fields(Persons) {
		if f.Kind != Place {
			continue
		}
		a, _ := p.placeAxis(f)
		for i, v := range a.values {
			if a.listed[i] {
				places[f.Code] = append(places[f.Code], v)
			}
		}
	}
	return places, nil
}
