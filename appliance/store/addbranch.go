package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"tramxa/appliance/journal"
)

const branchingExt = ".branching"

// AddBranch stores, as a Branch, records that another copy of this station wrote. They must be
// consecutive and follow a record of the register's lane. Adding the same records again does
// nothing. Calls must not overlap.
func (s *Store) AddBranch(ctx context.Context, records []journal.Record) error {
	first := records[0].Seq
	last, err := records[len(records)-1].Envelope()
	if err != nil {
		return err
	}
	h := repairer{o: s.o, keys: s.keys, lane: journal.LaneRegister, dir: laneDir(s.dir, s.keys.Epoch, journal.LaneRegister), genesis: s.Genesis()}
	name := fmt.Sprintf("%s%s%d-%s-%d", h.dir, branchExt, first, time.Unix(last.At, 0).UTC().Format("20060102T150405"), len(records))
	if _, err := s.fs.ReadDir(name); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	temp := h.dir + branchingExt
	if err := removeFolder(s.fs, temp); err != nil {
		return err
	}
	if err := journal.Create(h.options(temp)); err != nil {
		return err
	}
	j, _, err := journal.Open(ctx, h.options(temp))
	if err != nil {
		return err
	}
	w := rewriter{h: &h, to: j}
	if first > 1 {
		err = s.lanes[journal.LaneRegister].Read(ctx, 1, func(r journal.Record) error {
			if r.Seq >= first {
				return errStopRead
			}
			return w.add(journal.Record{Seq: r.Seq, Head: bytes.Clone(r.Head), Body: bytes.Clone(r.Body)})
		})
	}
	if errors.Is(err, errStopRead) {
		err = nil
	}
	for i := 0; err == nil && i < len(records); i++ {
		err = w.add(records[i])
	}
	if err == nil {
		err = w.flush()
	}
	if err = errors.Join(err, j.Close()); err != nil {
		return errors.Join(err, removeFolder(s.fs, temp))
	}
	if err := s.fs.Rename(temp, name); err != nil {
		return err
	}
	return syncParent(s.fs, name)
}
