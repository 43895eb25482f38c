package register

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
	"time"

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
	if s.Scanned == 0 {
		if err := b.skipEarlierYears(s); err != nil {
			return err
		}
	}
	return b.scanFrom(b.of(tabBody, 0), b.num(tabBody, s.Scanned+1), true, func(r row) (bool, error) {
		if len(r.key) != 13 {
			return false, ErrRow
		}
		s.Scanned = binary.BigEndian.Uint64(r.key[5:])
		m, err := parseRecord(s.Scanned, r.val)
		if err == nil {
			err = s.add(m)
		}
		return err == nil, err
	})
}

// add widens the ranges if m, or the entry that m amends, belongs in them.
func (s *RoundSpan) add(m record) error {
	if m.Outside != Folded || !s.mayMatch(m) {
		return nil
	}
	e, err := population.DecodeBody(m.Mint, population.Kind(m.Envelope.Kind), m.Envelope.Version, m.body)
	if err != nil {
		return ErrRow
	}
	seq := m.Seq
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
	return nil
}

// skipEarlierYears advances an empty span to the first record of the round or its year. Of the earlier records it reads
// only those that were annulled or amended, because the indexes omit the values that an undo can bring back.
func (b *book) skipEarlierYears(s *RoundSpan) error {
	first, year, err := b.firstOpening(s.Round)
	if err != nil || first == 0 || year == 0 {
		return err
	}
	january := population.MonthPeriod(min(year, cmp.Or(s.CheckYear, year)), 1)
	for _, t := range []table{tabMonth, tabCounted} {
		if first, err = b.firstSince(t, january, first); err != nil {
			return err
		}
	}
	// An imported check whose month is unknown is in neither index, but it was not recorded before its year.
	eve := time.Date(january.Year(), time.January, 0, 0, 0, 0, 0, time.UTC).Unix()
	for step := uint64(1); first > 1; step *= 2 {
		m, ok, err := b.record(first - 1)
		if err != nil {
			return err
		}
		if ok && m.Envelope.Trusted && m.Envelope.At < eve {
			break
		}
		first -= min(step, first-1)
	}
	s.Scanned = first - 1
	return b.scan(b.of(tabLinks, 0), false, func(r row) (bool, error) {
		if len(r.key) != 13 {
			return false, ErrRow
		}
		target := binary.BigEndian.Uint64(r.key[5:])
		l, err := b.links(target)
		if err != nil || target >= first {
			return false, err
		}
		for _, seq := range append(l.amends, target) {
			m, ok, err := b.record(seq)
			if ok {
				err = s.add(m)
			}
			if err != nil {
				return false, err
			}
		}
		return true, nil
	})
}

// firstOpening returns the record and the year of a round's first step, even an annulled one, or zeros.
func (b *book) firstOpening(round string) (seq uint64, year int, err error) {
	seqs, err := b.list(b.refs(population.RoundsRef))
	for _, seq := range seqs {
		e, err := b.written(seq)
		if step, ok := e.(population.RoundChanged); err != nil || ok && step.Round == round {
			return seq, int(step.Date.Year), err
		}
	}
	return 0, 0, err
}

// firstSince returns the first record that the index t lists for the month from or a later one, but at most limit.
func (b *book) firstSince(t table, from population.Period, limit uint64) (first uint64, err error) {
	for first = limit; from != 0 && err == nil; {
		seek := b.period(t, from, 0)
		from = 0
		err = b.scanFrom(b.of(t, 0), seek, false, func(r row) (bool, error) {
			if len(r.key) != 15 {
				return false, ErrRow
			}
			from = population.Period(binary.BigEndian.Uint16(r.key[5:])) + 1
			first = min(first, binary.BigEndian.Uint64(r.key[7:]))
			return false, nil
		})
	}
	return first, err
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
