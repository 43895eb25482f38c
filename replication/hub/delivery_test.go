//go:build e2e || race

package hub_test

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/batch"
	"tramxa/replication/courier"
	"tramxa/replication/hub"
	"tramxa/replication/link"
	"tramxa/replication/replicationtest"
	"tramxa/replication/spoke"
)

// pc is one installation of a station.
type pc struct {
	w       *replicationtest.Cluster
	s       *replicationtest.Station
	box     *replicationtest.Outbox
	install byte
	state   *spoke.State
	clock   func() (time.Time, bool)
}

func newPC(w *replicationtest.Cluster, s *replicationtest.Station, install byte) *pc {
	return &pc{w: w, s: s, box: w.Outbox(s), install: install, state: new(spoke.State)}
}

func (p *pc) carrier() *spoke.Courier {
	c, err := spoke.NewCourier(spoke.Options{Outbox: p.box, Origin: p.s.Origin, Secret: p.s.Secret, Signer: p.s.Key, Install: [16]byte{p.install}, State: p.state, Clock: p.clock})
	if err != nil {
		p.w.T.Fatal(err)
	}
	return c
}

// export adds n records and returns a courier file.
func (p *pc) export(n int) []byte {
	var b bytes.Buffer
	err := p.s.AppendSynthetic(n)
	if err == nil {
		_, err = p.carrier().Write(context.Background(), &b)
	}
	if err != nil {
		p.w.T.Fatal(err)
	}
	return b.Bytes()
}

func (p *pc) head() journal.Seq {
	seq, _ := p.box.Head()
	return seq
}

func TestCourierDelivery(t *testing.T) {
	t.Parallel()
	w := world(t, 7)
	w.OnLeader(replicationtest.Timeout, func(_ context.Context, h *hub.Hub) error {
		if !h.HasDocuments() {
			return hub.ErrNotLeader // try again
		}
		return nil
	})
	t.Run("shuffled", func(t *testing.T) {
		for i, s := range w.Stations[:3] {
			testShuffledFiles(t, newPC(w, s, 1), rand.New(rand.NewPCG(uint64(i), 17)))
		}
	})
	t.Run("late file first", func(t *testing.T) { testLateFile(t, newPC(w, w.Stations[3], 1), true) })
	t.Run("successor first", func(t *testing.T) { testLateFile(t, newPC(w, w.Stations[4], 1), false) })
	t.Run("replaced before its first contact", func(t *testing.T) {
		old := newPC(w, w.Stations[5], 1)
		late := old.export(3)
		replacePC(old)
		for i, file := range [][]byte{late, newPC(w, old.s, 2).export(2), late} {
			if c, _, err := carry(w, file); err != nil || c.Refused != "" {
				t.Errorf("file %d: %+v, %v", i, c, err)
			}
		}
	})
	t.Run("never admitted", func(t *testing.T) { testFormerPC(t, newPC(w, w.Stations[6], 1)) })
	t.Run("unknown station", func(t *testing.T) {
		s := replicationtest.NewStation(99, 1)
		_, answer, err := carry(w, newPC(w, s, 1).export(1))
		pin := w.Pin()
		if n, wrong := courier.ReadNotice(answer, &pin); !errors.Is(err, hub.ErrUnknownStation) || wrong != nil || n.Station != 99 {
			t.Errorf("%v; notice %+v, %v", err, n, wrong)
		}
	})
}

// testShuffledFiles writes daily files and delivers them late, twice and in any order.
// Meanwhile a link sends, responses come back, and the station loses its stored cuts. After
// each file the hub must have all its records, and the archive must have no overlap.
func testShuffledFiles(t *testing.T, p *pc, rng *rand.Rand) {
	type file struct {
		data []byte
		head journal.Seq
	}
	var files []file
	var has journal.Seq
	deliver := func(f file) {
		c, answer, err := carry(p.w, f.data)
		if has = max(has, f.head); err != nil || c.Records != has || c.Again {
			t.Fatalf("file up to %d: %+v, %v; want %d records", f.head, c, err, has)
		}
		if rng.IntN(5) == 0 {
			if _, err := p.carrier().Read(t.Context(), answer); err != nil {
				t.Fatal(err)
			}
		}
	}
	for range 14 {
		files = append(files, file{p.export(rng.IntN(6)), p.head()})
		switch rng.IntN(5) {
		case 0: // a restore or an upgrade
			p.state = new(spoke.State)
		case 1: // the line sends, and its verdict is lost
			if has < p.head() {
				raw, last, err := p.s.Batch(journal.LaneRegister, has+1, 1+rng.IntN(int(p.head()-has)))
				if err != nil {
					t.Fatal(err)
				}
				p.w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
					v, err := h.Submit(ctx, raw)
					if err == nil && v.Kind != link.ResultAccepted && v.Kind != link.ResultDuplicate {
						err = hub.ErrNotLeader
					}
					return err
				})
				has = last
			}
		case 2, 3:
			deliver(files[rng.IntN(len(files))])
		}
	}
	for _, i := range rng.Perm(len(files)) {
		deliver(files[i])
	}
	p.w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
		for next := journal.Seq(1); next <= p.head(); {
			raw, err := h.ArchivedBatch(ctx, p.s.Origin.Station, link.BatchRef{Epoch: 1, Seq: next})
			if err != nil {
				return err
			}
			b, err := batch.Decode(raw)
			if err == nil {
				err = b.Verify(p.s.Registration().PublicKey, p.s.Secret)
			}
			if err != nil || b.First != next || b.PostHash != p.s.HashAt(journal.LaneRegister, b.Last) {
				t.Fatalf("the archived batch of record %d cannot restore the station: %v", next, err)
			}
			next = b.Last + 1
		}
		return nil
	})
}

