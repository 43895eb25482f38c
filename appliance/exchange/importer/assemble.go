package importer

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
)

// place identifies a household in the file by its hamlet and its number as written.
type place struct {
	hamlet string // see assembly.key
	house  string
}

// group is a household that is being assembled.
type group struct {
	Household
	area    uint32
	hamlet  string
	written bool // one of its rows names the hamlet
	inBlock bool // see columnmap.Person.InBlock
	orders  []int
	former  string
	head    bool
	unread  bool // the household number of its first line cannot be read

	blockHamlet bool // see columnmap.Person.BlockHamlet
}

// assembly groups rows into households.
type assembly struct {
	book    *Book
	groups  []group
	index   map[place][]int32 // the newest last
	numbers map[uint64]int    // first line of each personal and insurance number
	last    int               // group of the previous row, or -1
	mixed   bool              // the rows of some household are not adjacent
	keys    map[string]string // by hamlet
	hamlets []hamletKey
	texts   stringArena
	answers map[string]string

	heads    *headFinder
	ofHead   map[*headRow]int    // the group of each head whose row has been read
	early    map[*headRow]*group // the members who are listed before their head
	unplaced map[place]int       // see unplacedGroup
}

type hamletKey struct {
	name territory.HamletName
	key  string
}

// key returns a key that the spellings of a hamlet's name share.
func (a *assembly) key(hamlet string) string {
	k, ok := a.keys[hamlet]
	if ok {
		return k
	}
	hamlet = strings.Clone(hamlet)
	name := territory.ParseHamlet(hamlet)
	const most = 2000 // bounds the search in a file with nonsense in the column
	if i := slices.IndexFunc(a.hamlets, func(h hamletKey) bool { return h.name.Resembles(name) }); i >= 0 {
		k = a.hamlets[i].key
	} else {
		k = population.PlainNameKey(hamlet)
		if len(a.hamlets) < most {
			a.hamlets = append(a.hamlets, hamletKey{name, k})
		}
	}
	a.keys[hamlet] = k
	return k
}

// Assemble groups the rows of a plan into households and areas.
func Assemble(p *columnmap.Plan, o columnmap.Options) *Book {
	return AssembleFunc(p, o, func(*columnmap.Person) {})
}

// AssembleFunc is like Assemble, but also calls visit for each row, which saves the caller parsing the file again.
func AssembleFunc(p *columnmap.Plan, o columnmap.Options, visit func(*columnmap.Person)) *Book {
	defer limitMemory(p.Lines)()
	a := &assembly{
		book:     &Book{Lines: p.Locator(), Digest: p.Digest(), options: o},
		index:    make(map[place][]int32),
		numbers:  make(map[uint64]int),
		last:     -1,
		keys:     make(map[string]string),
		answers:  p.Mapping().Answers,
		ofHead:   make(map[*headRow]int),
		early:    make(map[*headRow]*group),
		unplaced: make(map[place]int),
	}
	a.book.unattended = o.Unattended
	a.book.answers = a.answers
	a.book.derived = !p.HasColumn(columnmap.ColRelation)
	a.book.inferred = p.InfersCouples()
	a.heads = a.newHeadFinder(p)
	for x := range p.People() {
		visit(x)
		a.add(x)
	}
	for _, g := range a.early { // the rows of their heads are held
		for _, line := range g.Lines {
			a.book.refuse(line, columnmap.ColRelation, NoHead)
		}
	}
	a.groups = slices.DeleteFunc(a.groups, func(g group) bool { return len(g.Members) == 0 })
	a.joinStrays()
	a.places()
	headless := 0
	for _, g := range a.groups {
		if !g.head && !g.headGone {
			headless++
		}
	}
	// If most households have no head, the file was misread. A later file may list only new members.
	const few = 3
	misread := !o.Book && headless > few && 2*headless > len(a.groups)
	refuse := a.answers["first-head"] == "no" || misread
	a.book.Households = make([]Household, 0, len(a.groups))
	for i := range a.groups {
		a.finish(&a.groups[i], a.answers["first-head"] == "yes", refuse)
	}
	a.book.number()
	sortRefused(a.book.Refused)
	return a.book
}

