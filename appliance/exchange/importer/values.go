package importer

import (
	"slices"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/rowmatch"
	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
	"tramxa/appliance/rules"
)

// A source says how the register came by the value of a person's field.
type source struct {
	typed    bool            // a user entered, confirmed or cleared it
	date     population.Date // of the entry that set it
	seq      uint64
	replaced []string // the field's earlier values
}

// imported reports whether an import wrote the entry with the given sequence number.
func (u *unit) imported(seq uint64) bool {
	meta, ok := u.v.Meta(seq)
	return ok && u.imports[meta.Envelope.Op]
}

// sourceOf replays a person's entries, given in fold order, to find the one that set a field.
func (u *unit) sourceOf(id population.ID, live []population.LiveEntry, f field) (s source) {
	value := func(entries []population.LiveEntry) string {
		p := population.FoldPerson(id, entries)
		return f.text(p.AsMember())
	}
	last := ""
	for i, l := range live {
		now := value(live[:i+1])
		written := value(append(live[:i:i], population.LiveEntry{Seq: l.Seq, Entry: u.v.OriginalEntry(l.Seq)})) // before any amendment
		sets := now != last || now != written
		switch e := l.Entry.(type) {
		case population.InformationChanged:
			sets = sets || slices.Contains(e.Changed, f.number) && !strings.HasPrefix(e.Note, awayNote)
		case population.Marriage, population.Divorce:
			sets = sets || f.number == population.FieldMarital
		}
		if sets {
			s = source{now != written || !u.imported(l.Seq), l.Entry.When(), l.Seq, append(s.replaced, last, written)}
		}
		last = now
	}
	return s
}

// kindOf returns the kind of item that gives a person the file's value of a field.
func (u *unit) kindOf(m *member, d rowmatch.Difference, s source) Kind {
	date, f := u.book.options.Date, fieldOf(d.Field)
	// A file that is imported again must not revert a later one.
	stale := len(u.before) > 0 && s.seq > uint64(u.before[0]) && !u.importedFrom(s.seq)
	newer := !date.IsZero() && date.Before(s.date) == population.Yes || stale || slices.Contains(s.replaced, f.text(&m.Member))
	// The file is later than both the register's marital status and its opening, so it may show an event.
	maritalEvent := d.Field == population.FieldMarital && !date.IsZero() && later(s.date, u.opened).Before(date) == population.Yes
	switch {
	case d.Change == rowmatch.Filled && !s.typed && !slices.Contains(s.replaced, f.text(&m.Member)):
		return KindFill
	case newer:
		return KindOverride
	case maritalEvent && m.Marital == population.Married && m.p.Marital != population.Separated && d.Change != rowmatch.Filled:
		return KindMarriage
	case maritalEvent && m.Marital == population.Divorced && (m.p.Marital == population.Married || m.p.Marital == population.Separated):
		return KindDivorce
	case maritalEvent && m.Marital == population.Widowed && kin.CurrentSpouse(u.v, m.p.ID) != nil:
		return KindOverride // a death that the register lacks
	case s.typed || d.Poorer:
		return KindOverride
	}
	return KindCorrect
}

// importedFrom reports whether an import of this very file wrote the entry with the given sequence number.
func (u *unit) importedFrom(seq uint64) bool {
	meta, _ := u.v.Meta(seq)
	return slices.Contains(u.before, meta.Envelope.Op) || meta.Envelope.Op == u.op && u.op != 0
}

// planValues plans the fields in which a resident's row differs from the register. A row in another
// household than hers may be out of date, so it only fills empty fields.
func (u *unit) planValues(f *family, m *member) {
	p := m.p
	if first := p.Stays[0].From; !first.IsZero() && first.Before(m.Born) == population.Yes && m.Born != p.Born {
		u.drop(DroppedValue{Line: m.line, Column: columnmap.ColBorn, Written: m.Born.Vi(), Reason: columnmap.AfterBook})
		m.Born = population.Date{}
	}
	known := p.Facts
	if known.Residence == 0 && m.Residence != 0 && m.Residence == u.v.ResidenceOf(p) { // as the station's own export has it
		known.Residence = m.Residence
	}
	list := rowmatch.Compare(known, m.Facts)
	stays := m.state == rowKnown && m.placed && p.Household() == f.id
	h := u.houses[f.id]
	sameHead := stays && f.headed && (h == nil || !h.related)
	isHead := m.Relation == population.RelHead || p.Relation == population.RelHead
	informative := m.Relation != population.RelOther && (!u.book.derived || p.Relation == population.RelOther)
	if sameHead && !isHead && informative && m.Relation != p.Relation {
		list = append(list, rowmatch.Difference{Field: population.FieldRelation, Change: rowmatch.Replaced})
	}
	if len(list) == 0 {
		return
	}
	live := population.InFoldOrder(u.v.LiveEntries(population.Ref{Type: population.TypePerson, ID: p.ID}))
	c := &correction{unit: u, m: m, items: make(map[population.Field]*Item), date: u.changeDate(f, m)}
	have := p.AsMember()
	for _, d := range list {
		if !m.placed && d.Change == rowmatch.Replaced || d.Field == population.FieldMarital && u.wedded[p.ID] {
			continue
		}
		field := fieldOf(d.Field)
		s := u.sourceOf(p.ID, live, field)
		kind := u.kindOf(m, d, s)
		change := Change{field.column, field.text(have), field.text(&m.Member)}
		if d.Field == population.FieldMarital && u.book.inferred && kind != KindFill {
			continue
		}
		it := u.item(kind, m.line, m.Name, p.ID)
		it.Changes = append(it.Changes, change)
		switch {
		case (kind == KindMarriage || kind == KindDivorce) && it.Choice == Accept:
			u.planMarriage(f, m, it)
		case it.Written():
			c.items[d.Field] = it
			c.date = later(c.date, s.date)
		case kind == KindOverride:
			u.drop(DroppedValue{Line: m.line, Column: field.column, Written: change.New, Reason: BookDiffers})
		}
	}
	if len(c.items) > 0 {
		phase := phaseValues
		if m.returns() {
			phase = phaseBirths // after her arrival
		}
		u.steps = append(u.steps, &step{phase: phase, key: firstItem + 1<<41 + uint64(m.line), build: c.build, repair: c.repair,
			done: func([]rules.Finding) { u.changed(m.line) }})
	}
}

