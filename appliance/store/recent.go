package store

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"sync"

	"tramxa/appliance/journal"
)

// maxRecent is the memory, in bytes per lane, for the newest records. It holds weeks of typing.
const maxRecent = 512 << 10

// recentRecords keeps the newest records in memory. No backup has them yet, so a repair would otherwise
// lose those that were saved to a damaged segment. As a Source it verifies nothing.
type recentRecords struct {
	mu    sync.Mutex
	lanes heldRecords
	size  [2]int
}

func (r *recentRecords) add(lane journal.Lane, first journal.Seq, drafts []journal.Draft) {
	const overhead = 100 // the head and the slice headers
	r.mu.Lock()
	defer r.mu.Unlock()
	list := r.lanes[lane]
	for i, d := range drafts {
		list = append(list, journal.Record{Seq: first + journal.Seq(i), Head: d.Envelope.Append(nil), Body: bytes.Clone(d.Body)})
		r.size[lane] += len(d.Body) + overhead
	}
	for r.size[lane] > maxRecent {
		r.size[lane] -= len(list[0].Body) + overhead
		list[0], list = journal.Record{}, list[1:]
	}
	r.lanes[lane] = list
}

func (r *recentRecords) Records(ctx context.Context, s journal.Range, fn func(journal.Record) error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.lanes.Records(ctx, s, fn)
}

// heldRecords is a Source of sorted records for each lane. It ignores Range.Pre, so the caller must check the chain.
type heldRecords [2][]journal.Record

func (h heldRecords) Records(_ context.Context, s journal.Range, fn func(journal.Record) error) error {
	list := h[s.Lane]
	start, _ := slices.BinarySearchFunc(list, s.From, func(r journal.Record, seq journal.Seq) int { return cmp.Compare(r.Seq, seq) })
	for i, r := range list[start:] {
		if r.Seq != s.From+journal.Seq(i) || s.To > 0 && r.Seq > s.To {
			break
		}
		if err := fn(r); err != nil {
			return err
		}
	}
	return nil
}