func replacePC(p *pc) {
	p.w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error { return h.UnbindInstall(ctx, p.s.Origin.Station, 1) })
}

// testFormerPC delivers files of a PC that the hub has never admitted. Only one that may be newer than the
// working PC's first file asks for a replacement.
func testFormerPC(t *testing.T, working *pc) {
	w := working.w
	former := newPC(w, working.s.Clone(9), 2)
	if c, _, err := carry(w, working.export(2)); err != nil || c.Refused != "" {
		t.Fatalf("got %+v, %v for the working PC, want it admitted", c, err)
	}
	for _, tt := range []struct {
		age            time.Duration
		trusted, other bool
	}{{time.Hour, true, false}, {time.Hour, false, true}, {0, true, true}, {-time.Hour, true, true}} {
		former.clock = func() (time.Time, bool) { return time.Now().Add(-tt.age), tt.trusted }
		c, answer, err := carry(w, former.export(3))
		if err != nil || c.Refused != "fenced" || (c.Late == 0) != tt.other {
			t.Errorf("%+v: got %+v, %v, want a refusal, with late records only for a former PC", tt, c, err)
		}
		if _, err := former.carrier().Read(t.Context(), answer); errors.Is(err, spoke.ErrReplaced) == tt.other {
			t.Errorf("%+v: got %v at the PC, want ErrReplaced only for a former PC", tt, err)
		}
		w.OnLeader(replicationtest.Timeout, func(_ context.Context, h *hub.Hub) error {
			list, err := h.Stations()
			if err == nil && list[6].Other.IsZero() == tt.other {
				t.Errorf("%+v: got another PC at %v, want one only if the file may be new", tt, list[6].Other)
			}
			return err
		})
	}
}

// testLateFile replaces a PC whose last file is still on its way.
func testLateFile(t *testing.T, old *pc, lateFirst bool) {
	w := old.w
	if _, _, err := carry(w, old.export(5)); err != nil {
		t.Fatal(err)
	}
	sent := old.head()
	next := newPC(w, old.s.Clone(9), 2)
	late := old.export(4)
	lost := int(old.head() - sent)
	replacePC(old)
	replacePC(old) // the operator repeats the command
	deliverLate := func() {
		c, answer, err := carry(w, late)
		if err != nil || c.Refused != "fenced" || c.New != 0 || c.Late != lost {
			t.Errorf("late file: %+v, %v; want %d late records", c, err, lost)
		}
		if _, err := old.carrier().Read(t.Context(), answer); !errors.Is(err, spoke.ErrReplaced) {
			t.Errorf("the old PC reads the answer: %v", err)
		}
	}
	if lateFirst {
		deliverLate()
	}
	for range 2 {
		if c, _, err := carry(w, next.export(3)); err != nil || c.Refused != "" || c.Records != next.head() {
			t.Errorf("successor: %+v, %v", c, err)
		}
		deliverLate()
	}
	if records, err := next.carrier().MissingRecords(late, nil); err != nil || len(records) != lost || records[0].Seq != sent+1 {
		t.Errorf("the successor finds %d records in the late file, want %d: %v", len(records), lost, err)
	}
	replacePC(next)
	deliverLate()
	w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error { return h.ReadmitInstalls(ctx, old.s.Origin.Station) })
	if c, _, err := carry(w, next.export(1)); err != nil || c.Refused != "" {
		t.Errorf("after Readmit: %+v, %v", c, err)
	}
}
