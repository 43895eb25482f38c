package register

import (
	"math"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
	"tramxa/appliance/population/territory"
)

// latest is a sequence number limit that includes all records.
const latest = math.MaxUint64

// maxDecoded bounds the cache of decoded entries.
const maxDecoded = 512

// book is one station's register: its database rows, with methods that decode and fold entries.
type book struct {
	*rows
	decoded   map[uint64]population.Entry // cache; cleared when full and on rollback
	territory *territory.Map              // cached by View.Territory; dropped by any office entry and by a rollback
	touched   refSet                      // entities whose state rows are out of date
	inForce   uint8                       // active data level of a Tx; 0 in a read-only view
	rowLevel  uint8                       // data level of the rows, including the record being applied

	duplicates  duplicates
	territories *TerritoryCache // may be nil
	moved       *movedIndex     // see View.movedHouseholds
	slot        *Slot
	kinLinks    map[population.ID][]kin.DatedLink         // by household; nil except after BeginBulk
	liveLists   map[population.Ref][]population.LiveEntry // nil except after CacheRows
}

// written returns entry seq as originally written. It returns nil if the record is missing or
// quarantined, and a population.Unknown if it is pending.
func (b *book) written(seq uint64) (population.Entry, error) {
	if e, ok := b.decoded[seq]; ok {
		return e, nil
	}
	m, ok, err := b.record(seq)
	if err != nil || !ok || m.Outside.Quarantined() {
		return nil, err
	}
	if m.Outside.Pending() { // even if this program could decode it
		return population.Unknown{Of: population.Kind(m.Envelope.Kind), Version: m.Envelope.Version, Body: m.body}, nil
	}
	e, err := population.DecodeBody(m.Mint, population.Kind(m.Envelope.Kind), m.Envelope.Version, m.body)
	if err != nil {
		return nil, ErrRow // it decoded successfully when it was applied
	}
	b.remember(seq, e)
	return e, nil
}

func (b *book) remember(seq uint64, e population.Entry) {
	if b.decoded == nil || len(b.decoded) >= maxDecoded {
		b.decoded = make(map[uint64]population.Entry)
	}
	b.decoded[seq] = e
}

// live reports whether entry seq is not annulled as of sequence number known. The recursion ends
// because annulments follow their targets, and maxDepth bounds it.
func (b *book) live(seq, known uint64) (bool, error) {
	l, err := b.links(seq)
	if err != nil {
		return false, err
	}
	by, err := b.annulledBy(l, known)
	return by == 0, err
}

func (b *book) annulledBy(l links, known uint64) (uint64, error) {
	for _, a := range l.annuls {
		if a > known {
			break
		}
		if in, err := b.live(a, known); err != nil || in {
			return a, err
		}
	}
	return 0, nil
}

type resolvedEntry struct {
	entry      population.Entry // as amended; nil if the entry does not exist
	annulledBy uint64           // 0 if live
	amendedBy  uint64           // 0 if not amended
}

func (s resolvedEntry) live() bool { return s.entry != nil && s.annulledBy == 0 }

// resolve returns entry seq with the amendments and annulments up to sequence number known applied.
func (b *book) resolve(seq, known uint64) (resolvedEntry, error) {
	e, err := b.written(seq)
	if err != nil || e == nil || seq > known {
		return resolvedEntry{}, err
	}
	s := resolvedEntry{entry: e}
	l, err := b.links(seq)
	if err != nil {
		return s, err
	}
	if s.annulledBy, err = b.annulledBy(l, known); err != nil {
		return s, err
	}
	for i := len(l.amends) - 1; i >= 0; i-- {
		if l.amends[i] > known {
			continue
		}
		in, err := b.live(l.amends[i], known)
		if err != nil {
			return s, err
		}
		if !in {
			continue
		}
		a, err := b.written(l.amends[i])
		if err != nil {
			return s, err
		}
		if a, ok := a.(population.Amendment); ok {
			s.entry, s.amendedBy = a.By, l.amends[i]
			break
		}
	}
	return s, nil
}

// refsOf returns the entities that entry seq affects. An OperationBegun also creates the
// operation whose id is seq.
func refsOf(seq uint64, e population.Entry) []population.Ref {
	if _, ok := e.(population.OperationBegun); ok {
		own := population.Ref{Type: population.TypeOperation, ID: population.ID(seq)}
		return append([]population.Ref{own}, e.Refs()...)
	}
	return e.Refs()
}

// liveEntries returns the live entries about an entity as of sequence number known, in journal order.
func (b *book) liveEntries(ref population.Ref, known uint64) ([]population.LiveEntry, error) {
	if list, ok := b.liveLists[ref]; ok && known == latest {
		return slices.Clone(list), nil
	}
	seqs, err := b.list(b.refs(ref))
	if err != nil {
		return nil, err
	}
	out, err := b.liveAmong(seqs, ref, known)
	// A bulk reader asks for a person's entries again for each month of the history.
	if err == nil && b.liveLists != nil && known == latest && len(seqs) > 1 {
		if len(b.liveLists) == maxDecoded {
			clear(b.liveLists)
		}
		b.liveLists[ref] = slices.Clone(out)
	}
	return out, err
}

// liveAmong is like liveEntries for some of the entity's entries.
func (b *book) liveAmong(seqs []uint64, ref population.Ref, known uint64) ([]population.LiveEntry, error) {
	out := make([]population.LiveEntry, 0, len(seqs))
	for _, seq := range seqs {
		s, err := b.resolve(seq, known)
		if err != nil {
			return nil, err
		}
		if s.live() && concerns(seq, s.entry, ref) {
			out = append(out, population.LiveEntry{Seq: seq, Entry: s.entry})
		}
	}
	return out, nil
}

// concerns reports whether e refers to ref. An entry stays in an entity's list even after an
// amendment removes the entity from it.
func concerns(seq uint64, e population.Entry, ref population.Ref) bool {
	if h, ok := e.(population.HouseholdOpened); ok && ref.Type == population.TypePerson { // the common case, without allocating
		for i := range h.Members {
			if h.Members[i].ID == ref.ID && ref.ID != 0 {
				return true
			}
		}
	}
	return slices.Contains(refsOf(seq, e), ref)
}