func (b *Book) refuse(line int, c columnmap.Column, why Reason) {
	b.Refused = append(b.Refused, Refusal{Line: line, Column: c, Reason: why})
}

// add puts a row into its household, or refuses it.
func (a *assembly) add(x *columnmap.Person) {
	b := a.book
	b.Count++
	var at placement
	if !x.Listed {
		at = a.heads.place(x, a.clueOf(x))
	}

	for _, l := range x.Lost {
		if l.Column == columnmap.ColName && x.Member.Name == "" {
			b.refuse(x.At, l.Column, l.Reason)
			return
		}
	}
	if x.Skip {
		b.refuse(x.At, "", x.Mark)
		if !x.Listed {
			b.marked = append(b.marked, markedRow{x.At, a.listed(x)})
		}
		a.skip(x, at)
		return
	}
	if x.Listed {
		a.takeHealth(x)
		return
	}

	// The book may have the household whose head the file lacks.
	bookMayTell := b.options.Book && (at.held == HeadNotListed || at.held == NoHousehold)
	if at.held != "" && !bookMayTell {
		b.Refused = append(b.Refused, a.heldRow(x, at))
		b.partial = b.partial || at.held != SamePerson
		return
	}

	a.takeHealth(x)
	g := a.groupOf(x, at)
	if a.repeated(g, x) {
		b.refuse(x.At, columnmap.ColName, SamePerson)
		return
	}
	a.addMember(g, x)
	if at.ownAddress {
		g.Lost = append(g.Lost, DroppedValue{Line: x.At, Column: columnmap.ColAddress, Written: a.texts.clone(x.Address), Reason: OwnAddress})
	}
}

// heldRow returns the refusal of the row x, which at holds, with what a clerk needs to correct it.
func (a *assembly) heldRow(x *columnmap.Person, at placement) Refusal {
	r := Refusal{Line: x.At, Column: heldColumn(at.held), Reason: at.held}
	if r.Column == columnmap.ColHead {
		r.HeadName = a.texts.clone(cmp.Or(at.named, a.clueOf(x).head))
	}

	const mostHeads = 10
	for _, h := range at.rivals[:min(len(at.rivals), mostHeads)] {
		r.HeadLines = append(r.HeadLines, h.line)
	}
	slices.Sort(r.HeadLines)
	r.MoreHeads = len(at.rivals) > mostHeads
	return r
}

// heldColumn returns the column that would settle a row that is held for the given reason.
func heldColumn(why Reason) columnmap.Column {
	switch why {
	case WhichHead, HeadNotListed:
		return columnmap.ColHead
	case SamePerson:
		return columnmap.ColName
	}
	return columnmap.ColNumber
}

// groupOf returns the household of the row x, which is placed at at. The result is valid until the next call.
func (a *assembly) groupOf(x *columnmap.Person, at placement) *group {
	isHead := x.Member.Relation == population.RelHead
	i, headIsRead := a.ofHead[at.head]
	switch {
	case at.held != "":
		i = a.unplacedGroup(x, at)
	case isHead:
		i = a.find(x)
		a.ofHead[at.head] = i
		if early := a.early[at.head]; early != nil {
			a.groups[i].absorb(early)
			delete(a.early, at.head)
		}
	case at.head == nil:
		i = a.find(x)
	case !headIsRead:
		if a.early[at.head] == nil {
			a.early[at.head] = new(group)
		}
		return a.early[at.head]
	}

	a.mixed = a.mixed || i != a.last && len(a.groups[i].Members) > 0
	a.last = i
	return &a.groups[i]
}

