package facts

import (
	"slices"

	"tramxa/appliance/population"
)

// A revision says that a record changed whether a person counts at the end of the month From or later, or
// with which sex or birth date. Persons whose records only ever added events have none.
type revision struct {
	Person uint32
	Seq    uint32 // 0 if the revision is the difference between StatedHistory and HistoryOf
	From   population.Period
}

// Revised returns the sorted ids of the persons whom the records after seq may have added to or removed
// from the population at the end of the month per, or given another sex or birth date. If stated is true,
// it includes those for whom StatedHistory and HistoryOf differ by then.
func (f *Facts) Revised(seq uint64, per population.Period, stated bool) (ids []population.ID) {
	for _, r := range f.revisions {
		if r.From <= per && (uint64(r.Seq) > seq || stated && r.Seq == 0) {
			ids = append(ids, f.Persons[r.Person])
		}
	}
	for _, block := range f.During(0, per) {
		for i := len(block) - 1; i >= 0 && uint64(block[i].Seq) > seq; i-- {
			if block[i].Marks.Has(Enters | Leaves) {
				ids = append(ids, f.Persons[block[i].Person])
			}
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// A version holds what decides how a person counts in the population, as of one record.
type version struct {
	sex             population.Sex
	born            population.Date
	stated, counted History
}

// versionOf returns the version of p, whose entries are live.
func versionOf(p population.Person, live []population.LiveEntry) version {
	x := version{sex: p.Sex, born: p.Born, stated: StatedHistory(&p)}
	if p.Exists() {
		p.Stays = slices.Clone(p.Stays)
		clampPeriods(&p)
		x.counted = asResident(StatedHistory(&p), &p, live)
	}
	return x
}

// firstDifference returns the first month at whose end the person is present in only one of a and b, or
// in either if all is true. It returns Open if there is none.
func firstDifference(a, b History, all bool) population.Period {
	first := Open
	for _, h := range []History{a, b} {
		for _, t := range h {
			if x, y := a.At(t.Period).Present, b.At(t.Period).Present; x != y || all && x {
				first = min(first, t.Period)
			}
		}
	}
	return first
}

// revisions appends the revisions of a person. r is nil if no live entry registers the person.
func (d *deriver) revisions(id population.ID, r *record) {
	ref := population.Ref{Type: population.TypePerson, ID: id}
	seqs := d.v.Revisions(ref)
	add := func(seq uint64, from population.Period) {
		if from != Open {
			d.rows.revisions = append(d.rows.revisions, revision{d.persons.number(id), uint32(seq), from})
		}
	}
	if r != nil {
		now := versionOf(*r.Person, r.live)
		if slices.Equal(now.stated, now.counted) && onlyAdded(r, seqs) {
			return
		}
		add(0, firstDifference(now.stated, now.counted, false))
	}
	var was version
	for _, seq := range seqs {
		live := d.v.LiveAsOf(ref, seq)
		is := versionOf(population.FoldPerson(id, live), live)
		other := was.sex != is.sex || was.born != is.born
		add(seq, min(firstDifference(was.stated, is.stated, other), firstDifference(was.counted, is.counted, other)))
		was = is
	}
}

// onlyAdded reports whether each of the records seqs only added to the end of r's history.
func onlyAdded(r *record, seqs []uint64) bool {
	return !returned(r.Person) && slices.EqualFunc(population.InFoldOrder(r.live), seqs, func(l population.LiveEntry, seq uint64) bool {
		return l.Seq == seq && l.Entry.Kind() != population.KindSamePersonUndone &&
			!changes(l.Entry, population.FieldSex, population.FieldBorn, population.FieldResidence)
	})
}
