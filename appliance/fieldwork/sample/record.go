package sample

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
)

// Names in the journal. They must not change.
const (
	operationName = "sample"
	orderFile     = "sample-order.json"
	walkFile      = "sample-walk.json"
	visitFile     = "sample-visit.json"

	otherDocument population.Code = 3 // in the code list "document"
)

// Outcomes of a visit, from the code list "verified".
const (
	Correct   population.Code = 1
	Corrected population.Code = 2
	Absent                    = population.NobodyHome
	NotFound  population.Code = 4
)

// walk is the JSON that records that a segment was walked. A later walk replaces an earlier one.
type walk struct {
	Segment int             `json:"segment"` // index into Order.Segments
	Missed  []population.ID `json:"missed"`  // households found there that the book lacked
}

// closedVisit is the JSON that records a visit to a closed household, for which the rules accept no
// HouseholdVerified.
type closedVisit struct {
	Household population.ID   `json:"household"`
	Outcome   population.Code `json:"outcome"`
	seq       uint64
}

// A Sample is an order with the state of its fieldwork in a register.
type Sample struct {
	*Order
	op  uint64 // 0 until work begins
	end uint64 // sequence number of the entry that finished it, or 0

	walks  map[int][]population.ID // the missed households of each walked segment
	closed map[population.ID]closedVisit
}

// Started reports whether the station has printed the sample or recorded a visit.
func (s *Sample) Started() bool { return s.op != 0 }

// Finished reports whether the station has finished the sample. Its result can no longer change.
func (s *Sample) Finished() bool { return s.end != 0 }

// List returns the samples that were started in a register and the given orders, newest first. A
// given order replaces the register's copy. List omits orders that were drawn from records that the
// register does not have yet, as during a restore.
func List(book *register.View, orders ...*Order) ([]*Sample, error) {
	var list []*Sample
	for _, o := range orders {
		if o.AsOf <= book.NewestSeq() {
			list = append(list, &Sample{Order: o})
		}
	}
	for _, op := range book.OperationsOf(operationName) {
		found, err := readOperation(book, op.ID)
		if err != nil {
			return nil, err
		}
		if found.Order == nil { // Start was interrupted; it begins another operation
			continue
		}
		if i := slices.IndexFunc(list, func(s *Sample) bool { return s.ID() == found.ID() }); i < 0 {
			list = append(list, found)
		} else if !list[i].Started() {
			found.Order, list[i] = list[i].Order, found
		}
	}
	smallsort.Func(list, func(a, b *Sample) int { return cmp.Or(b.At.Compare(a.At), cmp.Compare(a.ID(), b.ID())) })
	return list, book.Err()
}

// readOperation returns the sample that an operation holds. Its Order is nil if it has none.
func readOperation(book *register.View, op uint64) (*Sample, error) {
	s := &Sample{op: op, walks: make(map[int][]population.ID), closed: make(map[population.ID]closedVisit)}
	err := book.OperationSeqs(op, func(seq uint64) bool {
		switch e := book.OriginalEntry(seq).(type) {
		case population.DocumentKept:
			s.readDocument(seq, e)
		case population.OperationEnded:
			s.end = seq
		}
		return s.end == 0
	})
	return s, err
}

// readDocument applies an entry that keep wrote. It ignores any other.
func (s *Sample) readDocument(seq uint64, e population.DocumentKept) {
	switch e.Name {
	case orderFile:
		if o, err := ParseOrder(e.Data); err == nil {
			s.Order = o
		}
	case walkFile:
		if w := new(walk); json.Unmarshal(e.Data, w) == nil {
			s.walks[w.Segment] = w.Missed
		}
	case visitFile:
		if v := (closedVisit{seq: seq}); json.Unmarshal(e.Data, &v) == nil {
			s.closed[v.Household] = v
		}
	}
}

// Start copies the order into the register, so that it is as durable as the visits. It does nothing
// if s has started. Calls for the same order must not run concurrently.
func (s *Sample) Start(ctx context.Context, r *registrar.Registrar, actor uint32, today population.Date) error {
	if s.Started() {
		return nil
	}
	op, err := r.BeginOperation(ctx, actor, population.OperationBegun{What: operationName, Source: s.ID()})
	if err != nil {
		return err
	}
	s.op = uint64(op)
	return s.keep(ctx, r, actor, today, orderFile, s.Order)
}

// RecordVisit records the outcome of a visit to a household of a started sample. The key lets a
// restored station replay it.
func (s *Sample) RecordVisit(ctx context.Context, r *registrar.Registrar, actor uint32, key registrar.Key, today population.Date, h *population.Household, outcome population.Code) error {
	if h.Closed {
		return s.keep(ctx, r, actor, today, visitFile, closedVisit{Household: h.ID, Outcome: outcome})
	}
	e := population.HouseholdVerified{Household: h.ID, Round: s.op, Date: today, Found: outcome}
	return s.record(ctx, r, actor, registrar.Command{Key: key, Entries: []population.Entry{e}})
}

// RecordWalk records that a segment of a started sample was walked, and which of the households
// added to the book since the draw were found there.
func (s *Sample) RecordWalk(ctx context.Context, r *registrar.Registrar, actor uint32, today population.Date, segment int, missed []population.ID) error {
	return s.keep(ctx, r, actor, today, walkFile, walk{segment, missed})
}

// Finish ends a started sample. Later entries do not change its result.
func (s *Sample) Finish(ctx context.Context, r *registrar.Registrar, actor uint32) error {
	return r.EndOperation(ctx, actor, population.OperationEnded{Operation: s.op})
}

// keep stores the JSON of value in an entry of the sample's operation.
func (s *Sample) keep(ctx context.Context, r *registrar.Registrar, actor uint32, today population.Date, name string, value any) error {
	data, err := json.Marshal(value)
	if err != nil {
		return err
	}
	digest := sha256.Sum256(data)
	e := population.DocumentKept{Period: population.PeriodOf(today), Of: s.op, What: otherDocument, Name: name, Digest: digest[:], Data: data, Date: today}
	return s.record(ctx, r, actor, registrar.Command{Entries: []population.Entry{e}, Op: journal.Seq(s.op)})
}

func (s *Sample) record(ctx context.Context, r *registrar.Registrar, actor uint32, c registrar.Command) error {
	c.ConfirmAll = "phúc tra"
	res, err := r.Record(ctx, actor, c)
	if err == nil && res.Status != registrar.StatusRecorded {
		err = fmt.Errorf("sample %s: %s was rejected: %v", s.ID(), c.Entries[0].Kind(), res.Findings)
	}
	return err
}
