package importer

import (
	"cmp"
	"slices"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/population"
)

// A headFinder decides which household a row is in. It goes by the first of these that the row has: a household
// number, the name of a head, an address, and its position. The position counts only if the sheet is in the
// order of its households, and the row does not contradict the one above. A row that fits no head, or several, is held.
type headFinder struct {
	byLine    map[int]*headRow
	byNumber  map[string][]*headRow
	byName    map[string][]*headRow // by the nameKey of her name, and of her alias
	byAddress map[string][]*headRow

	sheets  columnmap.Lines
	orders  map[string]*rowOrder // by sheet
	above   placement            // of the previous row
	settled placement            // of the last row that contradicted nothing
}

// A headRow is the row of a head of household.
type headRow struct {
	clue
	born                   population.Date
	number                 string // personal number
	spouse, father, mother string
	carried                string   // her own hamlet, or else the last one stated above
	gone                   bool     // the row is marked as dead or departed
	followsNamesake        bool     // the row above is that of a head with the same name
	repeats                *headRow // an earlier row of the same person, or nil
}

// A placement says where a row goes. If it has neither head nor held, the row goes by its own number, or by
// the one that is carried down to it.
type placement struct {
	head  *headRow
	held  Reason
	named string // the head whom the row, or the one above it, names and who has no row

	rivals []*headRow // for WhichHead, the heads who fit the row

	ownAddress bool // the row joins its head although it has another address
}

// maxCandidates bounds the search in a file with nonsense in a column. A row that has more is held.
const maxCandidates = 500

// newHeadFinder reads the heads of p, and judges the order of each sheet.
func (a *assembly) newHeadFinder(p *columnmap.Plan) *headFinder {
	f := &headFinder{
		byLine:    make(map[int]*headRow),
		byNumber:  make(map[string][]*headRow),
		byName:    make(map[string][]*headRow),
		byAddress: make(map[string][]*headRow),
		sheets:    p.Locator(),
		orders:    make(map[string]*rowOrder),
		above:     placement{held: NoHousehold},
	}
	if p.OnlyHealthLists() {
		return f
	}

	var previous *headRow // nil if the previous row is a member's
	for x := range p.People() {
		if x.Listed || x.Member.Name == "" {
			continue
		}
		c := a.clueOf(x)
		order := f.orderAt(x.At)
		order.add(x, c)
		if x.Member.Relation != population.RelHead {
			previous = nil
			continue
		}

		h := &headRow{clue: c, born: x.Member.Born, number: x.Member.Number, gone: x.Skip, carried: order.hamlet,
			spouse: x.Kin.Spouse.Name, father: x.Kin.Father.Name, mother: x.Kin.Mother.Name}
		h.followsNamesake = previous != nil && sameName(previous.head, h.head)
		f.addHead(h, x.Head != "")
		previous = h
	}

	// A hamlet that is written once holds for the rows below it, unless they were shuffled.
	for _, h := range f.byLine {
		if !f.orderAt(h.line).isShuffled() {
			h.hamlet = h.carried
		}
	}
	for _, order := range f.orders {
		order.hamlet = "" // place carries it down again
	}
	return f
}

// orderAt returns the order of the sheet that has the line.
func (f *headFinder) orderAt(line int) *rowOrder {
	sheet, _ := f.sheets.Locate(line)
	if f.orders[sheet] == nil {
		f.orders[sheet] = &rowOrder{homes: make(map[string]bool)}
	}
	return f.orders[sheet]
}

// addHead indexes h. In a list that names or numbers its households, a head who is listed twice
// must not become her own namesake.
func (f *headFinder) addHead(h *headRow, listNamesHeads bool) {
	f.byLine[h.line] = h
	name := nameKey(h.head)
	if namesakes := f.byName[name]; (listNamesHeads || h.house != "") && len(namesakes) <= maxCandidates {
		if i := slices.IndexFunc(namesakes, h.isSamePerson); i >= 0 {
			h.repeats = namesakes[i]
			return
		}
	}

	f.byName[name] = append(f.byName[name], h)
	if alias := nameKey(h.alias); alias != "" && alias != name {
		f.byName[alias] = append(f.byName[alias], h)
	}
	if h.house != "" {
		f.byNumber[h.house] = append(f.byNumber[h.house], h)
	}
	if h.address != "" {
		f.byAddress[h.address] = append(f.byAddress[h.address], h)
	}
}