// unplacedGroup returns the index of the group for the rows of a hamlet that name one absent head, or none.
// See Household.Unplaced.
func (a *assembly) unplacedGroup(x *columnmap.Person, at placement) int {
	key := place{a.key(x.Hamlet), nameKey(at.named)}
	if i, ok := a.unplaced[key]; ok {
		return i
	}

	h := Household{Type: x.Kind, Renumber: true, Unplaced: at.held, HeadName: a.texts.clone(at.named)}
	a.groups = append(a.groups, group{Household: h, inBlock: x.InBlock, blockHamlet: x.BlockHamlet})
	a.unplaced[key] = len(a.groups) - 1
	return len(a.groups) - 1
}

// absorb adds the members of o to g, and what o knows about the household and g does not.
func (g *group) absorb(o *group) {
	g.Members = append(g.Members, o.Members...)
	g.Lines = append(g.Lines, o.Lines...)
	g.orders = append(g.orders, o.orders...)
	g.Named = append(g.Named, o.Named...)
	g.Lost = append(g.Lost, o.Lost...)

	g.area = cmp.Or(g.area, o.area)
	g.former = cmp.Or(g.former, o.former)
	g.Address = cmp.Or(g.Address, o.Address)
	if o.written && !g.written {
		g.hamlet, g.written = o.hamlet, true
	}
	if o.Type == population.KindCollective {
		g.Type = o.Type
	}
}

// addMember adds the person of row x to g.
func (a *assembly) addMember(g *group, x *columnmap.Person) {
	m := x.Member
	m.Name, m.Number, m.Insurance = a.texts.clone(m.Name), a.texts.clone(m.Number), a.texts.clone(m.Insurance)
	a.dropDuplicateNumber(g, x.At, columnmap.ColID, &m.Number, m.Number, 0)
	a.dropDuplicateNumber(g, x.At, columnmap.ColInsurance, &m.Insurance, population.InsuranceCore(m.Insurance), 1)
	g.Members = append(g.Members, m)
	g.Lines = append(g.Lines, x.At)
	g.orders = append(g.orders, x.Order)
	g.head = g.head || m.Relation == population.RelHead
	if !g.head && g.HeadName == "" && !isDitto(x.Head) {
		g.HeadName = a.texts.clone(x.Head)
	}
	a.locate(g, x)
	if n, ok := a.named(x); ok {
		g.Named = append(g.Named, n)
	}
	for _, l := range x.Lost {
		if !l.Column.IsHealth() {
			g.Lost = append(g.Lost, a.lost(x, l))
		}
	}
	if m.Relation == 0 && !slices.ContainsFunc(x.Lost, func(l columnmap.DroppedValue) bool { return l.Column == columnmap.ColRelation }) {
		g.Lost = append(g.Lost, DroppedValue{Line: x.At, Column: columnmap.ColRelation, Reason: columnmap.NoRelation})
	}
}

func (a *assembly) lost(x *columnmap.Person, l columnmap.DroppedValue) DroppedValue {
	return DroppedValue{Line: x.At, Column: l.Column, Written: a.texts.clone(l.Written), Reason: l.Reason}
}

func (a *assembly) locate(g *group, x *columnmap.Person) {
	g.area = cmp.Or(g.area, x.Area)
	if x.Kind == population.KindCollective { // a remark may be on any row
		g.Type = x.Kind
	}
	if g.former == "" {
		g.former = a.texts.clone(x.Former)
	}
	if x.Hamlet != "" && !g.written {
		g.hamlet, g.written = a.texts.clone(x.Hamlet), true
	}
	if g.Address == "" && !isDitto(x.Address) {
		g.Address = a.texts.clone(x.Address)
	}
}

// skip handles a row that is not imported but may still start the household of the rows below it.
func (a *assembly) skip(x *columnmap.Person, at placement) {
	if x.Listed || at.held != "" {
		return
	}

	head := x.Member.Relation == population.RelHead
	headOfLast := head && x.House != "" && a.last >= 0 && a.isAt(a.last, x.House)
	if headOfLast && a.groups[a.last].head && a.early[at.head] == nil { // the previous household has its head already
		a.ofHead[at.head] = a.last
		return
	}

	g := a.groupOf(x, at)
	g.headGone = g.headGone || head
	a.locate(g, x)
}

