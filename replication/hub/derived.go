package hub

import (
	"context"
	"errors"
	"math"
	"path/filepath"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/derived"
)

// Derived returns the directory for results that this node computes from its registers.
func (h *Hub) Derived() derived.Dir {
	return derived.Dir{Path: filepath.Join(h.o.Dir, "derived"), Program: h.o.Program, CheckSpace: h.disk.Check}
}

// VerifyFacts compares the facts of every register with a fresh derivation. It repairs those that differ
// and returns their stations, which Status also reports. A node calls it every night.
func (h *Hub) VerifyFacts(ctx context.Context) ([]journal.Station, error) {
	return h.facts.Verify(ctx, h.fsm)
}

// maintainFacts updates the facts in the background until the node stops.
func (h *Hub) maintainFacts() {
	ctx, cancel := h.timeoutContext(math.MaxInt64)
	defer cancel()
	h.facts.Run(ctx, h.fsm)
}

// verifyFactsNightly calls VerifyFacts and logs the result.
func (h *Hub) verifyFactsNightly(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 4*time.Hour)
	defer cancel()
	differing, err := h.VerifyFacts(ctx)
	if len(differing) > 0 {
		h.o.Log.Error("facts differed from their registers and were rebuilt", "stations", differing)
	}
	if err != nil && !errors.Is(err, context.Canceled) {
		h.o.Log.Error("nightly comparison of the facts failed", "error", err)
	}
}
