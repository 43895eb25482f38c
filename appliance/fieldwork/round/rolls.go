package round

import (
	"cmp"
	"context"
	"errors"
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
	Ask func(ctx context.Context, v *register.View, question string, day population.Date, among ...population.ID) (ids []population.ID, households bool, err error)

	// Files, if not nil, keeps the rolls between runs. They hold each subject's choices and numbers.
	Files Files
	// OneJournal says that all views are of one growing journal, although they fail register.Stamp.SameRows, as a hub's do.
	OneJournal bool
	// MakeRoom, if not nil, frees memory before the whole register is read.
	MakeRoom func(*register.View)

	mu    sync.Mutex
	rows  register.Stamp // identifies the rows that the cache and the files come from
	cache []cachedRoll   // least recently used first
}

type cachedRoll struct {
	*Roll
	level  uint8
	seq    uint64
	saved  uint64 // seq of the roll in the file
	day    population.Date
	opened register.Opening
}

const (
	maxCachedRolls = 32
	maxCachedBytes = 20 << 20
	maxFollowed    = 5000 // more changed subjects than this rebuild a roll
	maxUnsaved     = 100  // a file that lacks more records than this is worth replacing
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
		if ids, households, err = c.Ask(ctx, v.Whole(), pinAreas(v.Whole(), d), day); err == nil && households != d.Households {
			err = i18n.NewError("Điều kiện chọn không khớp với đối tượng của đợt.", "The roll's question is not about the round's kind of subject.")
		}
	}
	if _, ok := errors.AsType[*i18n.Error](err); ok {
		return nil, conditionError{err}
	}
	slices.Sort(ids)
	return slices.Compact(ids), err
}

type conditionError struct{ error }

func (e conditionError) Unwrap() error { return e.error }

// IsBadCondition reports whether err says that a roll's condition cannot be evaluated, for instance because it names a
// hamlet that no longer exists. Such an error wraps an *i18n.Error.
func IsBadCondition(err error) bool { return errors.As(err, new(conditionError)) }

func earlier(a, b population.Date) population.Date {
	if b.IsZero() || a.Days() < b.Days() {
		return a
	}
	return b
}

// Of returns the roll of the round with the given id, limited to the areas that v shows.
func (c *Rolls) Of(ctx context.Context, v *register.View, id string, today population.Date) (*Roll, error) {
	return c.get(ctx, v, id, today, true)
}

// Peek is like Of, but returns nil if it would have to read the whole register.
func (c *Rolls) Peek(ctx context.Context, v *register.View, id string, today population.Date) (*Roll, error) {
	return c.get(ctx, v, id, today, false)
}

func (c *Rolls) get(ctx context.Context, v *register.View, id string, today population.Date, wait bool) (_ *Roll, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	whole := v.Whole()
	stamp := whole.Stamp()
	now := cachedRoll{level: stamp.Level, seq: stamp.Seq, day: today, opened: whole.Opening()}
	c.attach(whole)
	old, loaded := c.lookup(whole, id)
	var span register.RoundSpan
	if old.Roll != nil && old.level == now.level {
		span, now.saved = old.span, old.saved
		if old.seq <= now.seq && (wait || old.List == "" || !old.selects()) { // an agency's list reads everybody
			now.Roll, err = c.follow(ctx, whole, old, today)
		}
	}
	rebuild := now.Roll == nil && err == nil
	if rebuild && wait {
		now.Roll, err = c.build(ctx, whole, id, today, span)
	}
	if err = cmp.Or(err, whole.Err()); err != nil || now.Roll == nil {
		return nil, err
	}
	if err := stamp.CheckBlocks(); err != nil {
		return nil, err
	}
	if stamp.Committed() && now.seq >= old.seq { // neither a transaction nor an older view may replace the roll
		if rebuild || loaded && now.seq > now.saved+maxUnsaved {
			c.save(&now)
		}
		c.remember(now)
	}
	return now.within(v), nil
}

// attach discards the rolls if v has other rows than the previous view. A station replaces rows that were wrong, and
// the files cannot tell, because the journal is the same.
func (c *Rolls) attach(v *register.View) {
	now := v.Stamp()
	if c.OneJournal || !now.Committed() {
		return
	}

	if c.rows.Committed() && !now.SameRows(c.rows) {
		c.discard(v)
	}
	c.rows = now
}

