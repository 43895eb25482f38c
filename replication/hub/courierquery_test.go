package hub_test

import (
	"bytes"
	"context"
	"sync/atomic"
	"testing"
	"time"

	"tramxa/replication/courier"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/link"
	"tramxa/replication/replicationtest"
	"tramxa/replication/spoke"
)

// fixedExtras exports its fields and keeps the last reply.
type fixedExtras struct {
	query    courier.Query
	requests []courier.Request
	reply    *courier.Reply
}

func (e *fixedExtras) Export(context.Context) (courier.Query, []courier.Request, error) {
	return e.query, e.requests, nil
}

func (e *fixedExtras) Import(_ context.Context, _ link.Welcome, a *courier.Reply, _ bool) error {
	e.reply = a
	return nil
}

// TestCourierCarriesOffersAndReports checks that offers follow the rings, and that an old file does
// not take back a newer report.
func TestCourierCarriesOffersAndReports(t *testing.T) {
	t.Parallel()
	var minutes atomic.Int64
	start := time.Now()
	w := linked(t, 1, func(o *hub.Options) {
		o.Now = func() time.Time { return start.Add(time.Duration(minutes.Load()) * time.Minute) }
	})
	s, extras := w.Stations[0], &fixedExtras{query: courier.Query{Update: asking()}}
	c, err := spoke.NewCourier(spoke.Options{Outbox: w.Outbox(s), Origin: s.Origin, Secret: s.Secret, Signer: s.Key, Install: [16]byte{1}, Extras: extras})
	if err != nil {
		t.Fatal(err)
	}
	deliver := func(file []byte) *courier.Reply {
		t.Helper()
		minutes.Add(1)
		_, answer, refused := carry(w, file)
		if _, err := c.Read(t.Context(), answer); err != nil || refused != nil {
			t.Fatal(err, refused)
		}
		return extras.reply
	}
	export := func(stages ...string) []byte {
		t.Helper()
		extras.requests = nil
		for i, stage := range stages {
			extras.requests = append(extras.requests, spoke.ReportRequest(uint64(i+1), link.UpdateReport{Sequence: 5, Stage: stage}))
		}
		var b bytes.Buffer
		if _, err := c.Write(t.Context(), &b); err != nil {
			t.Fatal(err)
		}
		return b.Bytes()
	}
	wantLatest := func(want string) {
		t.Helper()
		w.OnLeader(replicationtest.Timeout, func(_ context.Context, h *hub.Hub) error {
			return h.View(func(v *fsm.View) error {
				u, _, err := v.LatestUpdateReport(s.Origin.Station)
				if stage, _ := fsm.ParseStage(want); u.Stage != stage {
					t.Errorf("the latest report is %v, want %s", u.Stage, want)
				}
				return err
			})
		})
	}

	b, part := release(5, 1000)
	publish(t, w, b)
	setRing(t, w, 5, fsm.RingAll)
	if a := deliver(export()); a.Offered != 5 || a.Offer == nil || a.Offer.Parts[0].SHA256 != part {
		t.Fatalf("the first reply: %+v", a)
	}
	extras.query.Offered = 5
	if a := deliver(export()); a.Offered != 5 || a.Offer != nil {
		t.Errorf("a renewed offer: %+v", a)
	}

	old, newer := export("staged"), export("staged", "trying", "confirmed", "unheard of")
	for range 2 {
		if a := deliver(newer); len(a.Results) != 4 || a.Results[2].Outcome != courier.Done || a.Results[3].Outcome != courier.Rejected {
			t.Errorf("results: %+v", a.Results)
		}
		if a := deliver(old); len(a.Results) != 0 {
			t.Errorf("results of the old file: %+v", a.Results)
		}
		wantLatest("confirmed")
	}
	deliver(export("rolled_back"))
	wantLatest("rolled_back")

	extras.query.Offered = 0
	setRing(t, w, 5, fsm.RingStop)
	if a := deliver(export()); a.Offered != 0 || a.Offer != nil {
		t.Errorf("a stopped release: %+v", a)
	}
}