func (a *assembly) takeHealth(x *columnmap.Person) {
	row := healthRow{line: x.At, Health: x.Health}
	for _, l := range x.Lost {
		if x.Listed || l.Column.IsHealth() {
			row.lost = append(row.lost, a.lost(x, l))
		}
	}
	if x.Listed {
		row.who, row.fills, row.married = a.listed(x), x.Fills, x.Member.Marital == population.Married
	}
	if x.Listed || row.Health != nil || row.lost != nil {
		a.book.health = append(a.book.health, row)
	}
}

// find returns the index of the household with a row's number, or adds one. A second head with the same
// number starts a new household, as does a head without a number.
func (a *assembly) find(x *columnmap.Person) int {
	head := x.Member.Relation == population.RelHead
	if x.Same && a.last >= 0 && !head {
		return a.last
	}
	hamlet := x.Hamlet
	inOrder := a.last >= 0 && !a.heads.orderAt(x.At).isShuffled()
	if hamlet == "" && !x.BlockHamlet && inOrder && (!x.InBlock || x.Area == a.groups[a.last].area) {
		hamlet = a.groups[a.last].hamlet
	}
	at := place{a.key(hamlet), x.House}
	again := false // a household with this number has a head already
	if inOrder {   // the line above has the same number, and no hamlet of its own
		if g := &a.groups[a.last]; !g.written && x.Hamlet != "" && !head && a.isAt(a.last, x.House) {
			a.index[at] = append(a.index[at], int32(a.last))
		}
	}
	list := a.index[at]
	if x.House == "" { // a head without a number
		list = nil
	}
	for i := len(list) - 1; i >= 0; i-- {
		g := &a.groups[list[i]]
		otherArea := (x.Area != 0 || x.InBlock) && (g.area != 0 || g.inBlock) && x.Area != g.area
		if otherArea || x.Former != "" && g.former != "" && !population.SamePlainName(x.Former, g.former) {
			continue
		}
		if !head || !g.head || a.repeated(g, x) {
			return int(list[i])
		}
		again = true
		break
	}
	if inOrder && a.fixNumberTypo(x, at) {
		return a.last
	}
	g := group{
		Household:   Household{Number: x.Number, Type: x.Kind, Renumber: again || x.Number.Number == 0},
		area:        x.Area,
		hamlet:      hamlet,
		written:     x.Hamlet != "",
		unread:      unread(x),
		inBlock:     x.InBlock,
		blockHamlet: x.BlockHamlet,
	}
	if again {
		g.Lost = append(g.Lost, DroppedValue{Line: x.At, Column: columnmap.ColNumber, Written: a.texts.clone(x.House), Reason: NumberAgain})
	}
	g.hamlet = a.texts.clone(hamlet)
	at.house = a.texts.clone(x.House)
	a.groups = append(a.groups, g)
	a.index[at] = append(list, int32(len(a.groups)-1))
	return len(a.groups) - 1
}

// unread reports whether a row has a household number that cannot be parsed.
func unread(x *columnmap.Person) bool {
	return slices.ContainsFunc(x.Lost, func(l columnmap.DroppedValue) bool { return l.Column == columnmap.ColNumber && l.Written != "" })
}

// fixNumberTypo reports whether a row belongs to the previous household although their numbers
// differ, because one of the two is invalid. If the head's number is the invalid one, the
// household gets the number of this row.
func (a *assembly) fixNumberTypo(x *columnmap.Person, at place) bool {
	mayBeHead := x.Member.Relation == 0 || x.Member.Relation == population.RelHead
	if a.mixed || mayBeHead {
		return false
	}
	g := &a.groups[a.last]
	otherArea := x.Area != 0 && g.area != 0 && x.Area != g.area
	if a.key(g.hamlet) != at.hamlet || otherArea || !g.mayBeHeadedBy(x.Head) {
		return false
	}
	if unread(x) {
		return true
	}
	onlyHead := g.head && len(g.Members) == 1
	if !g.unread || !onlyHead || x.Number.Number == 0 {
		return false
	}
	g.Number, g.Renumber, g.unread = x.Number, false, false
	g.Lost = slices.DeleteFunc(g.Lost, func(l DroppedValue) bool { return l.Column == columnmap.ColNumber })
	at.house = a.texts.clone(x.House)
	a.index[at] = append(a.index[at], int32(a.last))
	return true
}

