package bookpages

import (
	"tramxa/appliance/clock"
	"tramxa/appliance/fieldwork/review"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// written is what was written in the book since a day: the records, and whom and
// what they changed.
type written struct {
	seqs map[uint64]bool
	refs map[population.Ref]bool
}

// writtenSince goes back through the book to the last record that was certainly
// written before the day; the zero day gives nothing. What was written by a clock
// that nobody could trust counts as new: a sheet too many costs paper, one that is
// missing costs the change.
func writtenSince(book *register.View, day population.Date) (written, error) {
	w := written{make(map[uint64]bool), make(map[population.Ref]bool)}
	if day.IsZero() {
		return w, nil
	}
	for seq := uint64(book.Applied()); seq > 0; seq-- {
		if m, ok := book.Meta(seq); ok && m.Envelope.Trusted &&
			population.DateOf(clock.Stamp(m.Envelope.At, m.Envelope.Offset)).Before(day) == population.Yes {
			break
		}
		if err := w.add(book, seq); err != nil {
			return w, err
		}
	}
	return w, book.Err()
}

// add takes in a record, and those that it corrected or took back.
func (w written) add(book *register.View, seq uint64) error {
	if w.seqs[seq] {
		return nil
	}
	if e, _ := book.Entry(seq); e == nil {
		return book.Err() // kept without being understood: it changed nothing
	}
	past, err := book.Past(seq)
	if err != nil {
		return err
	}
	if review.SaysRight(past.Entry) {
		return nil
	}
	w.seqs[seq] = true
	switch e := past.First.(type) {
	case population.Amendment:
		return w.add(book, e.Target)
	case population.Annulment:
		for n := e.First; n <= e.Last; n++ {
			if err := w.add(book, n); err != nil {
				return err
			}
		}
		return nil
	}
	for _, r := range append(past.First.Refs(), past.Entry.Refs()...) {
		w.refs[r] = true
	}
	return nil
}

func (w written) of(t population.EntityType, id population.ID) bool {
	return w.refs[population.Ref{Type: t, ID: id}]
}

// homes are the households on whose sheets something of it stands.
func (w written) homes(book *register.View) map[population.ID]bool {
	out := make(map[population.ID]bool)
	for r := range w.refs {
		switch r.Type {
		case population.TypeHousehold:
			out[r.ID] = true
		case population.TypePerson:
			if p := book.Person(r.ID); p != nil && len(p.Stays) > 0 {
				out[p.Stays[len(p.Stays)-1].Household] = true
			}
		}
	}
	return out
}
