package badline

import (
	"bytes"
	"math/rand/v2"
	"testing"
	"time"
)

func TestPathIsSlowLateAndLossy(t *testing.T) {
	p := &path{Quality: TwoG, dice: rand.New(rand.NewPCG(1, 1))}
	now, lost := time.Unix(0, 0), 0
	for range 10_000 {
		at, ok := p.take(now, 1000)
		if !ok {
			lost++
		} else if took := at.Sub(now); took != 425*time.Millisecond { // 8,000 bits plus the delay
			t.Fatalf("1,000 bytes took %v", took)
		}
		now = now.Add(time.Second)
	}
	if lost < 400 || lost > 600 {
		t.Errorf("%d of 10,000 lost", lost)
	}
	p.Loss = 0
	for i := range 100 {
		at, ok := p.take(now, mtu)
		if most := queued/mtu + 1; ok != (i < most) {
			t.Fatalf("packet %d at once: taken %v", i, ok)
		} else if want := now.Add(time.Duration(i+1)*p.lasts(mtu) + p.Delay); ok && !at.Equal(want) {
			t.Fatalf("packet %d arrives at %v, not %v", i, at, want)
		}
	}
}

// packet builds a segment of the test connection.
func packet(to int, flags byte, seq, ack uint32, data string) segment {
	f := flow{{192, 0, 2, 1, 1, 1}, {192, 0, 2, 2, 2, 2}}
	s := segment(f.reset(to, seq))
	t := s.head()
	t[13] = flags
	t[8], t[9], t[10], t[11] = byte(ack>>24), byte(ack>>16), byte(ack>>8), byte(ack)
	return append(s, data...)
}

func TestResetUsesExpectedSequence(t *testing.T) {
	start := time.Unix(1000, 0)
	c := newCuts(TwoG.WithOutages(false), start)
	for i, p := range []segment{packet(1, flagSyn, 100, 0, ""), packet(0, flagSyn|flagAck, 500, 101, ""), packet(1, flagAck, 101, 501, "hello")} {
		if ok, reset := c.passes(start, p, 1-i%2); !ok || reset != nil {
			t.Fatalf("packet %d is stopped", i)
		}
	}
	if left := c.until(start); left != 10*time.Second {
		t.Errorf("the next cut comes in %v", left)
	}
	resets := c.cutAll()
	for end, want := range []segment{packet(0, flagRst, 501, 0, ""), packet(1, flagRst, 106, 0, "")} {
		if len(resets[end]) != 1 || parse(resets[end][0]).end() != want.end() || !parse(resets[end][0]).resets() {
			t.Errorf("end %d is told %x", end, resets[end])
		}
	}
	late := packet(1, flagAck, 106, 501, "again")
	ok, reset := c.passes(start.Add(13*time.Second), late, 1)
	if ok || reset == nil || parse(reset).end() != 501 || parse(reset).flow(0) != late.flow(1) {
		t.Errorf("a dead connection goes on: %v, %x", ok, reset)
	}
	if ok, _ := c.passes(start.Add(11*time.Second), packet(1, flagSyn, 900, 0, ""), 1); ok {
		t.Error("a connection is opened in the dark")
	}
	if ok, _ := c.passes(start.Add(13*time.Second), packet(1, flagSyn, 900, 0, ""), 1); !ok {
		t.Error("none is opened afterwards")
	}
	if parse(bytes.Repeat([]byte{0x60}, 60)) != nil || parse([]byte{0x45}) != nil {
		t.Error("what is not TCP is judged")
	}
}