// mayBeHeadedBy reports whether name, which may be empty, does not contradict the head of g.
func (g *group) mayBeHeadedBy(name string) bool {
	head := slices.IndexFunc(g.Members, func(m population.Member) bool { return m.Relation == population.RelHead })
	return isDitto(name) || head < 0 || mayMean(name, g.Members[head].Name)
}

func (a *assembly) isAt(group int, house string) bool {
	list := a.index[place{a.key(a.groups[group].hamlet), house}]
	return slices.Contains(list, int32(group))
}

// repeated reports whether g already has the person of row x.
func (a *assembly) repeated(g *group, x *columnmap.Person) bool {
	m := x.Member
	identifiable := m.Born.Day != 0 || m.Number != ""
	return identifiable && slices.ContainsFunc(g.Members, func(o population.Member) bool {
		sameFacts := o.Relation == m.Relation && o.Born == m.Born && o.Sex == m.Sex
		numberFits := o.Number == m.Number || o.Number == "" || m.Number == ""
		return sameFacts && numberFits && population.SpellingKey(o.Name) == population.SpellingKey(m.Name)
	})
}

// dropDuplicateNumber clears a personal or insurance number that an earlier row already has.
func (a *assembly) dropDuplicateNumber(g *group, line int, c columnmap.Column, field *string, core string, kind uint64) {
	if core == "" {
		return
	}
	n, err := strconv.ParseUint(core, 10, 62)
	if err != nil {
		return
	}
	key := n<<6 | uint64(len(core))<<1 | kind
	if _, seen := a.numbers[key]; !seen {
		a.numbers[key] = line
		return
	}
	g.Lost = append(g.Lost, DroppedValue{Line: line, Column: c, Written: *field, Reason: SameNumber})
	*field = ""
}

// joinStrays joins a household without a head to the rows directly above it, if a mistyped household
// number or hamlet is the likely cause.
func (a *assembly) joinStrays() {
	kept := a.groups[:0]
	for i, g := range a.groups {
		headless := !g.head && !g.headGone
		if n := len(kept) - 1; n >= 0 && headless && a.isStray(&kept[n], &g, a.groups[i+1:]) {
			to := &kept[n]
			column, written := columnmap.ColNumber, g.Number.String()
			if to.Number == g.Number {
				column, written = columnmap.ColHamlet, g.hamlet
			}
			g.lose(column, written, JoinedAbove)
			if len(to.Members) == 1 && len(g.Members) > 1 { // the head's row has the mistake
				to.Number, to.Renumber = g.Number, g.Renumber
				to.hamlet, to.area = g.hamlet, cmp.Or(g.area, to.area)
			}
			to.absorb(&g)
			continue
		}
		kept = append(kept, g)
	}
	clear(a.groups[len(kept):])
	a.groups = kept
}