// isSamePerson reports whether two heads with one name also have one birthday and one home.
func (h *headRow) isSamePerson(o *headRow) bool {
	sameBirthday := h.born == o.born && h.born.Day != 0
	sameHome := h.carried == o.carried && h.samePlace(o.clue) && h.house == o.house && h.address == o.address
	return sameBirthday && sameHome && h.number == o.number && h.gone == o.gone && sameName(h.head, o.head)
}

// isCalled reports whether name is the head's name or her alias.
func (h *headRow) isCalled(name string) bool {
	return sameName(h.head, name) || h.alias != "" && sameName(h.alias, name)
}

// isNumbered reports whether h, which may be nil, has a household number. A list may write it in her row only.
func (h *headRow) isNumbered() bool { return h != nil && h.house != "" }

// isRelative reports whether x is the head's spouse or parent, or a child of the spouse, by the names in their rows.
func (h *headRow) isRelative(x *columnmap.Person) bool {
	if slices.Contains([]string{h.spouse, h.father, h.mother}, x.Member.Name) {
		return true
	}
	return h.spouse != "" && (h.spouse == x.Kin.Mother.Name || h.spouse == x.Kin.Father.Name)
}

// place returns where the row x goes. It must be called for each row of a household in the order of the file.
func (f *headFinder) place(x *columnmap.Person, c clue) placement {
	order := f.orderAt(x.At)
	above := f.above
	if above.held == Contradicts && c.head+c.address != "" { // one wrong row does not hold the rest of a household
		above = f.settled
	}
	if order.isShuffled() {
		above = placement{held: OutOfOrder}
	} else {
		order.hamlet = cmp.Or(c.hamlet, order.hamlet)
		c.hamlet = order.hamlet
	}

	var at placement
	switch {
	case order.hidesHouseholds(): // the heads alone would become households of one
		at = placement{held: OutOfOrder}
	case x.Member.Relation == population.RelHead:
		at = f.placeHead(x)
	case c.house != "":
		at = f.placeByNumber(x, c, above)
	case c.head != "":
		at = f.placeByName(x, c, above)
	case c.address != "":
		at = f.placeByAddress(c, above)
	default:
		at = follow(c, above)
	}

	// A member without a name is refused, and must not take the rows below with her.
	if x.Member.Name != "" || x.Member.Relation == population.RelHead {
		f.above = at
		f.above.ownAddress = false
	}
	if f.above.held != Contradicts {
		f.settled = f.above
	}

	if h := f.byLine[x.At]; h != nil && h.repeats != nil {
		return placement{held: SamePerson}
	}
	return at
}

// placeHead places the row of a head.
func (f *headFinder) placeHead(x *columnmap.Person) placement {
	h := f.byLine[x.At]
	if h == nil { // her name cannot be read
		return placement{held: NoHead}
	}
	return placement{head: cmp.Or(h.repeats, h)}
}

// follow places a row in the household above it, unless it states another hamlet or address. Below a row that
// is held, it is held too.
//
// Below a household's number, an address of the row's own is only reported. The next household would have
// begun with a number, so the row is that of a member who lives elsewhere, such as a student.
func follow(c clue, above placement) placement {
	h := above.head
	switch {
	case h == nil:
		return above
	case !c.samePlace(h.clue):
		return placement{held: Contradicts}
	case c.mayShareAddress(h.clue):
		return above
	case h.isNumbered():
		return placement{head: h, ownAddress: true}
	}
	return placement{held: Contradicts}
}

