package importer

import (
	"cmp"
	"context"
	"slices"
	"sort"
	"strconv"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/rowmatch"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/registrar"
)

// A plan says which persons, households and areas of the register a file describes. It is made before
// anything is written, and is read-only afterwards.
type plan struct {
	empty      bool   // the register has no persons
	rows       []row  // the members of all households, in order
	homes      []home // indexed like Book.Households
	areas      []area // indexed like Book.Areas
	lands      *territory.Map
	origins    []population.AreaOriginSet
	links      map[int]link // by line, for known persons
	patients   map[population.ID]*patient
	households [][]*patient  // the patients who are in the register, by household
	lines      map[int]int32 // the household of each line; see locate
	assumed    []Item        // the decisions on which the match depends

	distinct map[int][]population.ID // by line, the candidates that the user has ruled out

	opening register.Opening  // before the import
	opened  population.Date   // the opening date of the book after the import
	closed  population.Period // the last closed month
}

// A row is the match of one member of a household in the file.
type row struct {
	person population.ID // 0 for rowNew, rowHeld and rowSkipped
	record population.ID // the matched record, which may have been merged into person
	state  rowState
	alone  bool // only her name and birthday confirm the match
}

type rowState uint8

const (
	rowNew     rowState = iota // not in the register
	rowKnown                   // a resident
	rowGone                    // dead, departed or removed
	rowMerged                  // a duplicate record, or a second row, of a resident
	rowHeld                    // uncertain
	rowSkipped                 // left out by the user
	rowWritten                 // added by the interrupted import
)

// takesHealth reports whether the row's health data may be written.
func (r row) takesHealth() bool {
	return r.state == rowNew || r.state == rowKnown || r.state == rowWritten
}

func (p *plan) rowsOf(household int) []row {
	h := p.homes[household]
	return p.rows[h.first : h.first+h.size]
}

// idsOf returns the ID of each member of h: a resident's own, or else a planned one.
func idsOf(h *Household, rows []row) []population.ID {
	ids := make([]population.ID, len(rows))
	for k, row := range rows {
		ids[k] = plannedPerson(h.Lines[k])
		if row.state == rowKnown || row.state == rowWritten {
			ids[k] = row.person
		}
	}
	return ids
}

// markedRow is a row that is skipped because it is struck out, hidden, or marked as dead or departed.
type markedRow struct {
	line int
	who  *rowmatch.Row
}

// match makes the run's plan.
func (r *run) match(ctx context.Context, v *register.View) error {
	o := r.book.options
	r.opening, r.lands, r.closed = v.Opening(), v.Territory(), v.LastClosed()
	r.opened = cmp.Or(r.opening.Date, o.Date.First(), population.PeriodOf(o.Today).First())
	d, err := rowmatch.ReadDirectory(v)
	if err != nil {
		return err
	}
	r.empty, r.homes = d.Empty(), make([]home, len(r.book.Households))
	n := 0
	for i, h := range r.book.Households {
		r.homes[i] = home{first: n, size: len(h.Members), unit: i}
		n += len(h.Members)
	}
	if r.empty {
		r.rows = make([]row, n)
	} else if err := r.matchMembers(ctx, v, d, n); err != nil {
		return err
	}
	r.findAreas(v, d)
	r.findHomes(v, d)
	r.res.Doubts = slices.DeleteFunc(r.res.Doubts, func(doubt UncertainMatch) bool { return r.isHeadAtHome(v, doubt) })
	r.findLinks(v)
	if err := r.findMarked(ctx, v, d); err != nil {
		return err
	}
	if err := r.findPatients(ctx, v, d); err != nil {
		return err
	}
	r.lines = nil
	return v.Err()
}