// changeDate returns the date of a change to a known person: the file's, but not before she came or returns.
func (u *unit) changeDate(f *family, m *member) population.Date {
	if m.returns() {
		return later(u.asOf(), f.since)
	}
	return later(u.book.options.Date, m.p.Stays[len(m.p.Stays)-1].From)
}

// A correction is the step that changes a person's fields.
type correction struct {
	*unit
	m     *member
	items map[population.Field]*Item // the fields to change
	date  population.Date
}

func (c *correction) build() command {
	if len(c.items) == 0 {
		return command{}
	}
	var to population.Member
	e := population.InformationChanged{Person: c.m.id, Date: c.date}
	for number := range c.items {
		to.Set(number, c.m.Member.Get(number))
		e.Changed = append(e.Changed, number)
	}
	slices.Sort(e.Changed)
	e.To, e.Relation = to.Facts, to.Relation
	if c.items[population.FieldName] != nil || c.items[population.FieldBorn] != nil {
		e.Note = "sửa theo danh sách" // package overwritten examines only changes without a note
	}
	return command{entries: []population.Entry{e}}
}

// repair drops the field that a finding names. A finding about a relative concerns the birthday or the
// sex, if they change. Any other drops all fields.
func (c *correction) repair(found rules.Finding) bool {
	drop := func(match func(field) bool) (some bool) {
		for _, f := range fields {
			if it := c.items[f.number]; it != nil && match(f) {
				it.Changes = slices.DeleteFunc(it.Changes, func(x Change) bool { return x.Column == f.column })
				c.drop(DroppedValue{Line: c.m.line, Column: f.column, Written: f.text(&c.m.Member), Reason: RuleRefused, Finding: found.Rule})
				delete(c.items, f.number)
				some = true
			}
		}
		return some
	}
	name := found.Field[strings.LastIndexByte(found.Field, '.')+1:]
	return drop(func(f field) bool { return f.name == name }) || drop(func(f field) bool { return f.name == "born" }) ||
		drop(func(f field) bool { return f.name == "sex" || f.name == "relation" }) || drop(func(field) bool { return true })
}

// planMarriage plans the accepted wedding or divorce of m. It is one event for both partners.
func (u *unit) planMarriage(f *family, m *member, it *Item) {
	if u.wedded == nil {
		u.wedded = make(map[population.ID]bool)
	}
	date, partner := later(u.asOf(), m.p.Stays[len(m.p.Stays)-1].From), population.ID(0)
	var e population.Entry
	if it.Kind == KindDivorce {
		if s := kin.CurrentSpouse(u.v, m.p.ID); s != nil {
			partner = s.ID
			it.Changes = append(it.Changes, Change{Column: columnmap.ColSpouse, Old: s.Name})
		}
		e = population.Divorce{A: m.id, B: partner, Date: date}
	} else {
		if s := f.find(f.kin()[m.index].Spouse); s != nil && (s.placed || s.state == rowKnown) {
			partner = s.id
			it.Changes = append(it.Changes, Change{Column: columnmap.ColSpouse, New: s.Name})
		}
		e = population.Marriage{A: m.id, B: partner, Date: date}
	}
	u.wedded[m.id] = true
	if partner != 0 {
		u.wedded[partner] = true
	}
	u.carryOut(it, &step{phase: phaseEvents, build: fixed(e)})
}

// reportMerged lists the new values in the row of a merged record. The register keeps the person under
// another record, whose own row may be in another file.
func (u *unit) reportMerged(m *member) {
	record := u.v.Person(m.record)
	if record == nil {
		return
	}
	changed := slices.DeleteFunc(rowmatch.Compare(record.Facts, m.Facts), func(d rowmatch.Difference) bool {
		return d.Field == population.FieldMarital && u.book.inferred
	})
	for _, d := range rowmatch.Compare(m.p.Facts, m.Facts) {
		if slices.ContainsFunc(changed, func(c rowmatch.Difference) bool { return c.Field == d.Field }) {
			f := fieldOf(d.Field)
			u.drop(DroppedValue{Line: m.line, Column: f.column, Written: f.text(&m.Member), Reason: MergedRecord})
		}
	}
}
