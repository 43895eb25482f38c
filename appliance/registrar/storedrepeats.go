package registrar

import (
	"cmp"
	"context"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/rules"
)

// A StoredRepeat is a pair of live entries that seem to record one event, and that both count.
type StoredRepeat struct {
	First, Second population.LiveEntry
	Unsure        bool // the entries read as two events: twins, or a fitting and its replacement
}

// StoredRepeats returns the repeats that no user has declared to be two events, the newest first. It reads all the
// register's events, except the kinds that the rules or the reports never count twice.
func StoredRepeats(v *register.View) (list []StoredRepeat, err error) {
	err = eachPossibleRepeat(v, func(l population.LiveEntry) {
		if repeat, ok := StoredRepeatOf(v, l); ok {
			list = append(list, repeat)
		}
	})
	slices.SortFunc(list, func(a, b StoredRepeat) int { return cmp.Compare(b.Second.Seq, a.Second.Seq) })
	return list, err
}

// The kinds of entries that can count twice.
var (
	repeatableEvents = []population.Kind{population.KindBirth, population.KindArrival, population.KindMarriage, population.KindDivorce}
	repeatableHealth = []population.Kind{population.KindContraceptionStarted, population.KindPregnancyEnded, population.KindHealthChecked}
)

// eachPossibleRepeat calls fn for the live entries for which isPossibleRepeat is true.
func eachPossibleRepeat(v *register.View, fn func(population.LiveEntry)) error {
	err := v.EntriesAfter(0, func(l population.LiveEntry) bool {
		fn(l)
		return true
	}, repeatableEvents...)
	if err != nil {
		return err
	}

	// Health entries are read person by person, because a ward has no memory for all its yearly checks.
	for _, id := range v.IDsWithEntries(population.TypeHealth) {
		live := v.LiveEntries(population.Ref{Type: population.TypeHealth, ID: id})
		for _, l := range live {
			if isNearItsLike(l, live) {
				fn(l)
			}
		}
	}
	return v.Err()
}

// isPossibleRepeat reports whether the live entry l is worth passing to StoredRepeatOf.
func isPossibleRepeat(v *register.View, l population.LiveEntry) bool {
	if slices.Contains(repeatableEvents, l.Entry.Kind()) {
		return l.Entry.Counted() != 0
	}

	return slices.ContainsFunc(l.Entry.Refs(), func(ref population.Ref) bool {
		return ref.Type == population.TypeHealth && isNearItsLike(l, v.LiveEntries(ref))
	})
}

// isNearItsLike reports whether l is a health entry that counts, and that may repeat another of its kind among the
// person's health entries. For example, checks on 2 and 20 May are near, but those of two years are not.
func isNearItsLike(l population.LiveEntry, health []population.LiveEntry) bool {
	kind := l.Entry.Kind()
	if !slices.Contains(repeatableHealth, kind) || l.Entry.Counted() == 0 {
		return false
	}

	return slices.ContainsFunc(health, func(o population.LiveEntry) bool {
		return o.Seq != l.Seq && o.Entry.Kind() == kind && mayRepeat(l.Entry, o.Entry.When())
	})
}

// mayRepeat reports whether the health entry e is near enough to an event of the given day to be listed as its repeat.
// A stored replacement does not say whether a user stated it, so listing a whole year's would question every real one.
func mayRepeat(e population.Entry, day population.Date) bool {
	if start, ok := e.(population.ContraceptionStarted); ok && start.How != timeline.HowReplaced {
		return timeline.MayBeOneStart(start.Method, day, start.Date)
	}
	return timeline.Near(e.Kind(), day, e.When())
}

// StoredRepeatOf pairs l with the older entry whose event it may count again.
func StoredRepeatOf(v timeline.MergedBook, l population.LiveEntry) (_ StoredRepeat, ok bool) {
	e, persons := l.Entry, population.Subjects(l.Entry)
	confirmed := e.CommonFields().Confirmed
	if len(persons) == 0 || hasConfirmation(confirmed, rules.RepeatRule) {
		return StoredRepeat{}, false
	}
	p := v.Person(timeline.CanonicalID(v, persons[0]))
	if p == nil {
		return StoredRepeat{}, false
	}
	if birth, ok := e.(population.Birth); ok {
		birth.Child.Facts = p.Facts // twins may have got their names since
		e = birth
	}
	counts := func(l population.LiveEntry) bool {
		if start, ok := l.Entry.(population.ContraceptionStarted); ok {
			return start.How != timeline.HowInUse && slices.ContainsFunc(timeline.ForPerson(v, p.ID).Spells, func(m timeline.MethodUse) bool { return m.Seq == l.Seq })
		}
		return !timeline.IsRepeatedEvent(v, l, p.ID)
	}
	found := timeline.Recorded(v, e, l.Seq)
	for _, other := range timeline.OtherEntrances(v, e, population.Yes) {
		found = append(found, other.LiveEntry)
	}
	sure := len(found)
	if birth, ok := e.(population.Birth); ok && !hasConfirmation(confirmed, rules.TwinRule) {
		found = append(found, timeline.PresumedTwins(v, birth)...)
	}
	for _, other := range timeline.OtherEntrances(v, e, population.Maybe) {
		found = append(found, other.LiveEntry)
	}
	// The forms of release 0.5.0 stored a fitting's second report as a replacement, so only a user can tell which it is.
	if start, ok := e.(population.ContraceptionStarted); ok && start.How == timeline.HowReplaced {
		start.How = timeline.HowNew
		found = append(found, timeline.Recorded(v, start, l.Seq)...)
	}
	for i, first := range found {
		if e.Kind() == population.KindContraceptionStarted && !mayRepeat(e, first.Entry.When()) {
			continue
		}
		if first.Seq < l.Seq && counts(first) && counts(l) && !areDistinct(v, p.ID, population.Subjects(first.Entry)[0]) {
			return StoredRepeat{First: first, Second: l, Unsure: i >= sure}, true
		}
	}
	return StoredRepeat{}, false
}

// areDistinct reports whether a user has declared two records to be different persons.
func areDistinct(v timeline.Book, a, b population.ID) bool {
	return slices.ContainsFunc(timeline.LiveEntries(v, population.TypePerson, a), func(l population.LiveEntry) bool {
		e, ok := l.Entry.(population.SamePersonUndone)
		return ok && (e.Canonical == a && e.Other == b || e.Canonical == b && e.Other == a)
	})
}

// MarkAnotherEvent records that the entry seq is another event than the one that it seems to repeat. That changes no
// figure. If the entry is not the second of a StoredRepeat, it does nothing and returns the zero Result.
func (r *Registrar) MarkAnotherEvent(ctx context.Context, actor uint32, seq uint64) (a Result, err error) {
	err = r.RunSteps(ctx, actor, 1, func(b Batch, _ int) (err error) {
		e, live := b.View().Entry(seq)
		if !live {
			return nil
		}
		if _, ok := StoredRepeatOf(b.View(), population.LiveEntry{Seq: seq, Entry: e}); !ok {
			return nil
		}
		common, answer := e.CommonFields(), rules.AnotherEvent()[0]
		common.Confirmed = append(slices.Clip(common.Confirmed), answer)
		amendment := population.Amendment{Target: seq, By: population.WithCommonAndPeriod(e, common, e.Counted())}
		a, err = b.Record(Command{Entries: []population.Entry{amendment}, ConfirmAll: answer.Reason})
		return err
	})
	return a, err
}
