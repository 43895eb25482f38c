package linktest

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/batch"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/replication/stationfiles"
)

// Intake is an in-memory link.Intake. The zero value is ready to use.
type Intake struct {
	// Fault, if not nil, is called after each batch is processed. Submit returns its error in
	// place of the result. Set it before the first link opens.
	Fault func(taken int) error

	mu       sync.Mutex
	stations map[journal.Station]*station
	taken    int
}

type station struct {
	granted   map[journal.Epoch]identity.Registration
	current   journal.Epoch
	install   [16]byte
	installed bool
	lanes     map[journal.Lane]*lane
	files     map[stationfiles.ID]stationfiles.Entry
}

type lane struct {
	hashes  []journal.Hash // [n] is the chain after n records
	effects []journal.Record
	batches []archived // as they came, in order
}

type archived struct {
	first, last journal.Seq
	raw         []byte
}

// ErrLost is an error for Fault that simulates a lost response.
var ErrLost = errors.New("outcome unknown")

// Register registers an epoch. It fences the station's earlier epochs and starts new lanes.
func (in *Intake) Register(r identity.Registration) error {
	if err := r.Check(); err != nil {
		return err
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.stations == nil {
		in.stations = map[journal.Station]*station{}
	}
	st := in.stations[r.Station]
	if st == nil {
		st = &station{granted: map[journal.Epoch]identity.Registration{}}
		in.stations[r.Station] = st
	}
	if r.Epoch <= st.current {
		return fmt.Errorf("epoch %d was granted before", r.Epoch)
	}
	st.granted[r.Epoch], st.current, st.installed = r, r.Epoch, false
	st.lanes = map[journal.Lane]*lane{}
	for _, n := range []journal.Lane{journal.LaneRegister, journal.LaneAccess} {
		base, err := r.InitialHash(n)
		if err != nil {
			return err
		}
		st.lanes[n] = &lane{hashes: []journal.Hash{base}}
	}
	return nil
}

// IsStationKey implements identity.KeyChecker. It accepts the key of any registered epoch, so that a
// fenced station learns its status.
func (in *Intake) IsStationKey(s journal.Station, key ed25519.PublicKey) bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	if st := in.stations[s]; st != nil {
		for _, r := range st.granted {
			if r.PublicKey.Equal(key) {
				return true
			}
		}
	}
	return false
}

// Records returns the accepted records of a lane, in the order of acceptance.
func (in *Intake) Records(s journal.Station, n journal.Lane) []journal.Record {
	in.mu.Lock()
	defer in.mu.Unlock()
	if st := in.stations[s]; st != nil {
		return append([]journal.Record(nil), st.lanes[n].effects...)
	}
	return nil
}

// Rewind truncates a lane to a sequence, as if the hub had been restored from an old backup.
func (in *Intake) Rewind(s journal.Station, n journal.Lane, to journal.Seq) {
	in.mu.Lock()
	defer in.mu.Unlock()
	l := in.stations[s].lanes[n]
	l.hashes, l.effects = l.hashes[:to+1], l.effects[:to]
	l.batches = slices.DeleteFunc(l.batches, func(a archived) bool { return a.last > to })
}

// ArchivedBatch implements link.Archive for the current epoch.
func (in *Intake) ArchivedBatch(_ context.Context, s journal.Station, p link.BatchRef) ([]byte, error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	st := in.stations[s]
	if st == nil || p.Epoch != st.current || st.lanes[p.Lane] == nil {
		return nil, nil
	}
	for _, a := range st.lanes[p.Lane].batches {
		if a.first <= p.Seq && p.Seq <= a.last {
			return a.raw, nil
		}
	}
	return nil, nil
}