// matchMembers finds the persons of the households' n rows.
func (r *run) matchMembers(ctx context.Context, v *register.View, d *rowmatch.Directory, n int) error {
	known := r.importedBefore(v)
	answers := make(map[int]string)
	chosen := make(map[population.ID]bool)
	for _, h := range r.book.Households {
		for k := 0; k < len(h.Lines) && len(r.book.answers) > 0; k++ {
			if a := r.book.answers[columnmap.AskLine+strconv.Itoa(h.Lines[k])]; a != "" && known[h.Lines[k]] == 0 {
				if id := r.answered(v, a); id == 0 {
					answers[h.Lines[k]] = a
				} else if !chosen[id] { // two rows are never one person
					answers[h.Lines[k]] = a
					known[h.Lines[k]] = id
					chosen[id] = true
				}
			}
		}
	}
	found, err := d.Match(ctx, n, func(at int) rowmatch.Row {
		i := sort.Search(len(r.homes), func(i int) bool { return r.homes[i].first > at }) - 1
		h, k := &r.book.Households[i], at-r.homes[i].first
		m, a := &h.Members[k], r.book.Areas[h.Area]
		row := rowmatch.Row{Name: m.Name, Sex: m.Sex, Born: m.Born, Number: m.Number, Insurance: m.Insurance, Relation: m.Relation,
			Hamlet: a.Hamlet, Area: a.Number, Group: int32(i + 1), Known: known[h.Lines[k]]}
		if !h.Renumber {
			row.House = h.Number
		}
		if kin := h.named(k).Kin; kin != nil {
			row.Mother, row.Father, row.Spouse = kin.Mother.Name, kin.Father.Name, kin.Spouse.Name
		}
		if a := answers[h.Lines[k]]; a != "" && a != SkipRow && a != NewRow && a != DeferRow && row.Known == 0 {
			row.Name = a // the name as the book spells it
		}
		return row
	}, rowmatch.Options{})
	if err != nil {
		return err
	}
	r.recallDecisions(v, found, answers)
	r.distinct = make(map[int][]population.ID)
	rows := make([]row, 0, n)
	for _, h := range r.book.Households {
		for k, line := range h.Lines {
			m := found[len(rows)]
			rows = append(rows, r.settle(v, d, line, m, answers[line], func() bool { return r.hasNamesake(v, &h, k, m) }))
		}
	}
	r.rows = rows
	return nil
}

// hasNamesake reports whether m, the match of member k of h, offers a person with exactly her name and
// birthday in another household.
func (r *run) hasNamesake(v *register.View, h *Household, k int, m rowmatch.Result) bool {
	listed, hamlet := &h.Members[k], r.book.Areas[h.Area].Hamlet
	return listed.Born.Exact() && slices.ContainsFunc(withFirst(m.Candidates, m.Person), func(id population.ID) bool {
		c := r.candidate(v, id)
		return c.Born == listed.Born && population.SpellingKey(c.Name) == population.SpellingKey(listed.Name) &&
			(len(h.Members) > 1 || c.Number != h.Number || !population.SamePlainName(c.Hamlet, hamlet))
	})
}

// isHeadAtHome reports whether a doubt is about a head whom the book has with the same name and birthday, in the row's
// own household and area. No relative confirms the match if he is alone in the book, but there is nothing to ask.
// For example, Trần Văn Hùng was imported while the rows of his family were held, and the corrected list has him again.
func (r *run) isHeadAtHome(v *register.View, doubt UncertainMatch) bool {
	if doubt.Reason != NamesakeTaken && doubt.Reason != Similar {
		return false
	}

	i, k := r.locate(doubt.Line)
	listed, row := &r.book.Households[i].Members[k], r.rowsOf(i)[k]
	have := v.Household(r.homes[i].id)
	if have == nil || row.state != rowKnown {
		return false
	}

	headsBoth := listed.Relation == population.RelHead && have.Head == row.person
	sameArea := slices.Contains(r.areas[r.book.Households[i].Area].same, have.Area)
	return headsBoth && sameArea && hasNameAndBirthday(v.Person(row.person), listed)
}

