package importer

import (
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
	"tramxa/appliance/registrar"
	"tramxa/appliance/rules"
)

// founder reports whether m is a new person who can be registered with her new household.
func (u *unit) founder(m *member) bool {
	if m.state != rowNew {
		return false
	}
	listed := u.book.options.Date
	bornAfterList := !listed.IsZero() && listed.Before(m.Born) == population.Yes
	return m.item == nil || m.item.Choice == AsCorrection && !bornAfterList
}

// planNewHousehold plans a household that the register lacks, or has closed. Its head splits it from
// her own if she is known, and reopens it if she returns. Otherwise its new persons open it.
func (u *unit) planNewHousehold(f *family) {
	founders := slices.DeleteFunc(slices.Clone(f.members), func(m *member) bool { return !u.founder(m) })
	movers := slices.DeleteFunc(slices.Clone(f.members), func(m *member) bool { return m.state != rowKnown })
	if f.Unplaced != "" {
		f.blocked = Refusal{Column: heldColumn(f.Unplaced), Reason: f.Unplaced, HeadName: f.HeadName}
		return
	}

	f.blocked = Refusal{Reason: Waiting}
	head := f.head()
	if head != nil && head.returns() && u.planReopening(f, head) {
		return
	}
	departed := f.id != 0 && head != nil && head.state == rowGone && head.p != nil && !head.p.Dead // the household has left
	undecided := departed && head.item != nil && head.item.Open()
	if undecided || head != nil && head.state == rowHeld {
		return
	}
	if why := u.areas[f.Area].refusal; why != nil {
		f.blocked = *why
		return
	}
	if head != nil && head.state == rowKnown {
		if it := u.proposeSplit(f, movers); it.Written() || it.Kind != KindTwice && !it.Decided && len(founders) <= len(movers) {
			return
		}
	}
	if len(founders) == 0 { // a household of children born since the opening
		founders = slices.DeleteFunc(slices.Clone(f.members[:1]), func(m *member) bool { return m.state != rowNew || !m.item.Written() })
	}
	if len(founders) == 0 {
		return
	}
	kind := KindHousehold
	if departed && head.item == nil { // since the list was made
		kind = KindOverride
	}
	it := u.item(kind, f.Lines[0], founders[0].Name, 0)
	it.Changes = u.describeHousehold(f, founders)
	if !it.Written() {
		if it.Decided {
			f.blocked = Refusal{Reason: Rejected}
		}
		return
	}
	f.target = plannedHousehold(f.Lines[0])
	f.since = u.book.options.Date
	f.headed = true
	if founders[0] != head {
		succeed(f, founders)
	}
	if f.number != f.Number && !f.Renumber {
		founders[0].lost = append(founders[0].lost, DroppedValue{Line: founders[0].line, Column: columnmap.ColNumber, Written: f.Number.String(), Reason: NumberAgain})
	}
	founders = founders[:min(len(founders), maxMembers)]
	if f.arrives = it.Choice == AsArrival && !u.empty; f.arrives { // the first list describes the opening state
		f.since = u.asOf()
		f.reserved = 0
		founders = founders[:min(len(founders), maxArriving)]
	}
	for _, m := range founders {
		m.placed = true
	}
	o := &opening{unit: u, f: f, members: founders, item: it}
	u.carryOut(it, o.step())
	u.steps = append(u.steps, o.linkSteps()...)
}

// maxMembers is the most members that fit in one HouseholdOpened entry, beside the household itself.
const maxMembers = population.MaxEntities - 1

// describeHousehold returns the changes that a new household with the given members makes.
func (u *unit) describeHousehold(f *family, members []*member) []Change {
	list := append(make([]Change, 0, 1+len(members)), Change{Column: columnmap.ColNumber, New: u.newPlace(f)})
	for _, m := range members {
		list = append(list, Change{Column: columnmap.ColName, New: m.Name})
		if m.item != nil {
			m.item.Changes = describePerson(m)
		}
	}
	return list
}