// Hello implements link.Intake.
func (in *Intake) Hello(_ context.Context, h link.Hello) (link.Welcome, error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	w := link.Welcome{Status: link.StatusUnregistered, HubTime: time.Now().Unix()}
	st := in.stations[h.Station]
	if st == nil {
		return w, nil
	}
	r, granted := st.granted[h.Epoch]
	w.Epoch = st.current
	if !granted || !r.PublicKey.Equal(h.PeerKey) {
		return w, nil
	}
	w.Status = link.StatusWelcome
	switch {
	case h.Epoch < st.current, st.installed && st.install != h.Install:
		w.Status = link.StatusFenced
		return w, nil
	case !st.installed:
		st.install, st.installed = h.Install, true
	}
	for _, head := range h.Heads {
		l := st.lanes[head.Lane]
		if l == nil {
			continue
		}
		m := l.mark()
		m.Lane = head.Lane
		w.Marks = append(w.Marks, m)
		switch {
		case head.Seq <= m.Seq && link.HashPrefixOf(l.hashes[head.Seq]) != head.Hash:
			w.Status = link.StatusForked
		case head.Seq < m.Seq:
			w.Status = link.StatusRewound
		}
	}
	return w, nil
}

func (l *lane) mark() link.Watermark {
	n := len(l.hashes) - 1
	return link.Watermark{Seq: journal.Seq(n), Hash: l.hashes[n]}
}

func (in *Intake) Submit(_ context.Context, b []byte) (link.Result, error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	v := in.decide(b)
	in.taken++
	if in.Fault != nil {
		if err := in.Fault(in.taken); err != nil {
			return link.Result{}, err
		}
	}
	return v, nil
}

func (in *Intake) decide(b []byte) link.Result {
	got, err := batch.Decode(b)
	if err != nil {
		return link.Result{Kind: link.ResultUnsupported}
	}
	st := in.stations[got.Origin.Station]
	if st == nil {
		return link.Result{Kind: link.ResultUnregistered}
	}
	r, granted := st.granted[got.Origin.Epoch]
	l := st.lanes[got.Origin.Lane]
	kind := link.ResultKind(0)
	switch {
	case !granted || l == nil:
		kind = link.ResultUnregistered
	case got.Origin.Epoch < st.current:
		kind = link.ResultFenced
	case got.Origin.Mint != r.Mint:
		kind = link.ResultWrongMint
	case got.VerifySignature(r.PublicKey) != nil:
		kind = link.ResultBadSignature
	case got.VerifyChain(r.Secret) != nil:
		kind = link.ResultBadChain
	}
	if kind != 0 {
		return link.Result{Kind: kind}
	}
	v := l.take(got, r.Secret)
	if v.Kind == link.ResultAccepted {
		l.batches = append(l.batches, archived{got.First, got.Last, append([]byte(nil), b...)})
	}
	return v
}

// take decides whether a verified batch is accepted, is a duplicate, leaves a gap or forks the history.
func (l *lane) take(b *batch.Batch, secret journal.Secret) link.Result {
	m := l.mark()
	v := link.Result{Seq: m.Seq, Hash: m.Hash}
	switch {
	case b.Last <= m.Seq:
		v.Kind = link.ResultDuplicate
		if l.hashes[b.Last] != b.PostHash {
			v.Kind = link.ResultFork
		}
	case b.First > m.Seq+1:
		v.Kind, v.Want = link.ResultGap, m.Seq+1
	case l.hashes[b.First-1] != b.PreHash:
		v.Kind = link.ResultFork
	case b.First <= m.Seq:
		v.Kind, v.Want = link.ResultGap, m.Seq+1
		if l.forks(b, secret) {
			v.Kind, v.Want = link.ResultFork, 0
		}
	default:
		c := journal.Chain{Secret: secret, Lane: b.Origin.Lane, Seq: m.Seq, Hash: m.Hash}
		for _, rec := range b.Records {
			l.hashes = append(l.hashes, c.Add(rec.Head, rec.Body))
			l.effects = append(l.effects, rec)
		}
		m = l.mark()
		v = link.Result{Kind: link.ResultAccepted, Seq: m.Seq, Hash: m.Hash}
	}
	return v
}

// forks reports whether a batch that overlaps the watermark differs from the accepted records.
func (l *lane) forks(b *batch.Batch, secret journal.Secret) bool {
	c := journal.Chain{Secret: secret, Lane: b.Origin.Lane, Seq: b.First - 1, Hash: b.PreHash}
	for _, rec := range b.Records {
		if hash := c.Add(rec.Head, rec.Body); int(c.Seq) < len(l.hashes) && l.hashes[c.Seq] != hash {
			return true
		}
	}
	return false
}
