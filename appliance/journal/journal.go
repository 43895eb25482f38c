package journal

import (
	"context"
	"errors"
	"fmt"
	"sync"
)

// A Journal is an open journal. Only one goroutine may call Append, AppendRecords and Close;
// the other methods are safe for concurrent use.
type Journal struct {
	o       Options
	genesis Genesis

	// Used only by the writer.
	number uint32 // of the newest segment file
	active *active
	plain  []byte // encoding buffer
	out    []byte // frame buffer

	mu       sync.RWMutex
	chain    Chain         // durable head
	segments []segment     // in order; the last may be growing
	stopped  error         // not nil: no more appends
	moved    chan struct{} // closed when head moves or the journal stops
}

// Open opens a journal for appending. It verifies that the segments link up (header, seal,
// signature), reads unsealed segments frame by frame, and recovers from a power cut.
//
// If records are lost, Open returns a *Damage and changes nothing. Damage that loses no record
// is logged and reported in Recovery. A wrong key yields ErrWrongKey. The caller must ensure
// that no other process has the directory open.
func Open(ctx context.Context, o Options) (*Journal, Recovery, error) {
	o = o.defaults()
	var r Recovery
	g, err := o.genesis()
	if err != nil {
		return nil, r, err
	}
	if err := o.checkSigner(g); err != nil {
		return nil, r, err
	}
	s, err := newSurvey(o, g, false)
	if err != nil {
		return nil, r, err
	}
	if err := s.run(ctx, func(string) {}); err != nil {
		return nil, r, err
	}
	for _, d := range s.damage {
		o.Log.Error("journal: damage", "segment", d.Segment, "from", d.From, "to", d.To, "offset", d.Offset, "length", d.Length)
		if r.Damage == nil || r.Damage.From == 0 {
			r.Damage = d
		}
	}
	r.Head, r.Hash = s.next-1, s.hash
	if r.Damage != nil && r.Damage.From != 0 {
		return nil, r, r.Damage
	}
	if err := s.repair(&r); err != nil {
		return nil, r, err
	}
	r.Segments = len(s.segments)
	return &Journal{
		o: o, genesis: g, number: s.lastNumber(), segments: s.segments, moved: make(chan struct{}),
		chain: Chain{Secret: o.Secret, Lane: o.Lane, Seq: r.Head, Hash: r.Hash},
	}, r, nil
}

// Head returns the sequence and chain hash of the last durable record, or 0 and the InitialChainHash if
// the journal is empty.
func (j *Journal) Head() (Seq, Hash) {
	j.mu.RLock()
	defer j.mu.RUnlock()
	return j.chain.Seq, j.chain.Hash
}

// Segment returns the number of the newest segment file. Only the goroutine that appends may call it.
func (j *Journal) Segment() uint32 { return j.number }

// Genesis returns the signed genesis of the journal's epoch.
func (j *Journal) Genesis() Genesis { return j.genesis }

// Origin returns the station, epoch, lane and mint of the journal.
func (j *Journal) Origin() Origin {
	o := j.genesis.Origin
	o.Lane = j.o.Lane
	return o
}

// Wait blocks until the journal has a record with a sequence greater than after. It returns
// ctx's error if ctx is done first, or ErrStopped if the journal has stopped or is closed.
func (j *Journal) Wait(ctx context.Context, after Seq) error {
	for {
		j.mu.RLock()
		head, moved, stopped := j.chain.Seq, j.moved, j.stopped
		j.mu.RUnlock()
		if head > after {
			return nil
		}
		if stopped != nil {
			return stopped
		}
		select {
		case <-moved:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Err returns nil while the journal accepts appends. Afterward it returns an error that wraps
// ErrStopped and the cause.
func (j *Journal) Err() error {
	j.mu.RLock()
	defer j.mu.RUnlock()
	return j.stopped
}

// stop permanently disables appending and returns the error that later calls of Append return.
func (j *Journal) stop(cause error) error {
	err := fmt.Errorf("%w: %w", ErrStopped, cause)
	j.o.Log.Error("journal: stopped, writes are disabled until restart", "cause", cause)
	j.end(err)
	return err
}

func (j *Journal) end(err error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.stopped == nil {
		j.stopped = err
		close(j.moved)
	}
}

var errClosed = errors.New("journal is closed")

// Close seals the active segment and frees its unused space. If Close fails, the segment stays
// unsealed, but no acknowledged record is lost. After the journal has stopped or been closed,
// Close only releases the file.
func (j *Journal) Close() error {
	stopped := j.Err()
	j.end(fmt.Errorf("%w: %w", ErrStopped, errClosed))
	a := j.active
	j.active = nil
	switch {
	case a == nil:
		return nil
	case stopped != nil:
		return a.file.Close()
	case a.end == headerLen:
		return j.discard(a)
	}
	return j.seal(a)
}