// succeed makes one of members the head of a household whose head is missing, and puts her first: the
// first row if its relation cannot be read, or else the spouse, or else the first member. It converts
// the family's relations to the missing head if it can, and reports the others as missing.
func succeed(f *family, members []*member) {
	unread := func(l DroppedValue) bool { return l.Column == columnmap.ColRelation }
	at := 0
	guessed := !f.headGone && f.head() == nil && members[0].index == 0 && slices.ContainsFunc(members[0].lost, unread)
	if !guessed {
		at = max(0, slices.IndexFunc(members, func(m *member) bool { return m.Relation == population.RelSpouse }))
	}
	head, was := members[at], members[at].Relation
	var rows []population.Member // the id of a row is its position, from 1
	for i, m := range f.members {
		rows = append(rows, m.Member)
		rows[i].ID = population.ID(i + 1)
		rows[i].Mother, rows[i].Father, rows[i].Spouse = 0, 0, 0
	}
	derived := kin.RelationsToNewHead(rows, population.ID(slices.Index(f.members, head)+1))
	copy(members[1:], members[:at])
	members[0] = head
	head.Relation = population.RelHead
	head.lost = append(head.lost, DroppedValue{Line: head.line, Column: columnmap.ColRelation, Reason: NewHead})
	for i, m := range f.members {
		keepsRelation := guessed || was == population.RelSpouse && m.Relation != population.RelHead
		if m == head || keepsRelation {
			continue
		}
		if m.Relation = derived[rows[i].ID]; m.Relation == population.RelOther {
			m.lost = append(m.lost, DroppedValue{Line: m.line, Column: columnmap.ColRelation, Reason: columnmap.NoRelation})
		}
	}
}

// An opening is the step that registers a new household with its members.
type opening struct {
	*unit
	f         *family
	members   []*member
	item      *Item
	unlinked  bool // the rules reject the named relatives
	unmarried bool // the rules reject the link between head and spouse

	links []population.Entry // the family links that do not fit in the command; set by build
}

func (o *opening) step() *step {
	return &step{phase: phaseOpen, key: uint64(o.members[0].line), build: o.build, repair: o.repair,
		done: func(soft []rules.Finding) {
			o.out.Households++
			o.item.Changes = o.describeHousehold(o.f, o.members)
			for _, m := range o.members {
				o.taken(o.f, m)
			}
			o.noteDuplicates(o.members, soft)
		},
		fail: func(f rules.Finding) {
			o.item.Changes, o.links = nil, nil
			for _, m := range o.members {
				o.refuse(m, Refusal{Column: householdColumn(f.Field), Reason: RuleRefused, Finding: &f})
			}
		}}
}

// build returns the command that opens the household, and leaves in o.links the entries that do not fit in it.
// It links a head with exactly one spouse to that spouse, and other relatives only if a row names them.
func (o *opening) build() command {
	f := o.f
	rows := Household{Named: f.Named}
	e := population.HouseholdOpened{ID: f.reserved, Type: f.Type, Area: o.areas[f.Area].id, Number: f.number, Address: f.Address, Date: f.since}
	makes := []population.ID{f.target}
	for i, m := range o.members {
		e.Members = append(e.Members, m.Member)
		makes = append(makes, m.id)
		rows.Lines = append(rows.Lines, m.line)
		rows.Lost = append(rows.Lost, m.lost...)
		if f.reserved != 0 {
			e.Members[i].ID = f.reserved + population.ID(1+i)
		}
	}
	e.Note = note(rows)
	if spouse := spouseOf(e.Members); spouse > 0 && !o.unmarried {
		e.Members[0].Spouse, e.Members[spouse].Spouse = registrar.PlaceholderID(2+spouse), registrar.PlaceholderID(2)
	}
	var stops []population.Entry
	if !o.unlinked {
		stops = stateKin(&e, &rows, o.unmarried)
	}
	entries := append([]population.Entry{e}, stops...)
	if f.arrives {
		entries = asArrivals(e, o.members, stops)
	}
	fit := min(len(entries), population.MaxCommandEntries)
	o.links = nil
	for _, link := range entries[fit:] {
		o.links = append(o.links, population.MapIDs(link, func(id population.ID) population.ID {
			if id != 0 && id.Mint() == 0 { // a placeholder is valid only in its own command
				return makes[id.Serial()-1]
			}
			return id
		}))
	}
	return command{entries[:fit], makes}
}

