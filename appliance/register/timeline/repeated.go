//go:build !js

package timeline

import (
	"slices"

	"tramxa/appliance/population"
)

// A MergedBook is an IndexedBook that also knows into whom a duplicate was merged. A register.View is one.
type MergedBook interface {
	IndexedBook
	MergedInto(id population.ID) population.ID
}

// IsRepeatedEvent reports whether the entry l about the person id repeats an earlier one that was
// written for a duplicate of that person or of the spouse. It handles the groups Event and Health, except
// moves inside the commune and the kinds that a timeline [Derives], which it counts once by itself.
func IsRepeatedEvent(b MergedBook, l population.LiveEntry, id population.ID) bool {
	k := l.Entry.Kind()
	if g := population.GroupOf(l.Entry); g != population.Event && g != population.Health {
		return false
	}
	if k == population.KindMoveInside || Derives(k) {
		return false
	}
	mine := population.Subjects(l.Entry)
	if !slices.ContainsFunc(mine, func(o population.ID) bool { return b.MergedInto(o) != 0 || len(b.Duplicates(o)) > 0 }) {
		return false
	}
	records := MergedIDs(b, CanonicalID(b, id))
	t := population.TypePerson
	if k.Group() == population.Health {
		t = l.Entry.Refs()[0].Type
	} else if k != population.KindMarriage && k != population.KindDivorce { // which a duplicate of the spouse may repeat too
		mine = slices.DeleteFunc(mine, func(o population.ID) bool { return !slices.Contains(records, o) })
	}
	per := population.EffectivePeriod(l.Entry)
	return slices.ContainsFunc(live(b, t, records), func(o population.LiveEntry) bool {
		otherPer := population.EffectivePeriod(o.Entry)
		earlier := otherPer < per || otherPer == per && o.Seq < l.Seq
		if o.Entry.Kind() != l.Entry.Kind() || !earlier {
			return false
		}
		theirs := population.Subjects(o.Entry)
		// The two entries must name different records of one person.
		twice := slices.ContainsFunc(mine, func(x population.ID) bool {
			return slices.ContainsFunc(theirs, func(y population.ID) bool { return x != y && CanonicalID(b, x) == CanonicalID(b, y) })
		})
		return twice && same(b, o, l, records)
	})
}

// same reports whether two entries of one kind, written for duplicates of one person, describe one event.
// Unlike [Recorded], it decides how stored entries count, so it must not change.
func same(b Book, first, second population.LiveEntry, records []population.ID) bool {
	within := Near(first.Entry.Kind(), first.Entry.When(), second.Entry.When())
	switch e := first.Entry.(type) {
	case population.Birth, population.Death:
		return true
	case population.Marriage, population.Divorce, population.PregnancyEnded:
		return within
	case population.HealthChecked:
		return e.What == second.Entry.(population.HealthChecked).What && within
	case population.Arrival, population.Departure:
		// One move opened, or closed, two stays that overlap.
		var stays []population.Stay
		for _, s := range staysOf(b, records) {
			if s.FromSeq == first.Seq || s.FromSeq == second.Seq || s.ToSeq == first.Seq || s.ToSeq == second.Seq {
				stays = append(stays, s)
			}
		}
		ended := func(s, o population.Stay) bool {
			return s.Out == population.CauseDeparture && s.To.After(o.From) != population.Yes
		}
		return len(stays) == 2 && !ended(stays[0], stays[1]) && !ended(stays[1], stays[0])
	}
	return within && slices.Equal(population.CodeFields(first.Entry), population.CodeFields(second.Entry))
}
