package derived

import (
	"cmp"
	"context"
	"errors"
	"hash/maphash"
	"slices"
	"sync"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/replication/fsm"
)

// A Number is a personal number or an insurance number.
type Number struct {
	Text      string // the result of population.NormalizePersonalNumber or population.InsuranceCore
	Insurance bool
}

// numbersOf returns the valid numbers of p, which may be nil.
func numbersOf(p *population.Person) (list []Number) {
	if p == nil {
		return nil
	}
	if n, ok := population.NormalizePersonalNumber(p.Number); ok {
		list = append(list, Number{Text: n})
	}
	if n, ok := population.NormalizeInsurance(p.Insurance); ok {
		list = append(list, Number{population.InsuranceCore(n), true})
	}
	return list
}

// Numbers indexes the persons of every register by their numbers. It has no file, because reading the persons
// again is fast. The zero value is ready to use. It is safe for concurrent use.
type Numbers struct {
	mu    sync.Mutex
	books map[journal.Station]*numberIndex
}

// index returns the index of a station's register, which is empty at first.
func (x *Numbers) index(station journal.Station) *numberIndex {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.books == nil {
		x.books = make(map[journal.Station]*numberIndex)
	}
	if x.books[station] == nil {
		x.books[station] = new(numberIndex)
	}
	return x.books[station]
}

// numberIndex is the index of one register.
type numberIndex struct {
	mu      sync.Mutex
	fold    uint32
	mark    fsm.Watermark
	entries []numberEntry // sorted by hash; replaced, never modified
}

// A numberEntry splits the person's id so that it takes 12 bytes instead of 16.
type numberEntry struct{ hash, high, low uint32 }

func (e numberEntry) id() population.ID { return population.ID(e.high)<<32 | population.ID(e.low) }

func compareEntries(a, b numberEntry) int { return cmp.Compare(a.hash, b.hash) }

var numberSeed = maphash.MakeSeed()

func (n Number) hash() uint32 { return uint32(maphash.String(numberSeed, n.Text)) }

// Find returns the current and former residents of a station's register in v who have any of the numbers, in order
// of id. It first brings the index to the state of v, so the result never depends on Run.
func (x *Numbers) Find(v *fsm.View, s fsm.StationRow, numbers ...Number) (found []*population.Person, err error) {
	entries, err := x.entriesAt(v, s)
	var ids []population.ID
	for _, n := range numbers {
		want := numberEntry{hash: n.hash()}
		for i, _ := slices.BinarySearchFunc(entries, want, compareEntries); i < len(entries) && entries[i].hash == want.hash; i++ {
			ids = append(ids, entries[i].id())
		}
	}
	if ids == nil {
		return nil, err
	}
	book := v.Register(s.Station)
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		if p := book.Person(id); slices.ContainsFunc(numbersOf(p), func(n Number) bool { return slices.Contains(numbers, n) }) {
			found = append(found, p)
		}
	}
	return found, book.Err()
}

var errBadBlock = errors.New("the database has a corrupt block, so the index of numbers may be incomplete")

// entriesAt returns the entries of a station's register in v. It updates the cached entries if few records
// were added to the same history, and otherwise reads all persons again.
func (x *Numbers) entriesAt(v *fsm.View, s fsm.StationRow) ([]numberEntry, error) {
	fold, err := v.FoldVersion()
	if err != nil {
		return nil, err
	}
	b := x.index(s.Station)
	mark := s.Lane[journal.LaneRegister]
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.fold == fold && b.mark == mark {
		return b.entries, nil
	}
	var entries []numberEntry
	add := func(p *population.Person) bool {
		for _, n := range numbersOf(p) {
			entries = append(entries, numberEntry{n.hash(), uint32(p.ID >> 32), uint32(p.ID)})
		}
		return true
	}
	book := v.Register(s.Station)
	before := book.Stamp()
	since := uint64(b.mark.Seq)
	chain, err := v.HashAt(s.Station, s.Epoch, journal.LaneRegister, b.mark.Seq)
	sameHistory := err == nil && chain == b.mark.Hash && b.fold == fold
	if !sameHistory || book.ChangesExceed(since, len(b.entries)/20) {
		err = book.Persons(add)
	} else {
		changed := make(map[population.ID]bool)
		err = book.ChangesSince(since, func(c register.Change) bool {
			for _, ref := range c.Refs {
				if ref.Type == population.TypePerson {
					changed[ref.ID] = true
				}
			}
			return true
		})
		if len(changed) == 0 && err == nil && before.CheckBlocks() == nil { // as after a round's answers
			b.mark = mark
			return b.entries, nil
		}
		entries = slices.DeleteFunc(slices.Clone(b.entries), func(e numberEntry) bool { return changed[e.id()] })
		for id := range changed {
			add(book.Person(id))
		}
	}
	if err = cmp.Or(err, book.Err()); err != nil {
		return nil, err
	}
	if before.CheckBlocks() != nil {
		return nil, errBadBlock
	}
	slices.SortFunc(entries, compareEntries)
	b.fold, b.mark, b.entries = fold, mark, slices.Clone(entries) // without spare capacity
	return b.entries, nil
}

// Run keeps the index up to date until ctx is canceled, so that Find rarely waits. It passes the result of each
// update to report.
func (x *Numbers) Run(ctx context.Context, state State, pacer *Pacer, report func(error)) {
	for pacer.Sleep(ctx, settleTime) {
		report(state.View(func(v *fsm.View) error {
			return v.Stations(func(s fsm.StationRow) error {
				_, err := x.entriesAt(v, s)
				return cmp.Or(err, ctx.Err())
			})
		}))
	}
}
