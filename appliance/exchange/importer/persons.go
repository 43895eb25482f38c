package importer

import (
	"cmp"
	"slices"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/population"
	"tramxa/appliance/register/entail"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/rules"
)

// planPersons plans what remains for each row of a family once the households are settled.
func (u *unit) planPersons(f *family) {
	for _, m := range f.members {
		switch m.state {
		case rowNew:
			m.Mother = f.motherElsewhere(m)
			if !m.placed {
				u.planAddition(f, m)
			}
		case rowGone:
			if m.returns() && f.target != 0 {
				u.add(f, m, AsArrival)
			} else {
				u.refuse(m, Refusal{Reason: LeftBook, dead: m.p != nil && m.p.Dead})
			}
		case rowWritten:
			u.taken(f, m)
		case rowMerged:
			u.out.Known++
			u.reportMerged(m)
		}
	}
	for _, m := range f.members {
		if m.state != rowKnown && !(m.returns() && m.placed) {
			continue
		}
		u.out.Known += count(m.state == rowKnown) // a return counts when it is written
		for _, l := range m.lost {
			if l.Reason != columnmap.NoRelation || m.p.Relation == population.RelOther || m.p.Household() != f.id {
				u.drop(l)
			}
		}
		if !m.mayBeNamesake() {
			u.planValues(f, m)
			u.planLinks(f, m)
		}
	}
}

// describePerson returns the changes that a new person makes.
func describePerson(m *member) []Change {
	list := []Change{{Column: columnmap.ColName, New: m.Name}}
	if !m.Born.IsZero() {
		list = append(list, Change{Column: columnmap.ColBorn, New: m.Born.Vi()})
	}
	return list
}

// planAddition proposes a new person who is not among the founders of a new household.
func (u *unit) planAddition(f *family, m *member) {
	if f.target == 0 {
		if m.item != nil && m.item.Choice == Undecided && f.blocked.Reason == Waiting {
			m.item.Changes = describePerson(m) // the birth is shown together with the decision that it waits for
		}
		u.refuse(m, f.blocked)
		return
	}
	if m.item == nil {
		m.item = u.item(KindPerson, m.line, m.Name, 0)
	}
	m.item.Changes = append(describePerson(m), Change{Column: columnmap.ColNumber, New: u.targetPlace(f)})
	switch choice := m.item.Choice; {
	case choice == Undecided:
		u.refuse(m, Refusal{Column: columnmap.ColBorn, Reason: NewBirth})
	case choice == Reject:
		u.refuse(m, Refusal{Reason: Rejected})
	case choice == Accept && m.item.Kind == KindPerson && f.arrives:
		u.add(f, m, AsArrival)
	case choice == Accept && m.item.Kind == KindPerson:
		u.add(f, m, AsCorrection)
	default:
		u.add(f, m, choice)
	}
}

