package population

import "slices"

// FoldPerson computes a person's state from the live entries that refer to the person, given in
// any order. It has no side effects and never fails, even on contradictory entries.
//
//   - An entry that adds the person is ignored while a stay is open, and after death or a
//     same-person link.
//   - An entry that removes or moves the person is ignored while no stay is open. A death is
//     still recorded.
//   - Periods never decrease: a stay does not begin before the previous one ended, or end
//     before it began. Population counts and movements therefore balance in every period,
//     whatever the dates.
//   - Only the last stay can be open.
func FoldPerson(id ID, live []LiveEntry) Person {
	p := personFold{Person: Person{ID: id}, live: live}
	for _, l := range inOrder(live) {
		p.apply(l)
		p.Last = max(p.Last, l.Seq)
	}
	return p.Person
}

// Exists reports whether any live entry ever put the person in the book.
func (p *Person) Exists() bool { return len(p.Stays) > 0 }

type personFold struct {
	Person
	live []LiveEntry
}

func (p *personFold) apply(l LiveEntry) {
	switch e := l.Entry.(type) {
	case HouseholdOpened:
		for i := range e.Members {
			if e.Members[i].ID == p.ID {
				p.enter(l, i, CauseRegistered, e.ID, &e.Members[i])
				return
			}
		}
	case PersonRegistered:
		p.enter(l, 0, CauseRegistered, e.Household, &e.Member)
	case Birth:
		p.enter(l, 0, CauseBirth, e.Household, &e.Child)
	case Arrival:
		p.enter(l, 0, CauseArrival, e.Household, &e.Member)
	case Death:
		p.leave(l, CauseDeath)
		if !p.Dead {
			p.Dead, p.Died = true, e.Date
		}
	case Departure:
		p.leave(l, CauseDeparture)
	case MoveInside:
		p.move(l, e.Into, e.Persons)
	case HouseholdSplit:
		p.move(l, e.New, e.Persons)
	case HouseholdJoined:
		p.move(l, e.Into, e.Persons)
	case HeadChanged:
		p.relate(e)
	case ScopeCorrection:
		p.correct(l, e)
	default:
		p.applyFacts(l)
	}
}

// applyFacts applies the entries that change a person's details or merge the person as a duplicate.
func (p *personFold) applyFacts(l LiveEntry) {
	switch e := l.Entry.(type) {
	case Marriage:
		p.Marital, p.Spouse = Married, e.A+e.B-p.ID
		if p.ID != e.A && p.ID != e.B {
			p.Spouse = 0
		}
	case Divorce:
		p.Marital, p.Spouse = Divorced, 0
	case InformationChanged:
		p.Facts, p.Relation = copyFields(p.Facts, p.Relation, e.AsMember(), e.Changed)
	case SamePerson:
		if e.Other == p.ID && e.Canonical != p.ID && !p.undone(l.Seq, e) {
			p.leave(l, CauseSame)
			p.Same = e.Canonical
		}
	}
}

// undone reports whether a later SamePersonUndone entry reverses the merge recorded at seq.
func (p *personFold) undone(seq uint64, link SamePerson) bool {
	for i := range p.live {
		u, ok := p.live[i].Entry.(SamePersonUndone)
		if ok && p.live[i].Seq > seq && u.Other == link.Other && u.Canonical == link.Canonical {
			return true
		}
	}
	return false
}

func (p *personFold) correct(l LiveEntry, e ScopeCorrection) {
	switch {
	case e.subject() != p.ID:
	case e.Scope == ScopeMissed:
		p.enter(l, 0, CauseMissed, e.Household, &e.Member)
	case e.Scope == ScopeDuplicate:
		p.leave(l, CauseDuplicate)
		if e.Canonical != p.ID {
			p.Same = e.Canonical
		}
	case e.Scope == ScopeOut:
		p.leave(l, CauseOut)
	}
}

// enter adds the person to a household, unless the person is already in one, dead or a duplicate.
func (p *personFold) enter(l LiveEntry, place int, cause StayCause, household ID, m *Member) {
	if m.ID != p.ID || household == 0 || p.Dead || p.Same != 0 || p.Active() {
		return
	}
	p.Facts = mergeFacts(m.Facts, p.Facts)
	p.open(l, place, cause, household, m.Relation)
}

func (p *personFold) open(l LiveEntry, place int, cause StayCause, household ID, relation Code) {
	s := Stay{Household: household, In: cause, From: l.Entry.When(), FromPer: periodOf(l.Entry), FromSeq: l.Seq}
	if n := len(p.Stays); n > 0 {
		s.FromPer = max(s.FromPer, p.Stays[n-1].ToPer)
	}
	p.Stays = append(p.Stays, s)
	p.Relation = relation
	p.Order = l.Seq<<placeBits | uint64(min(place, 1<<placeBits-1))
}

// placeBits is the number of low bits of Person.Order that hold the position within the entry.
const placeBits = 10

func (p *personFold) leave(l LiveEntry, cause StayCause) {
	if !p.Active() {
		return
	}
	s := &p.Stays[len(p.Stays)-1]
	s.Out, s.To, s.ToPer, s.ToSeq = cause, l.Entry.When(), max(periodOf(l.Entry), s.FromPer), l.Seq
}

// move moves the person to another household. A move to the current household changes only the relation.
func (p *personFold) move(l LiveEntry, into ID, persons []MemberRelation) {
	for i := range persons {
		if persons[i].Person != p.ID || !p.Active() || into == 0 {
			continue
		}
		if p.Household() == into {
			p.Relation = persons[i].Relation
			return
		}
		p.leave(l, CauseMoved)
		p.open(l, i, CauseMoved, into, persons[i].Relation)
		return
	}
}

func (p *personFold) relate(e HeadChanged) {
	if p.Household() != e.Household || e.Household == 0 {
		return
	}
	if e.Head == p.ID {
		p.Relation = RelHead
		return
	}
	for i := range e.Relations {
		if e.Relations[i].Person == p.ID {
			p.Relation = e.Relations[i].Relation
			return
		}
	}
}

// mergeFacts fills the unknown fields of facts from the person's earlier details, for a returning person.
func mergeFacts(facts, before Facts) Facts {
	if before == (Facts{}) {
		return facts
	}
	m := &Member{Facts: facts}
	facts, _ = copyFields(facts, 0, &Member{Facts: before}, slices.DeleteFunc(PersonFields(), m.Has))
	return facts
}
