package facts

import (
	"math"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register/timeline"
)

// A state holds a person's traits from the end of a period until the next state. It lacks the household's flags.
type state struct {
	from population.Period
	Traits
	reported   Status
	statedBorn population.Date
	statedSex  population.Sex
}

// findStates sets d.states to those of r, from the first transition on. It evaluates the traits in every
// period in which they or the location may change.
func (d *deriver) findStates(r *record) {
	cuts := timeline.Changes{Months: d.cuts[:0]}
	d.timelines.AddChanges(&cuts, r.ID)
	for _, s := range r.stated {
		cuts.Months = append(cuts.Months, s.Period)
		if s.To.Present {
			for _, h := range d.home(s.To.Household).heads {
				cuts.Months = append(cuts.Months, h.from)
			}
		}
	}
	for _, s := range r.history {
		cuts.Months = append(cuts.Months, s.Period)
	}
	records := timeline.MergedIDs(d.v, r.ID)
	recorded := slices.ContainsFunc(records, func(id population.ID) bool { return d.v.Health(id) != nil })
	health := d.timelines.HealthEntries(r.ID)

	d.states = d.states[:0]
	var spouseOf *population.Person // the state for which cuts has the spouse's changes
	for per := r.stated[0].Period; per != Open; {
		then := r.stateIn(per, population.EffectivePeriod)
		if spouseOf == nil || spouseOf.Last != then.Last || spouseOf.Facts != then.Facts || len(records) > 1 {
			d.timelines.AddSpouseChanges(&cuts, then, per)
			spouseOf = then
		}
		reported := statusOf(d.timelines, then, per)
		actual := reported
		if per < cuts.Settled || r.Same != 0 || len(records) > 1 {
			p := r.stateIn(per, timeline.StateMonth)
			actual = statusOf(d.byDate, p, per)
			if p.Last != then.Last || p.Facts != then.Facts {
				d.timelines.AddSpouseChanges(&cuts, p, per)
			}
		}
		s := state{per, d.traits(r.Person, then, per).With(actual), reported, then.Born, knownSex(then.Sex)}
		s.Flags |= when(recorded, HealthRecorded)
		for _, l := range health {
			if e, ok := l.Entry.(population.HealthChecked); ok && e.What != 0 && timeline.StateMonth(l.Entry) <= per {
				month := timeline.StateMonth(l.Entry)
				s.Checks |= 1 << (e.What - 1)
				s.LastPrenatal = max(s.LastPrenatal, when(e.What == checkPrenatal, month))
				s.LastElderly = max(s.LastElderly, when(e.What == CheckElderly, month))
			}
		}
		d.states = append(d.states, s)

		next := Open
		// A pregnancy lapses without an entry, and a duplicate's status depends on the record that remains.
		if (actual.Flags | reported.Flags).Has(Pregnant) || r.Same != 0 && per < r.stated[len(r.stated)-1].Period+timeline.LapseMonths {
			next = per + 1
		}
		for _, c := range cuts.Months {
			if c > per {
				next = min(next, c)
			}
		}
		per = next
	}
	d.cuts = cuts.Months
}

// traits returns the traits of a person at the end of a period, without the Status. now is the person's current state, and
// then that of the period.
func (d *deriver) traits(now, then *population.Person, per population.Period) Traits {
	children := d.timelines.Children(then, per)
	small := func(n int) uint8 { return uint8(min(n, math.MaxUint8)) }
	return Traits{
		Born: now.Born, Sex: knownSex(now.Sex),
		Ethnicity: then.Ethnicity, Education: then.Education, Residence: d.v.ResidenceOf(then), Relation: then.Relation,
		Children: small(children.Total), Sons: small(children.Sons), Daughters: small(children.Daughters),
		Flags: when(then.Insurance != "", Insured) | when(then.Number != "", Numbered) | when(children.Known, ChildrenKnown),
	}
}

// statusOf returns the status at the end of a period of a person whose state is then p.
func statusOf(r *timeline.Reader, p *population.Person, per population.Period) Status {
	health := r.StatusIn(p, per)
	s := Status{Marital: r.MaritalStatus(p, per), Flags: when(health.Pregnancy != nil, Pregnant)}
	s.WedFrom, s.WedTo = r.Wedding(p, per)
	if health.Method != nil {
		s.Method = health.Method.Method
	}
	return s
}

func knownSex(s population.Sex) population.Sex { return when(s <= population.Female, s) }

// traitsIn returns the current person's reported traits at the end of a period, or the first ones if that is too early.
func (d *deriver) traitsIn(per population.Period) Traits {
	i := len(d.states) - 1
	for i > 0 && d.states[i].from > per {
		i--
	}
	return d.states[i].With(d.states[i].reported)
}

// spells appends the spells of r, joining consecutive states that are equal.
func (d *deriver) spells(r *record) {
	for i, s := range d.states {
		at, list, newborn := r.history.At(s.from), &d.rows.Residents, false
		if !at.Present {
			if at, list = r.stated.At(s.from), &d.rows.Visitors; !at.Present {
				continue
			}
			s.Residence = r.history.last(s.from).visitor
			newborn = i == 0 && r.history[0].Cause == population.CauseBirth && r.history[0].visitor != 0
		}
		s.Flags |= d.home(at.Household).flagsOf(r.ID, s.from)
		row := Spell{
			Person: d.persons.number(r.ID), Household: d.households.number(at.Household), Area: uint16(d.areas.number(at.Area)),
			From: s.from, To: Open, Traits: s.Traits, Reported: s.reported, StatedBorn: s.statedBorn, StatedSex: s.statedSex,
			Newborn: newborn,
		}
		if i+1 < len(d.states) {
			row.To = d.states[i+1].from
		}
		if n := len(*list); n > 0 && (*list)[n-1].To == row.From {
			last := (*list)[n-1]
			last.From, last.To = row.From, row.To
			if last == row {
				(*list)[n-1].To = row.To
				continue
			}
		}
		*list = append(*list, row)
	}
}