// placeByNumber places a member whose row has a household number. The number decides, unless several heads
// have it or the row names the head of another household.
func (f *headFinder) placeByNumber(x *columnmap.Person, c clue, above placement) placement {
	isNamed := func(h *headRow) bool { return c.head == "" || h.isCalled(c.head) || mayMean(c.head, h.head) }
	if h := above.head; h != nil && h.house == c.house && c.samePlace(h.clue) && isNamed(h) {
		return above
	}

	numbered := headsInPlace(f.byNumber[c.house], c)
	switch agreeing := headsThatFit(numbered, isNamed); {
	case len(agreeing) > 0:
		numbered = agreeing
	case len(numbered) > 0 && len(f.namedHeads(c)) > 0:
		return placement{held: Contradicts}
	}

	// A head who has died keeps her number beside her successor.
	numbered = narrowIfAnyFits(numbered, func(h *headRow) bool { return !h.gone })
	if len(numbered) == 0 {
		return placement{named: c.head}
	}
	return choose(numbered, x, c, above)
}

// placeByName places a member whose row names her head.
func (f *headFinder) placeByName(x *columnmap.Person, c clue, above placement) placement {
	if sameName(above.named, c.head) && above.held == "" { // the number above is that of her absent head
		return above
	}

	named := f.namedHeads(c)
	if len(named) == 0 {
		// Directly below Trần Văn Khải, "Khải" and "Trần Văn Khai" mean him.
		if h := above.head; h != nil && mayMean(c.head, h.head) {
			return follow(c, above)
		}
		return placement{held: HeadNotListed, named: c.head}
	}

	atAddress := headsThatFit(named, func(h *headRow) bool { return c.mayShareAddress(h.clue) })
	switch {
	case len(atAddress) > 0:
		return choose(atAddress, x, c, above)
	case slices.Contains(named, above.head): // a son may have an address of his own
		return above
	}
	return placement{held: Contradicts} // her head may be a namesake who has no row
}

// placeByAddress places a member whose row has only an address. Several households may share one.
func (f *headFinder) placeByAddress(c clue, above placement) placement {
	if !c.isHome {
		return follow(c, above)
	}

	living := headsInPlace(f.byAddress[c.address], c)
	aboveMayFit := above.head != nil && c.mayShareAddress(above.head.clue)
	switch {
	case len(living) == 0, slices.Contains(living, above.head):
		return follow(c, above)
	case aboveMayFit:
		return placement{held: WhichHead, rivals: append(living, above.head)}
	case len(living) > 1:
		return placement{held: WhichHead, rivals: living}
	case above.head.isNumbered(): // she may be a late row, or a spreadsheet counted up the address of the head above
		return placement{held: Contradicts}
	}
	return placement{head: living[0]}
}

// namedHeads returns the heads in the row's place who have the name that it gives.
func (f *headFinder) namedHeads(c clue) []*headRow {
	return headsThatFit(headsInPlace(f.byName[nameKey(c.head)], c), func(h *headRow) bool { return h.isCalled(c.head) })
}

// choose places x with one of the heads whom her row may mean. Six heads called Nguyễn Thị Lan are told apart by the
// address, or else by the relatives that the rows name, or else by the position.
func choose(candidates []*headRow, x *columnmap.Person, c clue, above placement) placement {
	candidates = narrowIfAnyFits(candidates, func(h *headRow) bool { return c.isHome && h.address == c.address })
	candidates = narrowIfAnyFits(candidates, func(h *headRow) bool { return h.isRelative(x) })

	switch {
	case len(candidates) == 1:
		return placement{head: candidates[0]}
	case slices.Contains(candidates, above.head) && !above.head.followsNamesake:
		return above
	}
	return placement{held: WhichHead, rivals: candidates}
}

// headsInPlace returns those of list who may live in the place of the row c, or nil if the list is too long.
func headsInPlace(list []*headRow, c clue) []*headRow {
	if len(list) > maxCandidates {
		return nil
	}
	return headsThatFit(list, func(h *headRow) bool { return c.samePlace(h.clue) })
}

// headsThatFit returns those of list for whom fits is true. It does not change list.
func headsThatFit(list []*headRow, fits func(*headRow) bool) (found []*headRow) {
	for _, h := range list {
		if fits(h) {
			found = append(found, h)
		}
	}
	return found
}

// narrowIfAnyFits is like headsThatFit, but returns the whole list if no head fits. For example, a row's
// address rules out no namesake if none of them has it.
func narrowIfAnyFits(list []*headRow, fits func(*headRow) bool) []*headRow {
	if found := headsThatFit(list, fits); len(found) > 0 {
		return found
	}
	return list
}
