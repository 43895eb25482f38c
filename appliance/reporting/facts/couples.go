package facts

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register/entail"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/reporting/screening"
)

// CoupleExamined reports whether a couple was counseled and examined before the wedding: the report of the
// wedding says so, or the register has a premarital check of each spouse.
func (d *Detail) CoupleExamined() bool { return d.Counselled || d.BothExamined }

// bothExamined reports whether r and the spouse in r's wedding l each had a premarital check before it. It reads
// only the entries' dates, so their sources and the order in which they were entered do not matter.
func (d *deriver) bothExamined(r *record, l population.LiveEntry) bool {
	wedding := l.Entry.(population.Marriage)
	if !screening.BeforeWedding(d.timelines, timeline.CanonicalID(d.v, r.ID), wedding.Date) {
		return false
	}

	spouse := d.spouseIn(r, l)
	if spouse == 0 || d.countsWithOwnMark(spouse) {
		return false
	}
	return screening.BeforeWedding(d.timelines, timeline.CanonicalID(d.v, spouse), wedding.Date)
}

// spouseIn returns whom r married in the wedding l, or 0 if the spouse is not in the register. The entry lacks a spouse
// who arrived after it was written. She is then the one whom r has until his next wedding or divorce.
func (d *deriver) spouseIn(r *record, l population.LiveEntry) population.ID {
	wedding := l.Entry.(population.Marriage)
	switch {
	case wedding.A != r.ID:
		return wedding.A
	case wedding.B != 0:
		return wedding.B
	}

	entries := population.InFoldOrder(r.live)
	end := slices.IndexFunc(entries, func(o population.LiveEntry) bool { return o.Seq == l.Seq }) + 1
	for ; end < len(entries); end++ {
		if kind := entries[end].Entry.Kind(); kind == population.KindMarriage || kind == population.KindDivorce {
			break
		}
	}
	married := population.FoldPerson(r.ID, entries[:end])
	if !married.Exists() {
		return 0
	}
	return d.v.SpouseOf(&married)
}

// countsWithOwnMark reports whether a spouse has a separate entry of the wedding that is marked as counseled. The couple
// then counts with that entry; see completesWedding.
func (d *deriver) countsWithOwnMark(spouse population.ID) bool {
	own, ok := entail.LastMarriage(d.v, spouse)
	return ok && own.B == 0 && own.Counselled && !entail.IsSecondHalf(own)
}
