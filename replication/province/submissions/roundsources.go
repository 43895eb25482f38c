package submissions

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/lib/runner"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/docstore"
	"tramxa/replication/hub"
	"tramxa/replication/link"
	"tramxa/replication/province/borders"
)

// This file reads rounds: a hub from its registers, a district and the nation from summaries.

// roundsKey is a key of hub.CachedResult.
type roundsKey struct{}

func (r *hubReader) rounds(ctx context.Context, count func(*Round) bool) ([]*Round, error) {
	orders, err := roundOrders.List(r.v, docstore.Range{})
	if err != nil {
		return nil, err
	}
	list := []*Round{}
	for _, o := range orders {
		d, err := round.Decode(o.Value.Definition)
		if err == nil {
			d, err = d.Corrected(o.Value.Correction)
		}
		if err != nil {
			return nil, err
		}
		list = append(list, &Round{Key: d.Key(), Definition: d, Ended: o.Value.Ended})
	}
	// A postponed book takes part in rounds, and its later month must not pass for a succession.
	all := &hubReader{h: r.h, v: r.v, background: r.background, noWait: r.noWait, allBooks: true}
	return communeRounds(ctx, all, r.h.Now(), list, count)
}

func (r *hubReader) roundsOf(k *summary.Station) (all round.Reports, err error) {
	row := r.rows[k.Station]
	b, err := r.bookRounds(row)
	if err == nil {
		all.List, err = hub.CachedResult(r.h, r.v, row, roundsKey{}, b.list)
	}
	record, err2 := hub.HealthRecords.Get(r.v, hub.StationKey(k.Station))
	health := record.Value.Decoded()
	all.Held = health.Held
	_, failed := health.Checks.Find(runner.CheckPrefix + link.RoundsDocument.Name)
	all.Unable = failed || row.Contact != 0 && len(health.Checks) == 0 && !health.Stale // releases up to 0.4.0 send no checks
	return all, cmp.Or(err, err2)
}

// packRounds returns the province's totals for the nation. It leaves out the communes' counts, because the
// nation also has their persons, and could match a change in a small count with one of them.
func (r *hubReader) packRounds(ctx context.Context) ([]byte, error) {
	reported := func(one *Round) bool { return one.Definition.IsReported(r.today()) }
	list, err := r.rounds(ctx, reported)
	var all round.Reports
	for _, one := range list {
		if reported(one) {
			all.List = append(all.List, round.Report{Definition: one.Definition, Result: one.Result, Open: one.Open, Unticked: true, Communes: one.Communes, Complete: one.Complete})
		}
	}
	return all.Pack(), err
}

func (r *districtReader) rounds(ctx context.Context, count func(*Round) bool) ([]*Round, error) {
	return communeRounds(ctx, r, r.now, nil, count)
}

func (r *districtReader) roundsOf(k *summary.Station) (round.Reports, error) {
	s, err := r.summaryOf(k.Station, population.PeriodOf(r.today())+1) // as in read
	if s == nil {
		return round.Reports{}, err
	}
	all := round.UnpackReports(s.Rounds)
	all.Unable = all.Unable || k.Editions == nil // releases up to 0.4.0 send no editions
	return all, err
}

func (r *districtReader) countRound(_ context.Context, k *summary.Station, one round.Report, _ borders.Assignment) (roundCount, error) {
	if one.Result == nil {
		return roundCount{}, nil
	}
	return roundCount{whole: one.Result, communes: map[string]*round.Tally{k.Unit: &one.Result.Total}}, nil
}

func (r *provinceReader) rounds(_ context.Context, count func(*Round) bool) ([]*Round, error) {
	return provinceRounds([]*provinceReader{r}, count), nil
}

func (v *provincesView) rounds(_ context.Context, count func(*Round) bool) ([]*Round, error) {
	var all []*provinceReader
	for _, part := range v.parts {
		all = append(all, part.provinces...)
	}
	return provinceRounds(all, count), nil
}

// provinceRounds implements View.rounds for the nation. A province that does not report a round is missing,
// because the nation cannot tell whether it runs one.
func provinceRounds(provinces []*provinceReader, count func(*Round) bool) []*Round {
	sent := make([]round.Reports, len(provinces))
	for i, p := range provinces {
		if p.head != nil {
			sent[i] = round.UnpackReports(p.head.Rounds)
		}
	}
	list := withReported(nil, sent)
	for _, r := range list {
		for i, p := range provinces {
			progress := sent[i].Find(r.Key)
			if progress.Definition != nil {
				r.Provinces, r.Variants = append(r.Provinces, p.Name), append(r.Variants, progress.Definition)
			}
			if !count(r) {
				continue
			}
			silent := !p.Contact.IsZero() && isSilent(p.Contact.Unix(), p.calendar, p.now)
			part := RoundPart{Unit: borders.Unit{Code: p.Code, Name: p.Name}, State: r.add(progress, silent)}
			if progress.Result != nil {
				part.add(part.State, &progress.Result.Total)
			}
			if part.State != RoundSilent {
				r.Complete += progress.Complete
			}
			r.Parts, r.Communes = append(r.Parts, part), r.Communes+cmp.Or(progress.Communes, p.Communes, 1)
		}
		wording := r.Definition.Form.Wording()
		if slices.ContainsFunc(r.Variants, func(d *round.Definition) bool { return !maps.Equal(d.Form.Wording(), wording) }) {
			r.Definition = r.Variants[0].Original() // one province's words must not head the answers of the others
		} else if !slices.ContainsFunc(r.Variants, func(d *round.Definition) bool {
			return d.Title != r.Definition.Title || d.Closes != r.Definition.Closes || d.Sample != r.Definition.Sample
		}) {
			r.Variants = nil
		}
	}
	return list
}
