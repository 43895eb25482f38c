//go:build e2e

package agency_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/staff"
	"tramxa/replication/replicationtest"
)

func TestStaleNodeRejectsRevokedToken(t *testing.T) {
	w := replicationtest.New(t, replicationtest.Options{Stations: 1})
	for _, n := range w.Nodes {
		w.WaitStatus(n, "the desk", func(s hub.Status) bool { return s.Fold >= fsm.DocumentsFold })
	}
	at := func(i int) agency.Service { return agency.Service{Hub: w.Nodes[i].Hub(), Now: time.Now} }
	surely := func(want error, do func() error) {
		t.Helper()
		err := do()
		for end := time.Now().Add(replicationtest.Timeout); !errors.Is(err, want); err = do() {
			if err == nil || time.Now().After(end) {
				t.Fatalf("%v, want %v", err, want)
			}
		}
	}
	var token agency.Issued
	surely(nil, func() (err error) {
		token, err = at(0).Issue(t.Context(), "lan", agency.NewTokenID(), agency.Grant{Agency: "Sở", Purpose: "Thử"})
		return err
	})
	w.WaitConverged(replicationtest.Timeout)
	note := func() error {
		return at(2).RecordAccess(t.Context(), token.Token, staff.Entry{What: "token.counts"}, 0)
	}
	surely(nil, note)
	w.Kill(w.Nodes[2])
	surely(nil, func() error { _, err := at(1).Revoke(t.Context(), "lan", token.ID); return err })
	w.Kill(w.Nodes[0])
	w.Kill(w.Nodes[1])
	w.Start(w.Nodes[2])
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	if at(2).RecordAccess(ctx, token.Token, staff.Entry{}, 0) == nil {
		t.Error("a node alone answers")
	}
	w.Heal()
	surely(agency.ErrToken, note)
}
