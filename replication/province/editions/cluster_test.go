//go:build e2e

package editions

import (
	"context"
	"errors"
	"testing"
	"time"

	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
	"tramxa/replication/replicationtest"
)

func TestFollowerSignsWhatTheLeaderHasSaved(t *testing.T) {
	w := replicationtest.New(t, replicationtest.Options{})
	for _, n := range w.Nodes {
		w.WaitStatus(n, "documents", func(s hub.Status) bool { return s.Fold >= fsm.DocumentsFold })
	}
	march := months("2026-03")
	file := func(births int) {
		w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
			r := paper.Report{Commune: "23764", From: march.From, To: march.To, Totals: map[string]int{"births": births}}
			return docstore.Write(ctx, h, r.Edit())
		})
	}
	w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
		return h.AddUnits(ctx, []fsm.UnitRow{{Code: "23764", Kind: "xa", Name: "Ia Grai", Province: "52"}})
	})
	file(30)
	w.WaitConverged(replicationtest.Timeout)
	follower := w.Follower()
	w.Kill(follower)
	file(31)
	w.Start(follower)

	h := follower.Hub()
	o := Office{Store: h, Source: submissions.FromHub(h), Now: func() time.Time { return time.Date(2026, 4, 5, 0, 0, 0, 0, time.UTC) }}
	for deadline := time.Now().Add(replicationtest.Timeout); ; time.Sleep(50 * time.Millisecond) {
		_, err := o.Sign(t.Context(), staff.AtConsole, request("2026-03", ""))
		if err == nil || errors.Is(err, ErrNoReason) { // the outcome of an earlier attempt was unknown
			break
		}
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
	w.WaitConverged(replicationtest.Timeout)
	sum, err := submissions.Aggregate(t.Context(), o.Select(march, 1), submissions.Query{Months: march})
	must(t, err)
	if got := birthsOf(sum.Report); got != "31" {
		t.Errorf("got %s births in the edition, want 31", got)
	}
}
