//go:build e2e

package hub_test

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"

	"tramxa/appliance/register"
	"tramxa/replication/hub"
	"tramxa/replication/replicationtest"
)

// slots stand in for a node's update slots.
type slots struct {
	level         atomic.Int32
	trial, broken atomic.Bool
}

func (s *slots) CanFinalize(int) error {
	if s.trial.Load() {
		return errors.New("on trial")
	}
	return nil
}

func (s *slots) Finalize(level int) error {
	if s.broken.Load() {
		return errors.New("no power")
	}
	s.level.Store(int32(level))
	return nil
}

func TestFinalize(t *testing.T) {
	ctx, newest := t.Context(), register.MaxLevel()
	w := replicationtest.New(t, replicationtest.Options{Stations: 1, Seed: 4, Tune: func(o *hub.Options) { o.Level = 1 }})
	all := make([]slots, len(w.Nodes))
	restart := func(i int) {
		w.Kill(w.Nodes[i])
		w.Nodes[i].SetOptions(func(o *hub.Options) { o.Slots, o.Level = &all[i], uint8(max(1, all[i].level.Load())) })
		w.Start(w.Nodes[i])
	}
	restart(0)
	restart(1)
	backups := 0
	backup := func(context.Context) error { backups++; return nil }
	unchanged := func(when string, finalized ...int) {
		t.Helper()
		for i := range all {
			if got := all[i].level.Load() != 0; got != slices.Contains(finalized, i) {
				t.Errorf("%s: node %d gave up rollback: %v", when, i, got)
			}
		}
		if l, err := w.Nodes[0].Hub().Levels(); err != nil || l.InForce != 1 {
			t.Errorf("%s: %+v, %v", when, l, err)
		}
	}

	all[1].trial.Store(true)
	w.Kill(w.Nodes[2])
	var blocked hub.BlockedError
	err := w.Nodes[0].Hub().Finalize(ctx, backup)
	want := hub.BlockedError{{Node: w.Nodes[1].ID, Reason: hub.BlockTrial}, {Node: w.Nodes[2].ID, Reason: hub.BlockDown}}
	if !errors.As(err, &blocked) || !slices.Equal(blocked, want) || !errors.Is(err, hub.ErrRefused) || backups != 0 {
		t.Errorf("got %v after %d backups, want %v", err, backups, want)
	}
	if err := w.Nodes[0].Hub().FinalizeStations(ctx); !errors.Is(err, hub.ErrOldNodes) {
		t.Errorf("ordering the stations first: %v", err)
	}
	unchanged("blocked")

	all[1].trial.Store(false)
	w.Nodes[2].SetOptions(func(o *hub.Options) { o.Slots = &all[2] })
	w.Start(w.Nodes[2])
	full := errors.New("disk full")
	if err := w.Nodes[0].Hub().Finalize(ctx, func(context.Context) error { return full }); !errors.Is(err, full) {
		t.Errorf("got %v, want %v", err, full)
	}
	unchanged("without a backup")

	all[2].broken.Store(true)
	if err := w.Nodes[0].Hub().Finalize(ctx, backup); !errors.Is(err, hub.ErrUnknownOutcome) {
		t.Errorf("with a failing node: %v", err)
	}
	unchanged("interrupted", 1)

	all[2].broken.Store(false)
	restart(1)
	w.Leader()
	h := w.Follower().Hub()
	if err := errors.Join(h.Finalize(ctx, backup), h.Finalize(ctx, backup)); err != nil || backups != 2 {
		t.Fatalf("%d backups, %v", backups, err)
	}
	for i := range all {
		if got := all[i].level.Load(); got != int32(newest) {
			t.Errorf("the slots of node %d are at level %d", i, got)
		}
	}
	welcomes := func(ordered uint8) {
		t.Helper()
		w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
			welcome, err := h.Hello(ctx, helloOf(w.Stations[0], 1))
			if err == nil && (welcome.Level() != newest || welcome.FinalizeLevel() != ordered) {
				t.Errorf("the welcome has %v, want level %d and order %d", welcome.Capabilities, newest, ordered)
			}
			return err
		})
	}
	welcomes(0)
	if err := h.FinalizeStations(ctx); err != nil {
		t.Fatal(err)
	}
	welcomes(newest)
	w.WaitConverged(replicationtest.Timeout)
}