// hasNameAndBirthday reports whether p has the name and the full date of birth of a row. 1 January does not
// count, because papers give that day to all who know only their year.
func hasNameAndBirthday(p *population.Person, listed *population.Member) bool {
	isNewYear := listed.Born.Day == 1 && listed.Born.Month == 1
	if !listed.Born.Exact() || isNewYear {
		return false
	}
	return p.Born == listed.Born && population.SpellingKey(p.Name) == population.SpellingKey(listed.Name)
}

// settle combines the match of a household's row with the user's answer, and lists what is uncertain.
func (r *run) settle(v *register.View, d *rowmatch.Directory, line int, m rowmatch.Result, answer string, hasNamesake func() bool) row {
	similarOr := func(namesake Reason) Reason {
		if hasNamesake() {
			return namesake
		}
		return Similar
	}
	doubt := UncertainMatch{Line: line, Reason: Chosen, MayAdd: true}
	if answer == "" && m.Verdict == rowmatch.Ambiguous && !slices.ContainsFunc(m.Candidates, func(id population.ID) bool { return !r.wrote(v, v.Person(id)) }) {
		m.Verdict = rowmatch.None // as it would have been without the interruption
	}
	switch {
	case answer == NewRow, answer == DeferRow, answer == "" && m.Verdict == rowmatch.None:
		if answer == "" && len(m.Candidates) == 0 {
			return row{state: rowNew}
		}
		doubt.Chosen = NewRow
		if answer == "" {
			doubt.Reason = similarOr(NamesakeAdded)
		}
		// A certain match raises no question, so its answer may be left over from another file.
		doubt.Distinct = answer == NewRow && (m.Verdict != rowmatch.Sure || m.Alone)
		if doubt.Distinct {
			r.distinct[line] = withFirst(m.Candidates, m.Person)
		} else if len(m.Candidates) > 0 {
			r.res.Duplicates = append(r.res.Duplicates, Duplicate{Line: line, Other: m.Candidates[0]})
		}
		r.doubt(v, doubt, 0, withFirst(m.Candidates, m.Person))
		return row{state: rowNew}
	case answer == SkipRow, m.Verdict != rowmatch.Sure:
		doubt.Reason = [...]Reason{rowmatch.None: NoMatch, rowmatch.Ambiguous: Ambiguous, rowmatch.Likely: similarOr(NamesakeHeld), rowmatch.Sure: ""}[m.Verdict]
		state := rowHeld
		if answer == SkipRow {
			doubt.Reason, state = Skipped, rowSkipped
		}
		r.doubt(v, doubt, 0, withFirst(m.Candidates, m.Person))
		r.res.Refused = append(r.res.Refused, Refusal{Line: line, Reason: doubt.Reason})
		return row{record: m.Record, state: state}
	case answer != "":
		r.doubt(v, doubt, m.Person, nil)
	case m.Alone:
		doubt.Reason = similarOr(NamesakeTaken)
		r.doubt(v, doubt, m.Person, nil)
	}
	out := row{m.Person, m.Record, rowKnown, m.Alone}
	switch {
	case d.Home(m.Person) == 0:
		out.state = rowGone
	case m.Record != m.Person:
		out.state = rowMerged
	case r.res.Resumed && r.wrote(v, v.Person(m.Person)):
		out.state = rowWritten
	}
	return out
}

// wrote reports whether the interrupted import added p, which may be nil.
func (r *run) wrote(v *register.View, p *population.Person) bool {
	if p == nil || r.op == 0 || p.Stays[0].FromSeq <= uint64(r.op) {
		return false
	}
	meta, _ := v.Meta(p.Stays[0].FromSeq)
	return meta.Envelope.Op == r.op
}