// linkSteps returns a step for each entry that o.links may get. A repair can change their number.
func (o *opening) linkSteps() (steps []*step) {
	most := 1
	if len(o.f.Named) > 0 {
		most += 2 * len(o.members) // a mother and a spouse who live elsewhere
	}
	if o.f.arrives {
		most += 2 * len(o.members) // an arrival and its postponed links
	}
	line := o.members[0].line
	for i := range most - population.MaxCommandEntries {
		steps = append(steps, &step{phase: phaseOpen, key: firstLink + 1<<41 + uint64(i)<<32 + uint64(line),
			build: func() command {
				if i >= len(o.links) {
					return command{}
				}
				return command{entries: o.links[i : i+1]}
			},
			fail: func(f rules.Finding) {
				m := o.f.find(o.links[i].(population.InformationChanged).Person)
				o.drop(DroppedValue{Line: m.line, Column: columnmap.ColRelation, Reason: RuleRefused, Finding: f.Rule})
			}})
	}
	return steps
}

// repair removes the value that a hard finding names, or the whole row if the value is required.
func (o *opening) repair(f rules.Finding) bool {
	i, name, ok := memberOf(f.Field)
	column := householdColumn(f.Field)
	mayConcernLinks := !ok && column == "" || name == "mother" || name == "father"
	switch {
	case len(o.f.Named) > 0 && !o.unlinked && mayConcernLinks:
		o.unlinked = true // the links that can be made are made one by one later
	case !ok && column == columnmap.ColAddress && o.f.Address != "":
		head := o.members[0]
		head.lost = append(head.lost, DroppedValue{Line: head.line, Column: column, Written: o.f.Address, Reason: RuleRefused, Finding: f.Rule})
		o.f.Address = ""
	case !ok || i >= len(o.members):
		return false
	case name == "spouse" && !o.unmarried:
		o.unmarried = true
	case o.members[i].dropValue(f):
	case len(o.members) == 1:
		return false
	default:
		o.refuse(o.members[i], Refusal{Column: columnmap.Column(name), Reason: RuleRefused, Finding: &f})
		o.members = slices.Delete(o.members, i, i+1)
		if i == 0 {
			succeed(o.f, o.members)
		}
	}
	return true
}

// dropValue clears the value that a hard finding names, and reports whether there was an optional one.
func (m *member) dropValue(f rules.Finding) bool {
	c, written, ok := without(&m.Member, f.Field[strings.LastIndexByte(f.Field, '.')+1:])
	if ok {
		m.lost = append(m.lost, DroppedValue{Line: m.line, Column: c, Written: written, Reason: RuleRefused, Finding: f.Rule})
	}
	return ok
}

// spouseOf returns the index of the head's only spouse, or 0.
func spouseOf(members []population.Member) (spouse int) {
	for i, m := range members {
		if m.Relation == population.RelSpouse {
			if spouse != 0 {
				return 0
			}
			spouse = i
		}
	}
	if !married(members[0]) || !married(members[spouse]) {
		return 0
	}
	return spouse
}

func married(m population.Member) bool { return m.Marital == 0 || m.Marital == population.Married }

// memberOf parses a field path such as "members[3].number" or "entries[1].members[3].number".
func memberOf(path string) (i int, name string, ok bool) {
	_, rest, ok := strings.Cut(path, "members[")
	if !ok {
		return arrivingMember(path)
	}
	num, name, ok := strings.Cut(rest, "]")
	i, err := strconv.Atoi(num)
	if !ok || err != nil || i < 0 {
		return 0, "", false
	}
	return i, strings.TrimPrefix(name, "."), true
}

func householdColumn(path string) columnmap.Column {
	if i := strings.LastIndexByte(path, '.'); i >= 0 {
		path = path[i+1:]
	}
	switch path {
	case "number", "area", "address", "type":
		return columnmap.Column(path)
	}
	return ""
}
