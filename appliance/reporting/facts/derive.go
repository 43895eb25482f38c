package facts

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"tramxa/appliance/lib/memlimit"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/communepart"
	"tramxa/appliance/register/timeline"
)

// errTooLarge means that an index or sequence number does not fit into its column.
var errTooLarge = errors.New("the register has too many areas or records to be counted")

// Derive computes the facts of v from scratch. It cannot be canceled; most callers want [Of].
func Derive(v *register.View) (*Facts, error) { return deriveAll(v, never) }

func deriveAll(v *register.View, stop interrupt) (*Facts, error) {
	defer v.EndBulk()
	ids, men, err := loadAll(v, stop)
	if err != nil {
		return nil, err
	}
	return derive(v, empty(), ids, men, stop)
}

// loadAll begins a bulk read of v, and returns the arguments of derive for the whole register.
func loadAll(v *register.View, stop interrupt) (ids, men []population.ID, err error) {
	if err := stop(); err != nil { // otherwise each waiting reader would load the register in turn
		return nil, nil, err
	}
	if err := v.BeginBulk(true); err != nil {
		return nil, nil, err
	}
	ids = slices.Clone(v.PersonIDs()) // without spare capacity
	for _, id := range ids {
		if err := stop(); err != nil {
			return nil, nil, err
		}
		if timeline.HasManMethod(v, id) {
			men = append(men, id)
		}
	}
	return ids, men, v.Err()
}

// DeriveOnly returns facts that have the rows of the given persons alone, which must be sorted and distinct. Their methods
// may be wrong, because those depend on other persons.
func DeriveOnly(ctx context.Context, v *register.View, ids []population.ID) (*Facts, error) {
	return intact(v, func() (*Facts, error) { return derive(v, empty(), ids, nil, ctx.Err) })
}

// empty returns the facts of an empty register.
func empty() *Facts {
	return &Facts{Persons: []population.ID{0}, Households: []population.ID{0}, Areas: []population.ID{0}, Details: []Detail{{}}}
}

// derive returns was with the rows of the given persons derived again from v. See
// timeline.NewReaderAmong for men. Both lists are sorted.
func derive(v *register.View, was *Facts, ids, men []population.ID, stop interrupt) (*Facts, error) {
	d := newDeriver(v, men, stop)
	if err := d.addPersons(ids); err != nil {
		return nil, err
	}
	v.EndBulk() // the merge needs the memory
	rows := d.takeRows()
	if len(was.Areas)+len(rows.Areas) > math.MaxUint16 || rows.Seq > math.MaxUint32 {
		return nil, errTooLarge
	}
	return merge(was, rows, ids), nil
}

func newDeriver(v *register.View, men []population.ID, stop interrupt) *deriver {
	d := &deriver{
		v: v, stop: stop, timelines: timeline.NewReaderAmong(v, men), homes: make(map[population.ID]*home),
		rows: Facts{Seq: v.NewestSeq(), Level: v.Level(), Opening: v.Opening()},
	}
	d.byDate, d.part = d.timelines.ByDate(), communepart.Read(v, 0)
	d.settings = v.Settings(0)
	return d
}

// blockRows is the number of spells and events that a deriver sets aside at a time. Growing one array for
// a ward would hold its rows twice while the register is loaded.
const blockRows = 1 << 13

// addPersons appends the rows of the given persons.
func (d *deriver) addPersons(ids []population.ID) error {
	size := 0
	for _, id := range ids {
		if err := d.stop(); err != nil {
			return err
		}
		d.person(id)
		if d.v.Err() != nil {
			break
		}
		if len(d.rows.Residents)+len(d.newEvents) >= blockRows {
			d.spellBlocks = append(d.spellBlocks, slices.Clone(d.rows.Residents))
			d.eventBlocks = append(d.eventBlocks, slices.Clone(d.newEvents))
			size += len(sliceBytes(d.rows.Residents)) + len(sliceBytes(d.newEvents))
			d.rows.Residents, d.newEvents = d.rows.Residents[:0], d.newEvents[:0]
			if memlimit.Crowds(int64(size)) { // an old ward's rows do not fit beside the loaded register
				d.v.UnloadTables()
			}
		}
	}
	return cmp.Or(d.timelines.Err(), d.byDate.Err())
}

