package register

import (
	"errors"
	"fmt"
	"slices"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
)

// ErrGap means that the caller passed Apply a record before its predecessor.
var ErrGap = errors.New("record out of sequence")

// Outcome describes the result of applying a record.
type Outcome struct {
	Repeat      bool             // the record had already been applied
	Quarantined bool             // stored but not folded, because it is invalid
	Pending     bool             // stored but not folded, because it is above the active data level
	Reason      SkipReason       // why it is quarantined or pending
	Kind        population.Kind  // from the envelope
	Touched     []population.Ref // the affected entities
}

// Apply applies rec, which must be the record after Applied. It ignores an earlier record and
// returns ErrGap for a later one. mint is the id prefix that the station used in the record's
// epoch. Apply does not retain rec. Errors are database errors, ErrRow or ErrGap, never caused
// by the record's content; after an error, only Rollback may be called.
func (t *Tx) Apply(mint population.Mint, rec journal.Record) (Outcome, error) {
	applied, _, err := t.book.applied()
	if err != nil {
		return Outcome{}, err
	}
	seq := uint64(rec.Seq)
	switch {
	case seq <= applied:
		return Outcome{Repeat: true}, nil
	case seq != applied+1:
		return Outcome{}, fmt.Errorf("%w: %d after %d", ErrGap, seq, applied)
	}
	m := record{RecordMeta: RecordMeta{Seq: seq, Mint: mint}, body: rec.Body}
	if m.Envelope, err = journal.ParseEnvelope(rec.Head); err != nil {
		m.Outside = BadEnvelope
	}
	return t.book.apply(m)
}

// apply applies the next journal record. m.Outside must be BadEnvelope if its envelope is unreadable,
// and otherwise Folded.
func (b *book) apply(m record) (Outcome, error) {
	_, level, err := b.applied()
	if err != nil {
		return Outcome{}, err
	}
	b.rowLevel = level
	out, err := b.foldRecord(m)
	if err != nil {
		return Outcome{}, err
	}
	b.setApplied(m.Seq, b.rowLevel)
	out.Quarantined, out.Pending = out.Reason.Quarantined(), out.Reason.Pending()
	return out, nil
}

func (b *book) foldRecord(m record) (Outcome, error) {
	if m.Outside != Folded {
		return b.storeUnfolded(m)
	}
	seq, kind := m.Seq, population.Kind(m.Envelope.Kind)
	e, err := population.DecodeBodyAs(b.supports, m.Mint, kind, m.Envelope.Version, m.body)
	if err != nil {
		m.Outside = BadBody
		return b.storeUnfolded(m)
	}
	if _, ok := e.(population.Unknown); ok {
		m.Outside = UnknownKind
		return b.storeUnfolded(m)
	}
	step, err := b.plan(seq, e)
	if err != nil {
		return Outcome{}, err
	}
	if step.reason != Folded {
		m.Outside = step.reason
		return b.storeUnfolded(m)
	}
	if err := errors.Join(b.storeRecord(m), b.index(m.RecordMeta)); err != nil {
		return Outcome{}, err
	}
	refs, err := b.applyEntry(seq, e, step)
	return Outcome{Kind: kind, Touched: refs}, err
}

// storeUnfolded stores a pending or quarantined record. It still indexes the idempotency key,
// because the command was acknowledged.
func (b *book) storeUnfolded(m record) (Outcome, error) {
	b.set(b.num(tabOutside, m.Seq), []byte{byte(m.Outside)})
	err := errors.Join(b.storeRecord(m), b.index(m.RecordMeta))
	return Outcome{Kind: population.Kind(m.Envelope.Kind), Reason: m.Outside}, err
}

// index adds a record to the operation and idempotency key indexes, which annulments and
// amendments never change.
func (b *book) index(m RecordMeta) error {
	if op := uint64(m.Envelope.Op); op != 0 {
		b.set(b.series(op, m.Seq), nil)
	}
	if m.Envelope.Device == 0 && m.Envelope.DeviceSeq == 0 {
		return nil
	}
	return b.include(b.command(m.Envelope.Device, m.Envelope.DeviceSeq), m.Seq)
}

// applyEntry writes the effects s of entry e and returns the affected entities. Their states are
// recomputed before the next read.
func (b *book) applyEntry(seq uint64, e population.Entry, s step) ([]population.Ref, error) {
	b.remember(seq, e)
	if population.GroupOf(e) == population.Office {
		b.territory = nil
	}
	var touched refSet
	if len(s.bases) == 0 && len(s.targets) == 0 {
		refs := refsOf(seq, e)
		touched.add(refs)
		if err := b.addRefs(seq, refs); err != nil {
			return nil, err
		}
		if err := b.indexEntry(seq, nil, e); err != nil {
			return nil, err
		}
		b.touch(touched.list)
		return touched.list, nil
	}
	before := make([]resolvedEntry, len(s.bases))
	for i, base := range s.bases {
		var err error
		if before[i], err = b.resolve(base, latest); err != nil {
			return nil, err
		}
	}
	if err := b.link(seq, e, s); err != nil {
		return nil, err
	}
	for i, base := range s.bases {
		after, err := b.resolve(base, latest)
		if err != nil {
			return nil, err
		}
		for _, side := range [...]resolvedEntry{before[i], after} {
			if side.entry != nil {
				touched.add(refsOf(base, side.entry))
			}
		}
		if err := b.indexEntry(base, inForce(before[i]), inForce(after)); err != nil {
			return nil, err
		}
	}
	b.touch(touched.list)
	return touched.list, nil
}

func inForce(s resolvedEntry) population.Entry {
	if s.live() {
		return s.entry
	}
	return nil
}

// link adds seq to the links row of each entry that e amends or annuls.
func (b *book) link(seq uint64, e population.Entry, s step) error {
	if a, ok := e.(population.Amendment); ok {
		l, err := b.links(a.Target)
		if err != nil {
			return err
		}
		l.amends = append(l.amends, seq)
		b.setLinks(a.Target, l)
		return b.addRefs(a.Target, refsOf(a.Target, a.By))
	}
	for _, target := range s.targets {
		l, err := b.links(target)
		if err != nil {
			return err
		}
		l.annuls = append(l.annuls, seq)
		b.setLinks(target, l)
	}
	if s.depth > 1 {
		b.setLinks(seq, links{depth: s.depth})
	}
	return nil
}

func (b *book) addRefs(seq uint64, refs []population.Ref) error {
	for _, ref := range refs {
		if err := b.include(b.refs(ref), seq); err != nil {
			return err
		}
	}
	return b.markSerialsUsed(refs)
}

// refSet is a set of entities in insertion order.
type refSet struct {
	list []population.Ref
	seen map[population.Ref]bool // nil while the list is short
}

// shortSet is the size up to which a linear search is faster than a map.
const shortSet = 16

func (s *refSet) add(refs []population.Ref) {
	for _, r := range refs {
		if s.has(r) {
			continue
		}
		s.list = append(s.list, r)
		if s.seen != nil {
			s.seen[r] = true
		} else if len(s.list) > shortSet {
			s.seen = make(map[population.Ref]bool, 2*len(s.list))
			for _, r := range s.list {
				s.seen[r] = true
			}
		}
	}
}

func (s *refSet) has(r population.Ref) bool {
	if s.seen != nil {
		return s.seen[r]
	}
	return slices.Contains(s.list, r)
}