// Discard drops the cached and stored rolls of v. Call it when they may come from wrong facts.
func (c *Rolls) Discard(v *register.View) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.discard(v)
}

func (c *Rolls) discard(v *register.View) {
	c.cache = nil
	if c.Files == nil {
		return
	}
	rounds, _ := List(v)
	for _, r := range rounds {
		_ = c.Files.Put(fileName(r.ID), v.NewestSeq(), nil) // a station removes the old file even if it cannot write
	}
}

// Size estimates the memory of the cached rolls, in bytes.
func (c *Rolls) Size() (size int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range c.cache {
		size += r.bytes
	}
	return size
}

// lookup returns the latest roll of a round in v's journal, if any, and reports whether it had to try the file.
func (c *Rolls) lookup(v *register.View, id string) (r cachedRoll, loaded bool) {
	for _, r := range c.cache {
		if r.ID == id && v.Stamp().Committed() {
			return r, false
		}
	}
	return c.load(v, id), true
}

// remember caches r, and evicts the rolls that no longer fit.
func (c *Rolls) remember(r cachedRoll) {
	c.cache = append(slices.DeleteFunc(c.cache, func(o cachedRoll) bool { return o.ID == r.ID }), r)
	for i, size := len(c.cache)-2, r.bytes; i >= 0; i-- {
		if size += c.cache[i].bytes; size > maxCachedBytes || len(c.cache)-i > maxCachedRolls {
			c.cache = slices.Delete(c.cache, 0, i+1)
			break
		}
	}
}

// Save writes the cached rolls whose files are much older. They must all be of the journal of c.Files.
func (c *Rolls) Save() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, r := range c.cache {
		if r.seq > r.saved+maxUnsaved {
			c.save(&c.cache[i])
		}
	}
}

// Update brings the cached rolls that are far behind v up to date and saves them, so that the first page after an
// import or a start has little to read.
func (c *Rolls) Update(ctx context.Context, v *register.View, today population.Date) {
	c.mu.Lock()
	c.attach(v)
	cached := slices.Clone(c.cache)
	c.mu.Unlock()
	for _, r := range cached {
		if seq := v.NewestSeq(); seq > r.seq && seq > r.saved+maxUnsaved {
			_, _ = c.Of(ctx, v, r.ID, today) // the round's page reports a fault
		}
	}
	c.Save()
}

// selects reports whether the roll's condition still decides who is on it.
func (r *Round) selects() bool { return r.Sample == 0 && r.IsOpen() }

// hasEnded reports whether the round's last day has passed, after which arrivals, deaths and departures do not change the roll.
func (r *Round) hasEnded(today population.Date) bool {
	return !r.IsOpen() || today.Days() > r.Closes.Days()
}

// build computes a roll. span is that of another version of the roll, or zero.
func (c *Rolls) build(ctx context.Context, v *register.View, id string, today population.Date, span register.RoundSpan) (*Roll, error) {
	round, err := Find(v, id)
	if err != nil {
		return nil, err
	}
	if span.Round != round.ID || span.CheckYear != round.CheckYear {
		span = register.RoundSpan{Round: round.ID, CheckYear: round.CheckYear}
	}
	span.Scanned = min(span.Scanned, v.NewestSeq())
	r := &Roll{Round: round, opening: listed(v, round.openSeq), ended: round.hasEnded(today), span: span, columns: make(columns), counter: new(counter)}
	switch {
	case round.Sample > 0:
		r.selected = r.opening
	case !round.IsOpen():
		r.selected = listed(v, round.closeSeq)
	default:
		if r.selected, err = c.Select(ctx, v, round.Definition, today); err != nil {
			return nil, err
		}
	}
	if c.MakeRoom != nil {
		c.MakeRoom(v)
	}
	if err := v.ExtendSpan(&r.span); err != nil {
		return nil, err
	}
	byArea, err := r.readAll(ctx, v)
	for id, list := range byArea {
		r.area(id).set(slices.Clone(list)) // without the spare capacity
		delete(byArea, id)
	}
	r.orderAreas(v)
	if err == nil && r.Sample > 0 {
		err = v.PersonSummaries(func(p *population.Person) bool {
			r.countRegistration(p, 1)
			return true
		})
	}
	return r, cmp.Or(err, ctx.Err())
}