// isStray reports whether the headless group g belongs to the group above it.
func (a *assembly) isStray(above, g *group, below []group) bool {
	mayBeHead := g.Members[0].Relation == 0
	if !above.head || mayBeHead || !slices.Contains(above.Lines, g.Lines[0]-1) {
		return false
	}
	if g.Unplaced != "" || !above.mayBeHeadedBy(g.HeadName) || a.heads.orderAt(g.Lines[0]).isShuffled() {
		return false
	}
	singleRow := len(g.Members) == 1 || len(above.Members) == 1
	otherArea := above.area != 0 && g.area != 0 && above.area != g.area
	if a.key(above.hamlet) != a.key(g.hamlet) || otherArea {
		return above.Number == g.Number && singleRow
	}
	if slices.ContainsFunc(above.Lines, func(line int) bool { return line > g.Lines[0] }) { // g interrupts the household
		return len(g.Members) == 1
	}
	const generation = 15 // years
	m, head := g.Members[0], above.Members[0]
	breaksOrder := g.orders[0] != 0 && g.orders[0] != above.orders[len(above.orders)-1]+1
	tooOldForChild := m.Relation == population.RelChild && m.Born.Year != 0 && m.Born.Year < head.Born.Year+generation
	if breaksOrder || tooOldForChild {
		return false
	}
	n := g.Number.Number
	inOrder := above.Number.Number < n && (len(below) == 0 || n < below[0].Number.Number || below[0].Number.Number <= above.Number.Number)
	return !inOrder && !a.book.options.Book && singleRow
}

// finish sorts the members of a household, the head first if it has one, and adds the household to the Book.
func (a *assembly) finish(g *group, firstHead, needsHead bool) {
	b := a.book
	order := make([]int, len(g.Members))
	for i := range order {
		order[i] = i
	}
	if !slices.Contains(g.orders, 0) {
		smallsort.StableFunc(order, func(x, y int) int { return g.orders[x] - g.orders[y] })
	}
	head := slices.IndexFunc(order, func(i int) bool { return g.Members[i].Relation == population.RelHead })
	if head < 0 && firstHead && !g.headGone && g.Unplaced == "" {
		head = 0
		g.Members[order[0]].Relation = population.RelHead
		g.Lost = slices.DeleteFunc(g.Lost, func(l DroppedValue) bool { return l.Column == columnmap.ColRelation && l.Line == g.Lines[order[0]] })
	}
	if head < 0 && needsHead && !g.headGone {
		for _, line := range g.Lines {
			b.refuse(line, columnmap.ColRelation, NoHead)
		}
		return
	}
	if head >= 0 {
		g.HeadName = ""
		g.deriveRelations(order[head])
		g.findHeadsOwnChildren(order[head])
	}
	for i := range g.Members {
		if g.Members[i].Relation == 0 {
			g.Members[i].Relation = population.RelOther // reported as missing
		}
	}
	head = max(head, 0)
	first := order[head]
	copy(order[1:], order[:head])
	order[0] = first
	h := g.Household
	h.Members, h.Lines = make([]population.Member, len(order)), make([]int, len(order))
	for i, from := range order {
		h.Members[i], h.Lines[i] = g.Members[from], g.Lines[from]
	}
	if b.inferred && h.Type != population.KindCollective {
		h.markCouples(cmp.Or(b.options.Date, b.options.Today))
	}
	*g = group{}
	b.Areas[h.Area].Households++
	b.Areas[h.Area].Persons += len(h.Members)
	b.Households = append(b.Households, h)
}

// number assigns numbers to households that have none, continuing after the highest number in
// the area. A household that was moved to another area is renumbered if its number is in use
// there.
func (b *Book) number() {
	type key struct {
		area int
		n    population.HouseholdNumber
	}
	used := make(map[key]bool, len(b.Households))
	highest := make([]uint32, len(b.Areas))
	for _, moved := range []bool{false, true} {
		for i := range b.Households {
			h := &b.Households[i]
			if h.Renumber || h.moved != moved {
				continue
			}
			k := key{h.Area, h.Number}
			if used[k] {
				h.Renumber = true
				h.Lost = append(h.Lost, DroppedValue{Line: h.Lines[0], Column: columnmap.ColNumber, Written: h.Number.String(), Reason: NumberAgain})
				continue
			}
			used[k] = true
			highest[h.Area] = max(highest[h.Area], h.Number.Number)
		}
	}
	for i := range b.Households {
		if h := &b.Households[i]; h.Renumber {
			highest[h.Area]++
			h.Number = population.HouseholdNumber{Number: highest[h.Area]}
		}
	}
}