// add plans the step that puts a new or returning person into the family's target: as a birth for Accept,
// as an arrival for AsArrival, and as a first registration for AsCorrection.
func (u *unit) add(f *family, m *member, how Choice) {
	m.placed = true
	s := &step{phase: phaseMembers, key: uint64(m.line), repair: m.dropValue}
	reopens := m.p != nil && f.have == nil && !isPlanned(f.target)
	switch {
	case m.Relation == population.RelHead && reopens:
		s.phase = phaseOpen
	case m.Relation == population.RelHead && f.headed && f.have != nil: // a step makes her the head
		m.Relation, s.phase = population.RelOther, phaseOpen
	case m.Relation != population.RelOther && (!f.headed || m.Relation == population.RelHead):
		m.lost = append(m.lost, DroppedValue{Line: m.line, Column: columnmap.ColRelation, Written: relationLabel(m.Relation), Reason: OtherHead})
		m.Relation = population.RelOther
	}
	date, motherName := u.book.options.Date, ""
	if how != AsCorrection {
		date = u.asOf()
	}
	if !date.IsZero() {
		date = later(later(date, f.since), m.Born.First())
	}
	if mother := f.find(f.kin()[m.index].Mother); mother != nil && m.p == nil && !m.Born.IsZero() {
		if u.births == nil {
			u.births = make(map[population.ID][]timeline.PlannedChild)
		}
		u.births[mother.id] = append(u.births[mother.id], timeline.PlannedChild{Born: m.Born, Here: how == Accept})
	}
	var order uint8
	var after []population.Entry
	if how == AsArrival && f.have != nil {
		newcomer := m.Member
		newcomer.ID = m.person
		after = entail.After(u.v, population.Arrival{Household: f.target, Member: newcomer, Date: date})
	}
	if how == Accept {
		s.phase = phaseBirths
		if k := f.named(m.index).Kin; k != nil {
			motherName = k.Mother.Name
		}
		if mother := f.find(f.kin()[m.index].Mother); mother != nil {
			m.Mother, motherName = mother.id, mother.Name
			m.item.Changes = append(m.item.Changes, Change{Column: columnmap.ColMother, New: mother.Name})
		}
		e := u.completeBirth(f, m)
		m.Father, m.Residence, order = e.Child.Father, e.Child.Residence, e.Order
		s.repair = func(found rules.Finding) bool {
			if found.Field == "child.father" && m.Father != 0 {
				m.Father = 0
				return true
			}
			had := m.Mother != 0
			m.Mother = 0 // she was not in the register on that day
			return had || !slices.Contains([]string{"child.born", "date"}, found.Field) && m.dropValue(found)
		}
	}
	s.build = func() command {
		common := m.noted()
		switch {
		case m.p != nil:
			back := population.Member{ID: m.person, Relation: m.Relation, Facts: m.p.Facts}
			return command{entries: append([]population.Entry{population.Arrival{Household: f.target, Member: back, Date: date}}, after...)}
		case how == AsArrival:
			return command{append([]population.Entry{population.Arrival{Common: common, Household: f.target, Member: m.Member, Date: date}}, after...), []population.ID{m.id}}
		case how == Accept:
			e := population.Birth{Common: common, Household: f.target, Child: m.Member, Order: order}
			if m.Mother == 0 {
				e.MotherName = motherName
			}
			return command{[]population.Entry{e}, []population.ID{m.id}}
		}
		return command{[]population.Entry{population.PersonRegistered{Common: common, Household: f.target, Member: m.Member, Date: date}}, []population.ID{m.id}}
	}
	s.done = func(soft []rules.Finding) {
		if m.p != nil {
			u.out.Known++
			u.changed(m.line)
			return
		}
		if m.Born.IsZero() {
			m.item.Changes = slices.DeleteFunc(m.item.Changes, func(c Change) bool { return c.Column == columnmap.ColBorn })
		}
		u.taken(f, m)
		u.noteDuplicates([]*member{m}, soft)
	}
	s.fail = func(found rules.Finding) {
		m.item.Choice, m.item.Decided = Reject, true
		u.refuse(m, Refusal{Reason: RuleRefused, Finding: &found})
	}
	u.carryOut(m.item, s)
}

// noted returns the note that lists the dropped values of m.
func (m *member) noted() population.Common {
	return population.Common{Note: note(Household{Lines: []int{m.line}, Lost: m.lost})}
}

// completeBirth returns the birth of m with its father and birth order, which also counts the file's other new children.
func (u *unit) completeBirth(f *family, m *member) population.Birth {
	var earlier []timeline.PlannedChild
	for _, o := range f.members {
		older := o.Born.Before(m.Born) == population.Yes || o.Born == m.Born && o.index < m.index
		if o.state == rowNew && older && f.kin()[o.index].Mother == m.Mother && (o.item == nil || o.item.Choice != Reject) {
			earlier = append(earlier, timeline.PlannedChild{Born: o.Born, Here: u.bornSinceOpening(o.Born)})
		}
	}
	e := population.Birth{Child: m.Member}
	if father := f.find(f.kin()[m.index].Father); father != nil { // the row names him
		e.Child.Father = father.id
	}
	return entail.Birth(listedBook{u.v, f}, e, f.named(m.index).told().Father.Name, earlier...)
}

