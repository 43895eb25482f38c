package importer

import (
	"cmp"
	"slices"

	"tramxa/appliance/exchange/rowmatch"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// A home is the match of one household of the file.
type home struct {
	first, size int           // its part of plan.rows
	id          population.ID // the register's household; 0 for a new one
	unit        int           // the last household of the file that is planned together with this one
	// number is the number of a new household, or the number to propose for a known one that the
	// file has elsewhere. It is zero if there is none.
	number  population.HouseholdNumber
	holder  population.ID // the household that must give up number first
	chained bool          // it has a holder, or is one
}

// An overlapping is a household of the register that has, or had, members of a household of the file.
type overlapping struct {
	*rowmatch.Household
	shared   int // members in common
	current  int // of these, members who have not moved on
	size     int // its members, and the shared ones who are not there any more
	listed   int // members in the file
	sameHead bool
}

// overlaps returns the register's households that share members with household i of the file.
func (r *run) overlaps(d *rowmatch.Directory, i int) (list []overlapping) {
	h := &r.book.Households[i]
	for k, row := range r.rowsOf(i) {
		for n, have := range d.Households(row.record) {
			at := slices.IndexFunc(list, func(o overlapping) bool { return o.ID == have.ID })
			if at < 0 {
				at = len(list)
				list = append(list, overlapping{Household: have, size: int(have.Size), listed: len(h.Members)})
			}
			o := &list[at]
			o.shared++
			current := n == 0 // the others are her earlier households
			if current {
				o.current++
			}
			if !current || row.state == rowGone || row.state == rowMerged {
				o.size++
			}
			if current && h.Members[k].Relation == population.RelHead && o.Head == row.record {
				o.sameHead = true
			}
		}
	}
	return list
}

// matches reports whether o is the file's household judging by its members alone: most of both agree, or
// the head and a fair part. One member never suffices, unless she lives alone.
func (o overlapping) matches() bool {
	most := 2*o.shared > o.listed && 2*o.shared > o.size
	fairPart := o.shared >= 2 && (2*o.shared >= o.listed || 2*o.shared > o.size)
	livedAlone := o.size == 1 && o.listed == 2
	return most || o.sameHead && (fairPart || livedAlone)
}

// matchesInPlace reports whether o is the file's household, given that both have one area and number.
func (o overlapping) matchesInPlace() bool { return o.sameHead || 2*o.shared > min(o.listed, o.size) }

// isPartOf reports whether o is the file's household although one of the two lacks most members, because their rows
// are held or were held in an earlier import. The head and the area a must agree.
func (r *run) isPartOf(o overlapping, a area) bool {
	bookHasPart := o.shared == o.size
	fileHasPart := o.shared == o.listed && r.book.partial
	return o.sameHead && slices.Contains(a.same, o.Area) && (bookHasPart || fileHasPart)
}

// mayBeHeadOf reports whether name, which may be empty, does not contradict the head of h.
func mayBeHeadOf(v *register.View, h *population.Household, name string) bool {
	if name == "" || h == nil {
		return true
	}
	head := v.Person(h.Head)
	return head == nil || mayMean(name, head.Name)
}

// findHomes gives each household of the register to at most one of the file, and joins into units the
// households between which persons may move.
func (r *run) findHomes(v *register.View, d *rowmatch.Directory) {
	type bid struct {
		household int
		*rowmatch.Household
		rank int
	}
	var bids []bid
	for i := 0; i < len(r.homes) && !r.empty; i++ {
		h, a := &r.book.Households[i], r.areas[r.book.Households[i].Area]
		at := func(o *rowmatch.Household) bool {
			return !h.Renumber && o.Number == h.Number && slices.Contains(a.same, o.Area)
		}
		list := r.overlaps(d, i)
		if h.Unplaced != "" {
			list = slices.DeleteFunc(list, func(o overlapping) bool { return !mayBeHeadOf(v, v.Household(o.ID), h.HeadName) })
		}
		for _, o := range list {
			if placed := at(o.Household); o.matches() || placed && o.matchesInPlace() {
				// From the highest bit: an open household, the same head, the same number, shared and current members.
				rank := min(o.shared, 1<<10)<<11 | min(o.current, 1<<10)
				for bit, set := range []bool{placed, o.sameHead, !o.Closed} {
					if set {
						rank |= 1 << (24 + bit)
					}
				}
				bids = append(bids, bid{i, o.Household, rank})
			} else if r.isPartOf(o, a) {
				bids = append(bids, bid{i, o.Household, 0})
			}
		}
		// Rows without a head are new members of the household that has their number.
		headless := h.Members[0].Relation != population.RelHead && !h.headGone
		if len(list) == 0 && headless && !h.Renumber && a.known() {
			if have := numberedHousehold(v, a.id, r.book.Areas[h.Area].Number, h.Number); have != nil && mayBeHeadOf(v, have, h.HeadName) {
				bids = append(bids, bid{i, &rowmatch.Household{ID: have.ID, Area: a.id, Number: have.Number}, 0})
			}
		}
	}
	slices.SortStableFunc(bids, func(a, b bid) int { return b.rank - a.rank })
	owners := make(map[population.ID]int) // the file's household, by the register's
	found := make([]*rowmatch.Household, len(r.homes))
	for _, b := range bids {
		if _, taken := owners[b.ID]; !taken && r.homes[b.household].id == 0 {
			owners[b.ID] = b.household
			r.homes[b.household].id = b.ID
			found[b.household] = b.Household
		}
	}
	// The units are the sets of a union-find structure.
	root := func(i int) int {
		for r.homes[i].unit != i {
			r.homes[i].unit = r.homes[r.homes[i].unit].unit
			i = r.homes[i].unit
		}
		return i
	}
	for i := range r.homes {
		for _, row := range r.rowsOf(i) {
			if row.state != rowKnown {
				continue
			}
			from := d.Home(row.person)
			if _, taken := owners[from]; !taken {
				owners[from] = i
			}
			a, b := root(i), root(owners[from])
			r.homes[min(a, b)].unit = max(a, b)
		}
	}
	for i := range r.homes {
		r.homes[i].unit = root(i)
	}
	r.numberHomes(v, found)
}

// numberedHousehold returns the household of an area that the file's area and household number mean beyond doubt, or nil.
func numberedHousehold(v *register.View, area population.ID, fileArea uint32, n population.HouseholdNumber) *population.Household {
	ids := v.HouseholdsNamedIn(area, n)
	if listed := v.ListedHousehold(fileArea, n); slices.Contains(ids, listed) && v.Household(listed).Area == area {
		return v.Household(listed)
	}
	if len(ids) != 1 {
		return nil
	}
	merged := func(a *population.Area) bool { return a.Closed && a.Number == fileArea }
	if a := v.Area(area); fileArea != 0 && fileArea != a.Number && fileArea != a.PaperNumber && slices.ContainsFunc(v.Areas(), merged) {
		return nil // the number is from the merged area's paper book, so it does not mean its holder in this one
	}
	return v.Household(v.HouseholdAt(area, n))
}

// reopened returns the last household of the head of the file's household i, if she had left and the
// user has accepted her return. Otherwise it returns 0.
func (r *run) reopened(v *register.View, i int) population.ID {
	h, head := &r.book.Households[i], r.rowsOf(i)[0]
	if head.state != rowGone || h.Members[0].Relation != population.RelHead {
		return 0
	}
	if p := v.Person(head.person); p != nil && r.assume(KindReturn, h.Lines[0]) {
		return p.Stays[len(p.Stays)-1].Household
	}
	return 0
}

// numberHomes gives each new household a number that is free in its area, and finds the known
// households that can take the area and number that the file gives them. found holds the known ones.
func (r *run) numberHomes(v *register.View, found []*rowmatch.Household) {
	type key struct {
		area population.ID
		n    population.HouseholdNumber
	}
	used := make(map[key]bool)
	highest := make(map[population.ID]uint32)
	free := func(k key) bool { return !used[k] && (isPlanned(k.area) || v.HouseholdAt(k.area, k.n) == 0) }
	for i, home := range r.homes { // a household that returns has its old number again
		for _, id := range []population.ID{home.id, r.reopened(v, i)} {
			if h := v.Household(id); h != nil && h.Closed {
				used[key{h.Area, h.Number}] = true
			}
		}
	}
	var clashes []int
	wanted := make(map[int]population.ID)
	for _, known := range []bool{false, true} {
		for i := range r.homes {
			h, home := &r.book.Households[i], &r.homes[i]
			a := r.areas[h.Area]
			k := key{a.id, h.Number}
			have := found[i]
			if (have != nil && !have.Closed) != known {
				continue
			}
			if known && slices.Contains(a.same, have.Area) {
				k.area = have.Area
			}
			switch highest[k.area] = max(highest[k.area], k.n.Number); {
			case known && (h.Renumber || k == key{have.Area, have.Number}):
			case free(k), have != nil && k == key{have.Area, have.Number} && v.HouseholdAt(k.area, k.n) == 0:
				home.number, used[k] = k.n, true
			case !known:
				clashes = append(clashes, i)
			case !used[k]:
				wanted[i], used[k] = v.HouseholdAt(k.area, k.n), true
			}
		}
	}
	r.chainHomes(wanted)
	seen := make(map[population.ID]bool)
	for _, i := range clashes {
		id := r.areas[r.book.Households[i].Area].id
		if !seen[id] && !isPlanned(id) {
			for _, h := range v.HouseholdsOf(id) {
				highest[id] = max(highest[id], h.Number.Number)
			}
		}
		seen[id] = true
		highest[id] = cmp.Or(highest[id]+1, 1)
		r.homes[i].number = population.HouseholdNumber{Number: highest[id]}
	}
}
