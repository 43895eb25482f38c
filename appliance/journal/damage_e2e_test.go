//go:build e2e

package journal_test

import (
	"context"
	"path"
	"testing"

	"tramxa/appliance/journal"
)

// TestEveryFlippedBitIsLocated flips bits one at a time, in sealed and unsealed segments, and
// expects the exact damaged records to be reported. The exception is a flip that looks like a
// torn write; see looksTorn.
//
//ci:norace
func TestEveryFlippedBitIsLocated(t *testing.T) {
	step := 29
	if long() {
		step = 1
	} else {
		t.Log("every 29th byte; TRAMXA_LONG=1 takes every byte")
	}
	for _, closed := range []bool{true, false} {
		disk, o := build(t, 45, closed)
		flips, dead, cut := 0, 0, 0
		for file, bytes := range places(t, disk) {
			for off := 0; off < len(bytes); off += step {
				at := bytes[off]
				d := disk.Clone()
				if err := d.FlipBit(file, int64(off), off%8); err != nil {
					t.Fatal(err)
				}
				flips++
				if !at.dead && looksTorn(t, d, file, off) {
					cut++
					cutShort(t, on(o, d), disk, file, at)
					continue
				}
				flipped(t, on(o, d), file, off, at)
				if at.dead {
					off += 36 // the zeros behind the last frame are many and alike
					dead++
				}
			}
		}
		t.Logf("closed %v: %d flips, %d of them behind the last frame, %d as of a power cut", closed, flips, dead, cut)
	}
}

func flipped(t *testing.T, o journal.Options, file string, off int, at place) {
	t.Helper()
	_, err := journal.Verify(context.Background(), o, nil)
	if at.dead {
		if err != nil {
			t.Fatalf("%s byte %d, behind the last frame: %v", path.Base(file), off, err)
		}
		return
	}
	d := damageIn(t, err)
	if d.Segment != path.Base(file) || d.From != at.from || d.To != at.to {
		t.Fatalf("%s byte %d (%s of %d to %d): %v", path.Base(file), off, at.name, at.from, at.to, d)
	}
	if o := int64(off); o < d.Offset || o >= d.Offset+d.Length {
		t.Fatalf("%s byte %d is not in the range named: %v", path.Base(file), off, d)
	}
	noWrongRecord(t, o, at)
}

// noWrongRecord checks that the damaged journal either fails to open, or returns exactly the
// intact records and reports the others.
func noWrongRecord(t *testing.T, o journal.Options, at place) {
	t.Helper()
	j, _, err := journal.Open(context.Background(), o)
	if err == nil {
		err = check(j, o, 1)
	}
	if at.from == 0 {
		if err != nil {
			t.Fatalf("no record is lost, but: %v", err)
		}
		return
	}
	if d := damageIn(t, err); d.From != at.from {
		t.Fatalf("lost are %d to %d, named %v", at.from, at.to, d)
	}
}
