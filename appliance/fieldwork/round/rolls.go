package round

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"sync"

	"tramxa/appliance/exchange/agencylist"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// Rolls computes the rolls of rounds, and caches the latest. It is safe for concurrent use.
type Rolls struct {
	// Ask returns the persons or households that an encoded question selects on day. It is query.SubjectIDs,
	// which this package may not import.
	Ask func(ctx context.Context, v *register.View, question string, day population.Date) (ids []population.ID, households bool, err error)

	mu    sync.Mutex
	cache []cachedRoll // least recently used first
}

type cachedRoll struct {
	*Roll
	slot  *register.Slot // identifies the journal
	level uint8
	seq   uint64
	day   population.Date
}

const (
	maxCachedRolls    = 32
	maxCachedSubjects = 400_000 // of 44 bytes each
	maxFollowed       = 5000    // more changed entries than this rebuild a roll
)

// Select returns the sorted ids of the subjects that meet the condition of d's roll today, or on its closing
// day if that is earlier. It ignores the limits of v.
func (c *Rolls) Select(ctx context.Context, v *register.View, d *Definition, today population.Date) (ids []population.ID, err error) {
	day := earlier(today, d.Closes)
	if list, ok := agencylist.Lookup(d.List); ok {
		found, err := agencylist.Find(v.Whole(), day, list)
		if err != nil {
			return nil, err
		}
		ids = found[0].Persons
	} else {
		var households bool
		if ids, households, err = c.Ask(ctx, v.Whole(), d.Question, day); err == nil && households != d.Households {
			err = i18n.NewError("Điều kiện chọn không khớp với đối tượng của đợt.", "The roll's question is not about the round's kind of subject.")
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids), err
}

func earlier(a, b population.Date) population.Date {
	if b.IsZero() || a.Days() < b.Days() {
		return a
	}
	return b
}

// Of returns the roll of the round with the given id, limited to the areas that v shows.
func (c *Rolls) Of(ctx context.Context, v *register.View, id string, today population.Date) (*Roll, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	whole := v.Whole()
	now := cachedRoll{slot: whole.Slot(), level: whole.Level(), seq: whole.NewestSeq(), day: today}
	var old cachedRoll
	i := slices.IndexFunc(c.cache, func(o cachedRoll) bool { return o.ID == id && o.slot == now.slot && o.slot != nil })
	if i >= 0 {
		old = c.cache[i]
	}
	var err error
	if old.Roll != nil && old.level == now.level && old.seq <= now.seq && !whole.ChangesExceed(old.seq, maxFollowed) {
		now.Roll, err = c.follow(ctx, whole, old, today)
	} else {
		now.Roll, err = c.build(ctx, whole, id, today, nil, nil)
	}
	if err = cmp.Or(err, whole.Err()); err != nil {
		return nil, err
	}
	if i >= 0 {
		c.cache = slices.Delete(c.cache, i, i+1)
	}
	c.cache = append(c.cache, now)
	for i, size := len(c.cache)-2, len(now.all); i >= 0; i-- {
		if size += len(c.cache[i].all); size > maxCachedSubjects || len(c.cache)-i > maxCachedRolls {
			c.cache = slices.Delete(c.cache, 0, i+1)
			break
		}
	}
	return now.within(v), nil
}

// follow brings a cached roll up to date. After answers alone, it reads only their subjects.
func (c *Rolls) follow(ctx context.Context, v *register.View, old cachedRoll, today population.Date) (*Roll, error) {
	changed, rebuild := make(map[population.ID]bool), old.day != today
	plain := old.isPlain()
	err := v.ChangesSince(old.seq, func(ch register.Change) bool {
		if plain && keepsPlainRolls(ch.Entry) {
			return true
		}
		for _, ref := range ch.Refs {
			switch ref.Type {
			case population.TypeAnswers, population.TypeHealth, population.TypePerson:
				changed[ref.ID], changed[canonical(v, ref.ID)] = true, true
				rebuild = rebuild || ref.Type == population.TypePerson || ref.Type == population.TypeHealth && !plain
			case population.TypeOperation, population.TypeMonth, population.TypeUser, population.TypePhone:
			default:
				rebuild = true
			}
		}
		return true
	})
	if err != nil || !rebuild && len(changed) == 0 {
		return old.Roll, err
	}
	if !rebuild {
		next := *old.Roll
		next.all = slices.Clone(next.all)
		for id := range changed {
			if i := next.index(id); i >= 0 {
				next.readEntries(v, &next.all[i])
				next.all[i].setState()
				rebuild = rebuild || next.all[i].flags&(wasListed|isSelected|hasAnswers) == 0
			} else {
				rebuild = rebuild || len(next.history(v, id).answers) > 0
			}
		}
		if !rebuild {
			next.countAreas()
			return &next, nil
		}
	}
	return c.build(ctx, v, old.ID, today, old.Roll, changed)
}

// isPlain reports whether only the sex, age and residence of persons decide who is on the roll.
func (r *Round) isPlain() bool {
	params, err := url.ParseQuery(r.Question)
	for _, name := range []string{"birth-year", "age", "sex"} {
		params.Del(name)
	}
	if params.Get("subject") == "persons" {
		params.Del("subject")
	}
	return r.Sample > 0 || !r.IsOpen() || r.List == "" && err == nil && len(params) == 0
}

// keepsPlainRolls reports whether e changes nothing that a plain roll depends on.
func keepsPlainRolls(e population.Entry) bool {
	switch e := e.(type) {
	case population.Marriage, population.Divorce, population.HeadChanged, population.HouseholdVerified:
		return true
	case population.InformationChanged:
		return !slices.ContainsFunc(e.Changed, func(f population.Field) bool {
			return f == population.FieldSex || f == population.FieldBorn || f == population.FieldResidence
		})
	}
	return false
}

// readEntries sets the fields of s that come from its answers and health checks.
func (r *Round) readEntries(v *register.View, s *Subject) {
	h := r.history(v, s.ID)
	s.recorded, s.Examined = r.state(h), h.check.Seq != 0
	if s.flags &^= hasAnswers; len(h.answers) > 0 {
		s.flags |= hasAnswers
	}
}

// build computes a roll. It copies from old, if there is one, what the entries say of unchanged subjects.
func (c *Rolls) build(ctx context.Context, v *register.View, id string, today population.Date, old *Roll, changed map[population.ID]bool) (*Roll, error) {
	round, err := Find(v, id)
	if err != nil {
		return nil, err
	}
	opening := listed(v, round.openSeq)
	selected := opening
	switch {
	case round.Sample > 0:
	case !round.IsOpen():
		selected = listed(v, round.closeSeq)
	default:
		if selected, err = c.Select(ctx, v, round.Definition, today); err != nil {
			return nil, err
		}
	}
	withAnswers := canonicalSet(v, v.IDsWithEntries(population.TypeAnswers))
	var withChecks []population.ID
	if round.CheckYear != 0 {
		withChecks = canonicalSet(v, v.IDsWithEntries(population.TypeHealth))
	}
	opening, selected = canonicalSet(v, opening), canonicalSet(v, selected)
	has := func(set []population.ID, id population.ID) bool {
		_, ok := slices.BinarySearch(set, id)
		return ok
	}

	r := &Roll{Round: round, all: make([]Subject, 0, max(len(opening), len(selected)))}
	// After the last day, neither arrivals nor deaths and departures change the roll.
	last := earlier(round.Closes, round.Closed)
	ended := today.Days() > last.Days() || !round.IsOpen()
	afterEnd := func(d population.Date) bool { return ended && d.After(last) == population.Yes }
	add := func(s Subject, arrived population.Date, left bool, leftOn population.Date) {
		if has(opening, s.ID) {
			s.flags |= wasListed
		}
		if has(selected, s.ID) && (s.flags&wasListed != 0 || !afterEnd(arrived)) || s.flags&wasListed != 0 && left {
			s.flags |= isSelected
		}
		if left && !afterEnd(leftOn) {
			s.flags |= hasLeft
		}
		if i := old.indexUnlessChanged(s.ID, changed); i >= 0 {
			s.recorded, s.Examined, s.flags = old.all[i].recorded, old.all[i].Examined, s.flags|old.all[i].flags&hasAnswers
		} else if has(withAnswers, s.ID) || s.flags&(wasListed|isSelected) != 0 && has(withChecks, s.ID) {
			round.readEntries(v, &s)
		}
		if s.setState(); s.flags&(wasListed|isSelected|hasAnswers) != 0 {
			r.all = append(r.all, s)
		}
	}
	homes, err := readHomes(v)
	if err != nil {
		return nil, err
	}
	if round.Households {
		for _, h := range homes {
			add(Subject{ID: h.id, Household: h.id, Area: h.area, place: h.place}, h.opened, h.closed, population.Date{})
		}
	} else {
		err = v.PersonSummaries(func(p *population.Person) bool {
			stay := p.LastStay()
			i, ok := slices.BinarySearchFunc(homes, stay.Household, func(h home, id population.ID) int { return cmp.Compare(h.id, id) })
			if ok && v.MergedInto(p.ID) == 0 {
				s := Subject{ID: p.ID, Household: stay.Household, Area: homes[i].area, Born: p.Born, Sex: p.Sex, place: homes[i].place}
				add(s, p.Stays[0].From, !p.Active(), stay.To)
			}
			return ctx.Err() == nil
		})
	}
	r.sort()
	r.countAreas()
	return r, cmp.Or(err, ctx.Err())
}

func (r *Roll) indexUnlessChanged(id population.ID, changed map[population.ID]bool) int {
	if r == nil || changed[id] {
		return -1
	}
	return r.index(id)
}

// sort puts the subjects in the order of visits.
func (r *Roll) sort() {
	slices.SortFunc(r.all, func(a, b Subject) int { return cmp.Or(cmp.Compare(a.place, b.place), cmp.Compare(a.ID, b.ID)) })
	r.byID = make([]int32, len(r.all))
	for i := range r.byID {
		r.byID[i] = int32(i)
	}
	slices.SortFunc(r.byID, func(a, b int32) int { return cmp.Compare(r.all[a].ID, r.all[b].ID) })
}

// canonicalSet replaces the merged duplicates in ids, and sorts them.
func canonicalSet(v *register.View, ids []population.ID) []population.ID {
	for i, id := range ids {
		ids[i] = canonical(v, id)
	}
	slices.Sort(ids)
	return ids
}

type home struct {
	id, area population.ID
	number   population.HouseholdNumber
	opened   population.Date
	closed   bool
	place    int32
}

// readHomes returns all households in id order, with their places in the order of visits.
func readHomes(v *register.View) (homes []home, err error) {
	areas := make(map[population.ID]int)
	for i, a := range v.Areas() {
		areas[a.ID] = i
	}
	err = v.Households(func(h *population.Household) bool {
		homes = append(homes, home{id: h.ID, area: h.Area, number: h.Number, opened: h.Opened, closed: h.Closed, place: int32(areas[h.Area])})
		return true
	})
	slices.SortFunc(homes, func(a, b home) int {
		return cmp.Or(cmp.Compare(a.place, b.place), cmp.Compare(a.area, b.area), cmp.Compare(a.number.Number, b.number.Number),
			cmp.Compare(a.number.Sheet, b.number.Sheet), cmp.Compare(a.id, b.id))
	})
	for i := range homes {
		homes[i].place = int32(i)
	}
	slices.SortFunc(homes, func(a, b home) int { return cmp.Compare(a.id, b.id) })
	return homes, err
}
