package hub

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"tramxa/appliance/journal"
	"tramxa/replication/fsm"
	"tramxa/replication/identity"
)

// RegisterStation registers a station under an optional display name. It is idempotent, and
// returns ErrRefused if r conflicts with the state.
func (h *Hub) RegisterStation(ctx context.Context, r identity.Registration, name string) error {
	if err := r.Check(); err != nil {
		return err
	}
	c := fsm.RegisterStation{At: h.now(), Name: name, Secret: r.Secret, Genesis: r.Genesis}
	if err := h.checkGenesis(c); err != nil {
		return err
	}
	return h.submit(ctx, c)
}

// Fence makes the hub reject all further batches from an epoch of a station.
func (h *Hub) Fence(ctx context.Context, station journal.Station, epoch journal.Epoch) error {
	return h.submit(ctx, fsm.FenceStation{At: h.now(), Station: station, Epoch: epoch})
}

// AddUnits adds rows to the table of administrative units, in commands of bounded size. It is
// idempotent.
func (h *Hub) AddUnits(ctx context.Context, rows []fsm.UnitRow) error {
	for len(rows) > 0 {
		n := min(len(rows), fsm.MaxUnitRows)
		if err := h.submit(ctx, fsm.AddUnits{At: h.now(), Rows: rows[:n]}); err != nil {
			return fmt.Errorf("add administrative units (%d remain): %w", len(rows), err)
		}
		rows = rows[n:]
	}
	return nil
}

// Snapshot takes a raft snapshot of this node's state, which lets raft compact its log. It
// returns nil if nothing has changed since the last one.
func (h *Hub) Snapshot(ctx context.Context) error {
	err := h.untilStalled(ctx, func(ctx context.Context) error { return h.await(ctx, h.raft.Snapshot()) })
	if errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return nil
	}
	return err
}

// CompareStates makes every node hash its whole state at the same command, and announces the
// leader's hash. A node whose hash differs reports that in its Status. CompareStates must be
// called on the leader, and returns the command's raft index and the hash.
//
// A diverged leader transfers leadership instead, because its hash would mark the healthy nodes.
func (h *Hub) CompareStates(ctx context.Context) (index uint64, hash journal.Hash, err error) {
	err = h.untilStalled(ctx, func(ctx context.Context) (err error) {
		index, hash, err = h.compareStates(ctx)
		return err
	})
	return index, hash, err
}

func (h *Hub) compareStates(ctx context.Context) (uint64, journal.Hash, error) {
	if err := h.Diverged(); err != nil {
		return 0, journal.Hash{}, errors.Join(err, h.transferToNext(ctx))
	}
	v, index, err := h.propose(ctx, fsm.MarkState{At: h.now()})
	if err != nil || v.Outcome != fsm.Done {
		return 0, journal.Hash{}, errors.Join(err, h.Err())
	}
	hash, err := h.MarkedHash(ctx, index)
	if err != nil {
		return 0, journal.Hash{}, err
	}
	return index, hash, h.proposeAdmin(ctx, fsm.StateHash{Index: index, Hash: hash})
}

// transferToNext transfers leadership to the first voter after this node that takes it. With raft's
// own choice, two nodes could pass it back and forth.
func (h *Hub) transferToNext(ctx context.Context) (err error) {
	servers := h.raft.GetConfiguration().Configuration().Servers
	self := slices.IndexFunc(servers, func(s raft.Server) bool { return string(s.ID) == h.o.Node.ID })
	for _, s := range slices.Concat(servers[self+1:], servers[:max(self, 0)]) {
		if s.Suffrage != raft.Voter {
			continue
		}
		if err = h.await(ctx, h.raft.LeadershipTransferToServer(s.ID, s.Address)); err == nil {
			break
		}
	}
	return err
}

// Diverged returns an error while this node's state is known to differ from the leader's.
func (h *Hub) Diverged() error { return h.fsm.Diverged() }

// MarkedHash waits for this node's state hash for the fsm.MarkState at index.
func (h *Hub) MarkedHash(ctx context.Context, index uint64) (journal.Hash, error) {
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for {
		if hash, ok := h.fsm.MarkedHash(index); ok {
			return hash, nil
		}
		select {
		case <-ctx.Done():
			return journal.Hash{}, ctx.Err()
		case <-h.stop:
			return journal.Hash{}, fmt.Errorf("%w: the node is stopping", ErrUnknownOutcome)
		case <-h.down:
			return journal.Hash{}, h.Err()
		case <-tick.C:
		}
	}
}
