package store

import (
	"context"

	"tramxa/appliance/journal"
)

// State is a fingerprint of the register. Two registers with the same State have identical rows.
type State struct {
	Fold uint32 // data level of the rows; see package register
	Rows int
	Hash journal.Hash
}

// State returns the register's last applied sequence and its fingerprint. It reads every row.
func (s *Store) State(ctx context.Context) (journal.Seq, State, error) {
	if err := ctx.Err(); err != nil {
		return 0, State{}, err
	}
	s.viewMu.RLock()
	defer s.viewMu.RUnlock()
	v := s.view
	if v == nil {
		return 0, State{}, s.whyNoView()
	}
	txn, seq, done := v.read()
	defer done()
	state, err := v.state(ctx, txn, seq, s.origin.Station)
	if err != nil {
		s.suspect(v, err)
	}
	return seq, state, err
}
