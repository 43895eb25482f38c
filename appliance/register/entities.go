package register

import (
	"encoding/binary"
	"slices"

	"tramxa/appliance/population"
)

// This file reads the entities added by data level 2. Only health has a state row, because
// reports read it for every woman. The other entities are folded on each read.

// Health returns the stored state of a person's contraception and pregnancy entries, or nil if there
// are none. That state ignores births, spouses and duplicates, so it serves only as an index; package
// timeline computes the full history.
func (v *View) Health(person population.ID) *population.HealthState {
	if v.refuses(person) {
		return nil
	}
	h, err := state(v.book.rows, tabHealth, person, parseHealth)
	v.setErr(err)
	return h
}

// EachHealth calls fn for each stored health state in id order, until fn returns false.
func (v *View) EachHealth(fn func(*population.HealthState) bool) error {
	return walk(v, tabHealth, parseHealth, func(h *population.HealthState) bool { return v.Hides(h.ID) || fn(h) })
}

// ContraceptionUsers returns the sorted ids of the persons who ever started one of the given
// contraceptive methods.
func (v *View) ContraceptionUsers(methods ...population.Code) (ids []population.ID) {
	v.setErr(v.EachHealth(func(h *population.HealthState) bool {
		if slices.ContainsFunc(h.Methods, func(m population.MethodUse) bool { return slices.Contains(methods, m.Method) }) {
			ids = append(ids, h.ID)
		}
		return true
	}))
	return ids
}

// HouseholdAdmin returns a household's verification visits and the administrative units it has been in.
func (v *View) HouseholdAdmin(household population.ID) population.HouseholdAdmin {
	return population.FoldHouseholdAdmin(household, v.LiveEntries(population.Ref{Type: population.TypeUpkeep, ID: household}))
}

// Month returns the manually entered figures, signed reports and documents of a month.
func (v *View) Month(p population.Period) population.Month {
	return population.FoldMonth(p, v.LiveEntries(population.Ref{Type: population.TypeMonth, ID: population.ID(p)}))
}

// SignedReports returns every edition of every signed report, ordered by last month and then as signed.
func (v *View) SignedReports() (list []population.StoredReport) {
	for _, id := range v.entities(population.TypeMonth) {
		list = append(list, v.Month(population.Period(id)).Reports...)
	}
	return list
}

// Phones returns all phones ever paired, including closed ones, ordered by number.
func (v *View) Phones() (list []population.Phone) {
	posts := v.Posts()
	for _, id := range v.entities(population.TypePhone) {
		if live := v.LiveEntries(population.Ref{Type: population.TypePhone, ID: id}); len(live) > 0 {
			phone := population.FoldPhone(uint32(id), live)
			phone.Post = population.PostOfDevice(posts, phone.Number).Number
			list = append(list, phone)
		}
	}
	return list
}

// Posts returns the health posts, including closed ones, in the order of their creation.
func (v *View) Posts() []population.Post {
	return population.FoldPosts(v.LiveEntries(population.PostsRef))
}

// Post returns the health post with the given number, or the zero Post.
func (v *View) Post(number uint32) population.Post {
	for _, p := range v.Posts() {
		if p.Number == number {
			return p
		}
	}
	return population.Post{}
}

// PrivacyCases returns the data subjects' requests and the personal data incidents, ordered by number.
func (v *View) PrivacyCases() (list []population.PrivacyCase) {
	for _, id := range v.entities(population.TypeCase) {
		if live := v.LiveEntries(population.Ref{Type: population.TypeCase, ID: id}); len(live) > 0 {
			list = append(list, population.FoldPrivacyCase(uint32(id), live))
		}
	}
	return list
}

// Handovers returns the live entries about outgoing and incoming handovers.
func (v *View) Handovers() []population.LiveEntry { return v.liveEntriesOf(population.TypeHandover) }

// Answers returns the live entries that answer the province's notices and questions.
func (v *View) Answers() []population.LiveEntry { return v.liveEntriesOf(population.TypeNotice) }

func (v *View) liveEntriesOf(t population.EntityType) (list []population.LiveEntry) {
	for _, id := range v.entities(t) {
		list = append(list, v.LiveEntries(population.Ref{Type: t, ID: id})...)
	}
	return list
}

// LastHandoverGiven returns the latest live outgoing handover for exactly these persons, and
// its sequence number. seq is 0 if there is none.
func (v *View) LastHandoverGiven(persons []population.ID) (seq uint64, given population.HandoverGiven) {
	for _, l := range v.Handovers() {
		if e, ok := l.Entry.(population.HandoverGiven); ok && l.Seq > seq && slices.Equal(e.Persons, persons) {
			seq, given = l.Seq, e
		}
	}
	return seq, given
}

// AdoptedCirculars returns the entries that adopted a circular's data file, in order of adoption.
func (v *View) AdoptedCirculars() []population.LiveEntry {
	return v.LiveEntries(population.Ref{Type: population.TypeLayouts, ID: 1})
}

// IDsWithEntries returns the sorted ids of type t that any entry, live or annulled, refers to. It
// ignores the limits of v.
func (v *View) IDsWithEntries(t population.EntityType) []population.ID { return v.entities(t) }

// entities returns the ids of type t that any entry, live or annulled, refers to.
func (v *View) entities(t population.EntityType) (ids []population.ID) {
	prefix := v.book.refsOfType(t)
	v.setErr(v.book.keys(prefix, func(key []byte) (bool, error) {
		if len(key) != 14 {
			return false, ErrRow
		}
		ids = append(ids, population.ID(binary.BigEndian.Uint64(key[6:])))
		return true, nil
	}))
	return ids
}
