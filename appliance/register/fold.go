package register

import (
	"bytes"
	"encoding/binary"

	"tramxa/appliance/population"
)

// touch marks entities whose state must be recomputed.
func (b *book) touch(refs []population.Ref) {
	b.touched.add(refs)
	if len(b.touched.list) > 0 {
		b.lazyFold = b.foldTouched
	}
}

// foldTouched recomputes, once each, the state of the entities that touch marked as stale.
func (b *book) foldTouched() error {
	refs := b.touched.list
	b.clearTouched()
	return b.refold(refs)
}

func (b *book) clearTouched() { b.touched, b.lazyFold = refSet{}, nil }

// refold recomputes the states of entities from their live entries and updates the indexes.
// Other entity types have no state row and are folded on each read (entities.go).
func (b *book) refold(refs []population.Ref) error {
	for _, ref := range refs {
		var err error
		switch ref.Type {
		case population.TypePerson:
			err = refoldOne(b, ref, tabPerson, parsePerson, foldPerson, encodePerson, (*book).indexPerson)
		case population.TypeHousehold:
			err = refoldOne(b, ref, tabHousehold, parseHousehold, foldHousehold, encodeHousehold, (*book).indexHousehold)
		case population.TypeArea:
			err = refoldOne(b, ref, tabArea, parseArea, foldArea, encodeArea, (*book).indexArea)
		case population.TypeUser:
			err = refoldOne(b, ref, tabUser, parseUser, foldUser, encodeUser, (*book).indexUser)
		case population.TypeOperation:
			err = refoldOne(b, ref, tabOperation, parseOperation, foldOperation, encodeOperation, (*book).indexOperation)
		case population.TypeHealth:
			err = refoldOne(b, ref, tabHealth, parseHealth, foldHealth, encodeHealth, (*book).indexHealth)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// refoldOne recomputes one entity. If fold returns nil, no live entry creates the entity, and
// its state row is deleted.
func refoldOne[T any](b *book, ref population.Ref, t table,
	parse func(population.ID, []byte) (*T, error),
	fold func(population.ID, []population.LiveEntry) *T,
	encode func(*T) []byte,
	index func(b *book, id population.ID, was, is *T) error,
) error {
	at := b.num(t, uint64(ref.ID))
	old, err := b.get(at)
	if err != nil {
		return err
	}
	live, err := b.liveEntries(ref, latest)
	if err != nil {
		return err
	}
	is := fold(ref.ID, live)
	var val []byte
	if is != nil {
		val = encode(is)
	}
	if (old == nil) == (is == nil) && bytes.Equal(old, val) {
		return nil
	}
	var was *T
	if old != nil {
		if was, err = parse(ref.ID, old); err != nil {
			return err
		}
	}
	if is == nil {
		b.del(at)
	} else {
		b.set(at, val)
	}
	return index(b, ref.ID, was, is)
}

func foldPerson(id population.ID, live []population.LiveEntry) *population.Person {
	p := population.FoldPerson(id, live)
	if !p.Exists() {
		return nil
	}
	return &p
}

func foldHousehold(id population.ID, live []population.LiveEntry) *population.Household {
	h := population.FoldHousehold(id, live)
	if !h.Exists() {
		return nil
	}
	return &h
}

func foldArea(id population.ID, live []population.LiveEntry) *population.Area {
	if len(live) == 0 {
		return nil
	}
	return new(population.FoldArea(id, live))
}

func foldUser(id population.ID, live []population.LiveEntry) *population.User {
	u := population.FoldUser(uint32(id), live)
	if u.Login == "" {
		return nil
	}
	return &u
}

func foldOperation(id population.ID, live []population.LiveEntry) *population.Operation {
	if len(live) == 0 {
		return nil
	}
	return new(population.FoldOperation(uint64(id), live))
}

func foldHealth(id population.ID, live []population.LiveEntry) *population.HealthState {
	h := population.FoldHealth(id, live)
	if !h.HasHistory() {
		return nil
	}
	return &h
}

// indexEntry updates the period indexes when entry seq changes from the value was to the value is.
// Either is nil if the entry is not live.
func (b *book) indexEntry(seq uint64, was, is population.Entry) error {
	for side, e := range [...]population.Entry{was, is} {
		if e == nil {
			continue
		}
		put := func(t table, p population.Period) {
			switch {
			case p == 0:
			case side == 0:
				b.del(b.period(t, p, seq))
			default:
				b.set(b.period(t, p, seq), binary.BigEndian.AppendUint16(nil, uint16(e.Kind())))
			}
		}
		put(tabCounted, e.Counted())
		put(tabMonth, population.PeriodOf(e.When()))
		c, ok := e.(population.PeriodClosed)
		if !ok {
			continue
		}
		change := b.include
		if side == 0 {
			change = b.exclude
		}
		if err := change(b.of(tabClosed, 0), uint64(c.Period)<<48|seq); err != nil {
			return err
		}
	}
	return nil
}