// importedBefore returns, by line, the persons whom earlier imports of the same file added. Later edits
// to a person do not affect this match.
func (r *run) importedBefore(v *register.View) map[int]population.ID {
	ids := make(map[int]population.ID)
	ops := r.before
	if r.res.Resumed {
		ops = append(slices.Clone(ops), r.op)
	}
	for i := 0; i < len(r.book.Households) && len(ops) > 0; i++ {
		h := &r.book.Households[i]
		var made []population.Member
		for _, op := range ops {
			for _, line := range h.Lines {
				key := registrar.OperationKey(op, uint64(line))
				if seqs, seen := v.LookupKey(key.Device, key.Seq); seen {
					made = append(made, addedBy(v.OriginalEntry(seqs[0]))...)
				}
			}
		}
		// An earlier release may have read less of a row.
		for _, same := range []func(was, is *population.Member) bool{
			func(was, is *population.Member) bool { return was.Name == is.Name && was.Born == is.Born },
			func(was, is *population.Member) bool {
				return was.Name == is.Name && (was.Born.IsZero() || overlap(was.Born, is.Born))
			},
		} {
			for k := range h.Members {
				j := slices.IndexFunc(made, func(was population.Member) bool { return same(&was, &h.Members[k]) })
				if j >= 0 && ids[h.Lines[k]] == 0 && v.Person(timeline.CanonicalID(v, made[j].ID)) != nil {
					ids[h.Lines[k]] = made[j].ID
					made = slices.Delete(made, j, j+1)
				}
			}
		}
	}
	return ids
}

// addedBy returns the persons whom e adds to the register.
func addedBy(e population.Entry) []population.Member {
	switch e := e.(type) {
	case population.HouseholdOpened:
		return e.Members
	case population.PersonRegistered:
		return []population.Member{e.Member}
	case population.Birth:
		return []population.Member{e.Child}
	case population.Arrival:
		return []population.Member{e.Member}
	}
	return nil
}

// findLinks finds the relatives that the rows of known persons name, present or not.
func (r *run) findLinks(v *register.View) {
	r.links = make(map[int]link)
	spouses := make(namedSpouses)
	for i := 0; i < len(r.book.Households) && !r.empty; i++ {
		for k, row := range r.rowsOf(i) {
			spouses.add(row.person, r.book.Households[i].named(k))
		}
	}

	wed := make(map[population.ID]bool)
	for i := 0; i < len(r.book.Households) && !r.empty; i++ {
		h := &r.book.Households[i]
		for k, row := range r.rowsOf(i) {
			if n := h.named(k); n.Kin != nil && (row.state == rowKnown || row.state == rowGone && v.Person(row.person) != nil) {
				taken := wed
				if row.state == rowGone { // she may not return, so she must not take a resident's spouse
					taken = map[population.ID]bool{row.person: true}
				}
				if l := findLink(v, v.Person(row.person), n, spouses, taken); l != (link{}) {
					r.links[n.Line] = l
				}
			}
		}
	}
}

// findMarked flags the skipped rows whose person is still in the register and has no other row, as she
// would after a move. An import removes no person.
func (r *run) findMarked(ctx context.Context, v *register.View, d *rowmatch.Directory) error {
	marked := r.book.marked
	if r.empty || len(marked) == 0 {
		return nil
	}
	found, err := d.Match(ctx, len(marked), func(i int) rowmatch.Row { return *marked[i].who }, rowmatch.Options{Repeats: true, ExactOnly: true})
	if err != nil {
		return err
	}
	present := make(map[int]population.ID) // by line
	lines := make(map[population.ID]int)
	for i, m := range found {
		who := marked[i].who
		p := v.Person(m.Person)
		if p == nil || !p.Active() {
			continue
		}
		sameBirthday := !who.Born.IsZero() && p.Born == who.Born
		if !m.Alone || sameBirthday {
			present[marked[i].line] = p.ID
			lines[p.ID] = marked[i].line
		}
	}
	for _, row := range r.rows {
		delete(present, lines[row.person])
	}
	for i, x := range r.res.Refused {
		if id := present[x.Line]; id != 0 {
			r.res.Refused[i].Reason, r.res.Refused[i].Person = StillInBook, id
		}
	}
	return nil
}
