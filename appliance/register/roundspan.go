package register

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"

	"tramxa/appliance/population"
)

// The rows list a subject's answers of all rounds together. An index by round would change the register's hash, which
// programs of different releases compare, so the reader of a round keeps a RoundSpan instead.

// A RoundSpan says where the answers to a round and the health checks of its year are in the journal.
type RoundSpan struct {
	Round     string
	CheckYear int // 0 if the round is no health check

	Answers, Checks SeqRange // they include annulled and amended entries
	Scanned         uint64   // the last record that the ranges account for
}

// A SeqRange is an inclusive range of sequence numbers. The zero value is empty.
type SeqRange struct{ First, Last uint64 }

func (r *SeqRange) add(seq uint64) {
	r.First, r.Last = min(cmp.Or(r.First, seq), seq), max(r.Last, seq)
}

// Matches reports whether e is an answer to the round, or a health check of its year.
func (s *RoundSpan) Matches(e population.Entry) bool {
	switch e := e.(type) {
	case population.RoundAnswered:
		return e.Round == s.Round
	case population.HealthChecked:
		return s.CheckYear != 0 && int(e.Date.Year) == s.CheckYear
	}
	return false
}

// mayMatch spares most records the decoding.
func (s *RoundSpan) mayMatch(m record) bool {
	switch population.Kind(m.Envelope.Kind) {
	case population.KindRoundAnswered:
		return bytes.Contains(m.body, []byte(s.Round))
	case population.KindHealthChecked:
		return s.CheckYear != 0
	case population.KindAmendment:
		return true
	}
	return false
}

// ExtendSpan adds the records after s.Scanned to s.
func (v *View) ExtendSpan(s *RoundSpan) error {
	if s.Scanned >= v.NewestSeq() {
		return v.Err()
	}
	b := v.book
	return b.scanFrom(b.of(tabBody, 0), b.num(tabBody, s.Scanned+1), true, func(r row) (bool, error) {
		if len(r.key) != 13 {
			return false, ErrRow
		}
		seq := binary.BigEndian.Uint64(r.key[5:])
		s.Scanned = seq
		m, err := parseRecord(seq, r.val)
		if err != nil || m.Outside != Folded || !s.mayMatch(m) {
			return err == nil, err
		}
		e, err := population.DecodeBody(m.Mint, population.Kind(m.Envelope.Kind), m.Envelope.Version, m.body)
		if err != nil {
			return false, ErrRow
		}
		if a, ok := e.(population.Amendment); ok {
			seq, e = a.Target, a.By
		}
		switch {
		case !s.Matches(e):
		case e.Kind() == population.KindRoundAnswered:
			s.Answers.add(seq)
		default:
			s.Checks.add(seq)
		}
		return true, nil
	})
}

// LiveEntriesIn is like LiveEntries, but reads only the entries in a range.
func (v *View) LiveEntriesIn(ref population.Ref, in SeqRange) []population.LiveEntry {
	if in.Last == 0 {
		return nil
	}
	seqs, err := v.book.list(v.book.refs(ref))
	v.setErr(err)
	seqs = slices.DeleteFunc(slices.Clone(seqs), func(seq uint64) bool { return seq < in.First || seq > in.Last })
	list, err := v.book.liveAmong(seqs, ref, latest)
	v.setErr(err)
	return list
}