// takeRows removes the rows and their tables from d, and returns them.
func (d *deriver) takeRows() *Facts {
	f := d.rows
	f.Persons = d.persons.take()
	f.Households = d.households.take()
	f.Areas = d.areas.take()
	f.Details = d.details.take()
	d.rows = Facts{Seq: f.Seq, Level: f.Level, Opening: f.Opening}
	clear(d.homes)
	size := len(f.Residents)
	for _, block := range d.spellBlocks {
		size += len(block)
	}
	memlimit.MakeRoom[Spell](size)
	f.Residents = slices.Concat(append(d.spellBlocks, f.Residents)...)
	d.spellBlocks = nil
	d.eventBlocks = append(d.eventBlocks, d.newEvents)
	f.Events = groupEvents(d.eventBlocks)
	d.eventBlocks, d.newEvents = nil, nil
	return &f
}

// A deriver appends the rows of one person at a time. Its tables and rows are not sorted.
type deriver struct {
	v         *register.View
	stop      interrupt
	timelines *timeline.Reader
	byDate    *timeline.Reader
	part      communepart.Names
	settings  map[string]string
	homes     map[population.ID]*home // a bounded cache

	rows                       Facts
	spellBlocks                []Spells  // these precede rows.Residents
	eventBlocks                [][]Event // these precede newEvents
	newEvents                  []Event
	persons, households, areas interner[population.ID]
	details                    interner[Detail]

	cuts   []population.Period // reused by states
	states []state             // of the current person
}

// An interner numbers distinct values. The zero value gets the number 0.
type interner[T comparable] struct {
	values  []T
	numbers map[T]uint32
}

func (t *interner[T]) all() []T {
	if t.values == nil {
		var zero T
		t.values, t.numbers = []T{zero}, map[T]uint32{zero: 0}
	}
	return t.values
}

// take returns all values and empties t.
func (t *interner[T]) take() []T {
	values := t.all()
	*t = interner[T]{}
	return values
}

func (t *interner[T]) number(value T) uint32 {
	next := uint32(len(t.all()))
	n, ok := t.numbers[value]
	if !ok {
		n, t.numbers[value], t.values = next, next, append(t.values, value)
	}
	return n
}

// A record is a person of the register, possibly a duplicate, with the entries and history.
type record struct {
	*population.Person
	live    []population.LiveEntry
	stated  History // includes the time as a visitor
	history History
}

// record returns the record with the given id, or nil if no live entry registers it.
func (d *deriver) record(id population.ID) *record {
	p := d.v.Person(id)
	if p == nil {
		return nil
	}
	r := &record{Person: p, live: d.v.LiveEntries(population.Ref{Type: population.TypePerson, ID: id})}
	counted := *p
	counted.Stays = slices.Clone(p.Stays)
	clampPeriods(&counted)
	dropRepeats(d.v, &counted, 0)
	r.stated = transitionsOf(&counted, func(id population.ID) []population.AreaStay { return d.home(id).areas })
	r.history = asResident(r.stated, p, r.live)
	r.history.markInnerMoves(d.v, d.part)
	return r
}

// stateIn returns the person after the entries whose month is per or earlier.
func (r *record) stateIn(per population.Period, month func(population.Entry) population.Period) *population.Person {
	later := func(l population.LiveEntry) bool { return month(l.Entry) > per }
	if slices.ContainsFunc(r.live, later) {
		if then := population.FoldPerson(r.ID, slices.DeleteFunc(slices.Clone(r.live), later)); then.Exists() {
			return &then
		}
	}
	return r.Person
}

