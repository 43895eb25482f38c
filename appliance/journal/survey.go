package journal

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"tramxa/appliance/lib/verifycache"
)

// A survey scans a journal's segments in order, checks that each starts where the previous one ended,
// and collects damage. Open and Verify use it.
type survey struct {
	o        Options
	genesis  Genesis
	full     bool // read the frames of sealed segments too, not only header and seal
	names    []string
	next     Seq  // the sequence that must come next
	hash     Hash // chain hash before next
	known    bool // hash is valid: no damage since the last header
	segments []segment
	damage   []*Damage
	last     *inspection // of the newest segment, when it is not sealed and not damaged at its end
	dropped  string      // the newest file, if its header was never completed
	records  uint64
	buf      []byte
}

func newSurvey(o Options, g Genesis, full bool) (*survey, error) {
	s := &survey{o: o, genesis: g, full: full, next: 1, hash: InitialChainHash(g, o.Lane), known: true}
	names, err := o.FS.ReadDir(o.Dir)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if _, ok := segmentNumber(name); ok {
			s.names = append(s.names, name)
		}
	}
	return s, nil
}

// run checks every segment and calls seen after each. Damage is collected in s.damage; an error
// means that the scan could not finish.
func (s *survey) run(ctx context.Context, seen func(name string)) error {
	for i, name := range s.names {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := s.segment(ctx, name, i == len(s.names)-1); err != nil {
			return err
		}
		seen(name)
	}
	return nil
}

func (s *survey) segment(ctx context.Context, name string, newest bool) error {
	h, err := s.o.header(name)
	if errors.Is(err, errInvalid) {
		return s.noHeader(name, newest)
	}
	if errors.Is(err, ErrFormat) {
		return fmt.Errorf("segment %s: %w", name, err)
	}
	if err != nil {
		return s.unreadable(name, err)
	}
	want := s.genesis.Origin
	want.Lane = s.o.Lane
	if number, _ := segmentNumber(name); h.origin != want || h.number != number {
		return fmt.Errorf("%w: segment %s belongs to another journal", ErrFormat, name)
	}
	fc, err := newFrameCipher(h, s.o.Key)
	if err != nil {
		return err
	}
	s.link(h)
	if !s.full && s.acceptSealed(h) {
		return nil
	}
	if s.buf, err = s.o.readRange(name, 0, -1, s.buf); err != nil {
		return s.unreadable(name, err)
	}
	in, err := s.inspect(ctx, h, fc)
	if err != nil {
		return err
	}
	s.addInspection(in)
	return nil
}

// An intactSegment is the cached result of inspecting a segment without damage.
type intactSegment struct {
	Last         Seq
	End, FrameAt int64
	Hash         Hash
}

// inspect inspects the segment in s.buf. A full survey does not decrypt and chain bytes that it has seen
// before, so its result may lack the marks, which only Open needs.
func (s *survey) inspect(ctx context.Context, h header, fc *frameCipher) (*inspection, error) {
	if !s.full {
		return inspect(ctx, s.buf, h, fc, s.o.Secret)
	}
	id, err := verifycache.ReadKey(bytes.NewReader(s.buf), slices.Concat(h.marshal(), s.o.Key.Bytes[:], s.o.Secret[:]))
	if err != nil {
		return nil, err
	}
	result, ok := verifycache.Get(id)
	if ok {
		var was intactSegment
		_, err := binary.Decode(result[:], binary.BigEndian, &was)
		in := &inspection{
			segment: segment{header: h, last: was.Last, end: was.End},
			chain:   Chain{Secret: s.o.Secret, Lane: h.origin.Lane, Seq: was.Last, Hash: was.Hash},
			known:   true, records: uint64(was.Last + 1 - h.first), frameAt: int(was.FrameAt),
		}
		in.ending, in.trailer = classifyEnd(s.buf, int(was.End), was.Last+1)
		return in, err
	}
	in, err := inspect(ctx, s.buf, h, fc, s.o.Secret)
	if err != nil || len(in.damage) > 0 || in.ending == endTorn {
		return in, err
	}
	if _, err = binary.Encode(result[:], binary.BigEndian, intactSegment{in.last, in.end, int64(in.frameAt), in.chain.Hash}); err == nil {
		verifycache.Put(id, result)
	}
	return in, err
}

