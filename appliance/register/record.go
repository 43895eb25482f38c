package register

import (
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
)

// RecordMeta is the stored metadata of a journal record.
type RecordMeta struct {
	Seq      uint64
	Mint     population.Mint // id prefix for the serial numbers in the body
	Envelope journal.Envelope
	Outside  SkipReason // why it was not folded; Folded for ordinary entries
}

// SkipReason says why a record was stored but not folded. The numeric values are stored in rows.
type SkipReason uint8

// The values of SkipReason.
const (
	Folded         SkipReason = 0
	BadEnvelope    SkipReason = 1 // the envelope cannot be read
	BadBody        SkipReason = 2 // the body is not a canonical body of its kind
	BadTarget      SkipReason = 3 // an amendment whose target is missing, of another kind, or itself an amendment or annulment
	BadRange       SkipReason = 4 // an annulment whose range is empty, too long or not in the past
	TooMany        SkipReason = 5 // affects too many entities or nests annulments too deeply
	UnknownKind    SkipReason = 6 // pending: the kind or version is above the active data level
	reasonsDefined            = 7
)

// Pending reports whether the record was skipped only because it needs a higher data level.
func (r SkipReason) Pending() bool { return r == UnknownKind }

// Quarantined reports whether the record is invalid at every data level.
func (r SkipReason) Quarantined() bool { return r != Folded && r != UnknownKind }

func (r SkipReason) String() string {
	words := [reasonsDefined]string{
		"folded", "envelope cannot be read", "body cannot be read", "amends nothing that can be amended",
		"annuls nothing that can be annulled", "concerns too many entities", "written by a newer program",
	}
	if int(r) < len(words) {
		return words[r]
	}
	return fmt.Sprintf("reason %d", uint8(r))
}

// record is a journal record as the view stores it: its metadata and encoded entry.
type record struct {
	RecordMeta
	body []byte
}

func (m record) encode() []byte {
	e := m.Envelope
	w := writer{b: make([]byte, 0, len(m.body)+32)}
	flags := uint8(e.Class) & 3
	if e.Trusted {
		flags |= 4
	}
	w.byte(flags)
	w.byte(uint8(m.Outside))
	w.uint(uint64(e.Kind))
	w.byte(e.Version)
	w.uint(uint64(m.Mint))
	w.int(e.At)
	w.int(int64(e.Offset))
	w.uint(uint64(e.Actor))
	w.uint(uint64(e.Device))
	w.uint(e.DeviceSeq)
	w.uint(uint64(e.Op))
	w.uint(uint64(e.Base))
	return append(w.b, m.body...)
}

func parseRecord(seq uint64, b []byte) (record, error) {
	r := reader{b: b}
	flags := r.byte()
	m := record{RecordMeta: RecordMeta{Seq: seq, Outside: SkipReason(r.byte())}}
	m.Envelope = journal.Envelope{
		Class: journal.Class(flags & 3), Trusted: flags&4 != 0,
		Kind: uint16(r.uint()), Version: r.byte(),
	}
	m.Mint = population.Mint(r.uint())
	e := &m.Envelope
	e.At, e.Offset, e.Actor = r.int(), int32(r.int()), uint32(r.uint())
	e.Device, e.DeviceSeq = uint32(r.uint()), r.uint()
	e.Op, e.Base = journal.Seq(r.uint()), journal.Seq(r.uint())
	m.body, r.b = r.b, nil
	return m, r.close("record")
}

func (r *rows) record(seq uint64) (m record, ok bool, err error) {
	b, err := r.get(r.num(tabBody, seq))
	if err != nil || b == nil {
		return record{}, false, err
	}
	m, err = parseRecord(seq, b)
	return m, err == nil, err
}

// links lists the later records that amend or annul an entry. Only such entries, and annulments
// of annulments, have a links row.
type links struct {
	annuls []uint64 // annulments that chose seq as a target, live or not, ascending
	amends []uint64 // amendments of seq, live or not, ascending
	depth  uint64   // of an annulment: 1 + the greatest depth among its targets
}

func (r *rows) links(seq uint64) (links, error) {
	b, err := r.get(r.num(tabLinks, seq))
	if err != nil || b == nil {
		return links{}, err
	}
	d := reader{b: b}
	l := links{depth: d.uint()}
	l.annuls, l.amends = d.numbers(), d.numbers()
	return l, d.close("links")
}

func (r *rows) setLinks(seq uint64, l links) {
	w := writer{}
	w.uint(l.depth)
	w.numbers(l.annuls)
	w.numbers(l.amends)
	r.set(r.num(tabLinks, seq), w.b)
}

func (w *writer) numbers(list []uint64) {
	w.uint(uint64(len(list)))
	var last uint64
	for _, n := range list {
		w.uint(n - last)
		last = n
	}
}

func (r *reader) numbers() []uint64 {
	n := r.count()
	var list []uint64
	var last uint64
	for range n {
		last += r.uint()
		list = append(list, last)
	}
	return list
}