// person appends all rows of one person.
func (d *deriver) person(id population.ID) {
	r := d.record(id)
	d.revisions(id, r)
	d.noteRecorded(id, r)
	if r == nil {
		// The entries that remain can still influence others.
		d.addLinks(id, d.v.LiveEntries(population.Ref{Type: population.TypePerson, ID: id}))
		return
	}
	d.addLinks(id, r.live)
	d.findStates(r) // spells and events take their traits from the states
	d.spells(r)
	d.events(r)
}

// noteRecorded notes which kinds of health data a person's own entries hold. r may be nil.
func (d *deriver) noteRecorded(id population.ID, r *record) {
	set := when(d.inConfirmedArea(r), recordedConfirmation)
	var methodFrom population.Period
	if h := d.v.Health(id); h != nil {
		for _, m := range h.Methods {
			set |= RecordedMethod
			if m.How == timeline.HowInUse || d.rows.Opening.IsAfter(m.From) {
				set |= RecordedMethodAtOpening
				methodFrom = min(cmp.Or(methodFrom, m.FromPer), m.FromPer)
			}
		}
		for _, g := range h.Pregnancies {
			set |= RecordedPregnancy | when(d.rows.Opening.IsAfter(g.From), RecordedPregnancyAtOpening)
		}
		set |= when(timeline.HasManMethod(d.v, id), recordedManMethod)
	}
	for _, l := range d.v.LiveEntries(population.Ref{Type: population.TypeHealth, ID: id}) {
		if e, ok := l.Entry.(population.HealthChecked); ok {
			set |= RecordedCheck(e.What)
		}
	}
	set |= when(len(d.v.LiveEntries(population.Ref{Type: population.TypeChildren, ID: id})) > 0, RecordedChildren)
	if set != 0 {
		d.rows.recorded = append(d.rows.recorded, personRecorded{Person: d.persons.number(id), Recorded: set, MethodFrom: methodFrom})
	}
}

// when returns bits if ok is true, and otherwise 0.
func when[T ~uint8 | ~uint16 | ~uint32](ok bool, bits T) T {
	if ok {
		return bits
	}
	return 0
}

// home holds what a person's rows need of a household.
type home struct {
	areas []population.AreaStay
	flags Flags
	heads []head // sorted by period
}

// A head is the head of a household from the end of a period on, or 0.
type head struct {
	from population.Period
	id   population.ID
}

// maxHomes bounds deriver.homes.
const maxHomes = 1 << 14

// home returns a household's areas, flags and successive heads, and caches them.
func (d *deriver) home(id population.ID) *home {
	if h := d.homes[id]; h != nil {
		return h
	}
	if len(d.homes) == maxHomes {
		clear(d.homes)
	}
	h := new(home)
	d.homes[id] = h
	now := d.v.Household(id)
	if now == nil {
		return h
	}
	h.areas, h.flags = now.Moves, when(now.Type == population.KindFamily, Family)|when(now.Type == population.KindCollective, Collective)
	live := d.v.LiveEntries(population.Ref{Type: population.TypeHousehold, ID: id})
	slices.SortStableFunc(live, func(a, b population.LiveEntry) int {
		return cmp.Compare(population.EffectivePeriod(a.Entry), population.EffectivePeriod(b.Entry))
	})
	var last population.ID
	for i, l := range live {
		per, then := population.EffectivePeriod(l.Entry), now.Head
		if i+1 < len(live) {
			if population.EffectivePeriod(live[i+1].Entry) == per {
				continue
			}
			then = population.FoldHousehold(id, live[:i+1]).Head
		}
		if then != last {
			h.heads, last = append(h.heads, head{per, then}), then
		}
	}
	return h
}

// flagsOf returns the flags that the household gives a member at the end of a period.
func (h *home) flagsOf(member population.ID, per population.Period) Flags {
	for _, x := range slices.Backward(h.heads) {
		if x.from <= per {
			return h.flags | when(x.id == member, Head)
		}
	}
	return h.flags
}