// link records damage unless the segment with header h starts where the previous segment ended.
func (s *survey) link(h header) {
	name := segmentName(h.number)
	if n := len(s.damage); n > 0 && s.damage[n-1].From != 0 && s.next == s.damage[n-1].From {
		s.boundDamage(s.damage[n-1], h.first)
	}
	switch {
	case h.first > s.next:
		s.add(&Damage{Segment: name, From: s.next, To: h.first - 1, Cause: "preceding records are missing, detected"})
	case h.first < s.next:
		s.add(&Damage{Segment: name, From: h.first, To: s.next - 1, Cause: "two segments hold the same records, detected"})
	case s.known && h.pre != s.hash:
		s.add(&Damage{Segment: name, From: h.first, To: h.first, Cause: "the chain hash does not match the previous segment"})
	}
	s.next, s.hash, s.known = h.first, h.pre, true
}

// boundDamage sets the last sequence of damage at the end of a segment, given the next
// segment's first sequence.
func (s *survey) boundDamage(d *Damage, first Seq) {
	d.Open = false
	if first <= d.From {
		d.From, d.To = 0, 0
		return
	}
	d.To = first - 1
	s.next = first
	s.known = false
}

func (s *survey) add(d *Damage) { s.damage = append(s.damage, d) }

// acceptSealed reports whether the segment ends with a valid signed trailer and, if so, accepts
// it without reading its frames.
func (s *survey) acceptSealed(h header) bool {
	size, err := s.o.FS.Stat(s.o.path(segmentName(h.number)))
	if err != nil || size < headerLen+trailerLen {
		return false
	}
	b, err := s.o.readRange(segmentName(h.number), size-trailerLen, size, nil)
	if err != nil {
		return false
	}
	t, err := parseTrailer(b, 0)
	if err != nil || t.verify(h, s.genesis.Key) != nil {
		return false
	}
	s.segments = append(s.segments, segment{header: h, last: t.last, end: size - trailerLen, sealed: true})
	s.next, s.hash, s.last = t.last+1, t.post, nil
	return true
}

func (s *survey) addInspection(in *inspection) {
	s.damage = append(s.damage, in.damage...)
	s.records += in.records
	s.next, s.hash, s.known, s.last = in.chain.Seq+1, in.chain.Hash, in.known, nil
	switch {
	case in.ending == endSealed:
		s.checkSeal(in)
		in.sealed = true
	case in.ending != endBad:
		s.last = in
	}
	s.segments = append(s.segments, in.segment)
}

func (s *survey) checkSeal(in *inspection) {
	d := &Damage{Segment: in.name(), Offset: in.end, Length: trailerLen}
	err := in.trailer.verify(in.header, s.genesis.Key)
	switch {
	case err != nil:
		d.Cause = "the seal's signature does not verify"
	case in.known && in.trailer.post != in.chain.Hash:
		d.From, d.To, d.Cause = in.header.first, in.last, "the chain does not end in the sealed hash"
	default:
		s.hash, s.known = in.trailer.post, true
		return
	}
	s.add(d)
}

// unreadable handles an error from reading a segment. Verify records it as damage and continues. Open
// fails instead, because a retry may succeed.
func (s *survey) unreadable(name string, err error) error {
	if !s.full {
		return err
	}
	size, _ := s.o.FS.Stat(s.o.path(name)) // use 0 if Stat fails too
	s.add(&Damage{Segment: name, From: s.next, To: s.next, Open: true, Length: size, Cause: "the file cannot be read"})
	s.known, s.last = false, nil
	return nil
}

// noHeader handles a file without a valid header. If it is the newest file and otherwise empty,
// a power cut interrupted its creation, and it never held a record.
func (s *survey) noHeader(name string, newest bool) error {
	seg, err := s.o.readRange(name, 0, -1, s.buf)
	if err != nil {
		return s.unreadable(name, err)
	}
	s.buf = seg
	if newest && isPartialWrite(seg, 0, headerLen, 0) && zeroIn(seg, headerLen, len(seg)) {
		s.dropped = name
		return nil
	}
	d := &Damage{Segment: name, From: s.next, To: s.next, Length: int64(len(seg)), Cause: "the header does not verify"}
	off := 0
	for next := s.next; ; {
		at, first, found := resync(seg, off, next)
		if !found {
			break
		}
		if f, err := parseFrame(seg, at); err == nil {
			off, next = f.end(), f.last()+1
		} else {
			off, next = at+trailerLen, first
		}
		d.To = max(d.To, next-1)
	}
	d.Open = off == 0 || !zeroIn(seg, off, len(seg))
	s.add(d)
	s.known, s.last = false, nil
	return nil
}