// readAll returns the subjects of r by area.
func (r *Roll) readAll(ctx context.Context, v *register.View) (map[population.ID][]Subject, error) {
	byArea, withAnswers := make(map[population.ID][]Subject), v.IDsWithEntries(population.TypeAnswers)
	var withChecks []population.ID
	if r.CheckYear != 0 {
		withChecks = v.IDsWithEntries(population.TypeHealth)
	}
	reader := r.in(v)
	add := func(id population.ID, p *population.Person, h home) {
		records := r.records(v, id)
		if s, ok := r.subject(v, reader, records, p, h, has(withAnswers, records), has(withChecks, records)); ok {
			byArea[s.Area] = append(byArea[s.Area], s)
		}
	}
	var homes []home // in id order
	err := v.Households(func(h *population.Household) bool {
		homes = append(homes, homeOf(h))
		return true
	})
	if err != nil || r.Households {
		for _, h := range homes {
			add(h.id, nil, h)
		}
		return byArea, err
	}
	return byArea, v.PersonSummaries(func(p *population.Person) bool {
		if i, ok := slices.BinarySearchFunc(homes, p.LastStay().Household, func(h home, id population.ID) int { return cmp.Compare(h.id, id) }); ok {
			add(p.ID, p, homes[i])
		}
		return ctx.Err() == nil
	})
}

// subject returns the subject for a member of h, or for h if p is nil, and reports whether it is on the roll. answers
// and checks say whether its records may have such entries. reader is r.in(v).
func (r *Roll) subject(v *register.View, reader *Round, records []population.ID, p *population.Person, h home, answers, checks bool) (Subject, bool) {
	s := Subject{ID: h.id, Household: h.id, Area: h.area, number: h.number}
	arrived, left, leftOn := h.opened, h.closed, population.Date{}
	if p != nil {
		s.ID, s.Born, s.Sex = p.ID, p.Born, p.Sex
		arrived, left, leftOn = p.Stays[0].From, !p.Active(), p.LastStay().To
	}
	afterEnd := func(d population.Date) bool { return r.ended && d.After(earlier(r.Closes, r.Closed)) == population.Yes }
	listed := has(r.opening, records)
	if listed {
		s.flags |= wasListed
	}
	qualifies := has(r.selected, records) && (listed || !afterEnd(arrived))
	if qualifies || listed && left {
		s.flags |= isSelected
	}
	if left && !afterEnd(leftOn) {
		s.flags |= hasLeft
	}
	if answers || checks && s.flags&(wasListed|isSelected) != 0 {
		m := reader.read(v, s.ID)
		s.State, s.Examined = m.state, m.check.Seq != 0
		s.flags |= m.flags()
		if s.State == Answered {
			s.answer = pack(r.Form.Questions(), m.countedValues(s, r.columns))
		}
	}
	// An answer outlives its subject's death or departure; nothing else does.
	if s.State != Answered && (s.HasLeft() || s.flags&(isSelected|hasAnswers) == 0) {
		s.State = Gone
	}
	merged := v.MergedInto(s.ID) != 0 || p == nil && h.closed && canonical(v, s.ID) != s.ID
	if p == nil && (merged || len(records) > 1) {
		r.noteMerged(records)
	}
	return s, s.flags&(wasListed|isSelected|hasAnswers) != 0 && !merged
}

// has reports whether a sorted set holds any of a subject's records.
func has(set, records []population.ID) bool {
	return slices.ContainsFunc(records, func(id population.ID) bool {
		_, ok := slices.BinarySearch(set, id)
		return ok
	})
}

// home holds the fields of a household that a roll needs.
type home struct {
	id, area population.ID
	number   population.HouseholdNumber
	opened   population.Date
	closed   bool
}

func homeOf(h *population.Household) home { return home{h.ID, h.Area, h.Number, h.Opened, h.Closed} }