// listedBook is the register with the new persons of a family, who may be the parents of a newborn.
type listedBook struct {
	entail.Book
	f *family
}

func (b listedBook) Person(id population.ID) *population.Person {
	if m := b.f.find(id); m != nil && m.state == rowNew {
		return &population.Person{ID: id, Relation: m.Relation, Facts: b.f.kin()[m.index].Facts,
			Stays: []population.Stay{{Household: b.f.target, In: population.CauseRegistered}}}
	}
	return b.Book.Person(id)
}

// motherElsewhere returns the mother that f implies for its new member m, if she is in two files and, by
// the user's decision, stays in her other household. Otherwise it returns 0.
func (f *family) motherElsewhere(m *member) population.ID {
	for _, o := range f.members {
		staysElsewhere := o.item != nil && o.item.Kind == KindTwice && o.item.Choice == Reject
		if o.state == rowKnown && staysElsewhere && f.kin()[m.index].Mother == o.id {
			return o.id
		}
	}
	return 0
}

// motherInOtherFile returns the mother that f implies for a child of its head who is in two files and, by
// the user's decision, stays in her other household. It returns 0 if the register has her mother.
func (u *unit) motherInOtherFile(f *family, m *member) population.ID {
	staysElsewhere := m.item != nil && m.item.Kind == KindTwice && m.item.Decided && !m.item.Written()
	if !staysElsewhere {
		return 0
	}
	childOnlyHere := m.Relation == population.RelChild && m.p.Relation != population.RelChild
	if !childOnlyHere || u.v.WithKin(m.p).Mother != 0 || setByHand(u.v, m.id, population.FieldMother) {
		return 0
	}
	if mother := f.find(f.kin()[m.index].Mother); mother != nil && mother.placed {
		return mother.id
	}
	return 0
}

// planLinks links a known person to the mother and the spouse that her row names.
func (u *unit) planLinks(f *family, m *member) {
	l := u.links[m.line]
	if k := f.named(m.index).Kin; k != nil && m.placed && slices.ContainsFunc(f.members, func(o *member) bool { return o.state == rowNew }) {
		// The relative may be a new member of the same household.
		added := func(id population.ID, have population.ID, named columnmap.Relative, field population.Field) population.ID {
			o := f.find(id)
			isNewMember := o != nil && o.state == rowNew && o.placed
			if isNewMember && have == 0 && population.SamePlainName(named.Name, o.Name) && !setByHand(u.v, m.id, field) {
				return id
			}
			return 0
		}
		l.mother = cmp.Or(l.mother, added(f.kin()[m.index].Mother, m.p.Mother, k.Mother, population.FieldMother))
		l.spouse = cmp.Or(l.spouse, added(f.kin()[m.index].Spouse, m.p.Spouse, k.Spouse, population.FieldSpouse))
	}
	l.mother = cmp.Or(l.mother, u.motherInOtherFile(f, m))
	if u.wedded[m.id] || u.wedded[l.spouse] || !m.placed {
		l.spouse = 0
	}
	if l == (link{}) {
		return
	}
	names := make(map[population.ID]string)
	date := u.changeDate(f, m)
	for _, id := range []population.ID{l.mother, l.spouse} {
		if p := u.v.Person(id); p != nil {
			names[id] = p.Name
		} else if o := f.find(id); o != nil {
			names[id] = o.Name
		}
	}
	it := u.item(KindFill, m.line, m.Name, m.person)
	if !it.Written() {
		for i, id := range []population.ID{l.mother, l.spouse} {
			if id != 0 {
				it.Changes = append(it.Changes, Change{Column: [...]columnmap.Column{columnmap.ColMother, columnmap.ColSpouse}[i], New: names[id]})
			}
		}
		return
	}
	u.steps = append(u.steps, l.steps(m.line, m.id, date, func(c columnmap.Column, other population.ID) {
		it.Changes = append(it.Changes, Change{Column: c, New: names[other]})
		u.changed(m.line)
	})...)
}
