package hub_test

import (
	"context"
	"crypto/sha256"
	"errors"
	"testing"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/replication/hub"
	"tramxa/replication/link"
	"tramxa/replication/replicationtest"
)

// invite signs the invitation of a station for phone n.
func invite(t *testing.T, s *replicationtest.Station, n byte, until time.Time) []byte {
	t.Helper()
	keys, err := phonemsg.NewStation(s.Key)
	if err != nil {
		t.Fatal(err)
	}
	return keys.SignToken(phonemsg.Token{Station: uint32(s.Origin.Station), Epoch: uint32(s.Origin.Epoch), Box: phonemsg.MailboxID{1, n}, Until: phonemsg.UnixDay(until)}).Marshal()
}

func phoneKey(n byte) (k link.BoxKey, access [32]byte) {
	k = link.BoxKey{Box: link.BoxID{1, n}, Secret: [32]byte{9, n}}
	return k, sha256.Sum256(k.Secret[:])
}

// onNode calls fn with a node's hub until it succeeds or fails permanently.
func onNode(t *testing.T, n *replicationtest.Node, fn func(ctx context.Context, h *hub.Hub) error) error {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), replicationtest.Timeout)
	defer cancel()
	for {
		err := fn(ctx, n.Hub())
		if !errors.Is(err, link.ErrUnavailable) && !errors.Is(err, link.ErrNoMail) || ctx.Err() != nil {
			return err
		}
		time.Sleep(20 * time.Millisecond)
	}
}

func joinAt(t *testing.T, n *replicationtest.Node, token []byte, access [32]byte) (fresh bool, err error) {
	t.Helper()
	err = onNode(t, n, func(ctx context.Context, h *hub.Hub) (err error) {
		fresh, err = h.Mail.JoinPhone(ctx, token, access)
		return err
	})
	return fresh, err
}

func sendAt(t *testing.T, n *replicationtest.Node, k link.BoxKey, number uint64, sealed string) (fresh bool, err error) {
	t.Helper()
	err = onNode(t, n, func(ctx context.Context, h *hub.Hub) (err error) {
		fresh, err = h.Mail.SendFromPhone(ctx, k, number, []byte(sealed))
		return err
	})
	return fresh, err
}

// TestStationIsNotifiedOfMail covers the welcome and an open link.
func TestStationIsNotifiedOfMail(t *testing.T) {
	t.Parallel()
	w := linked(t, 1, nil)
	s := w.Stations[0]
	key, access := phoneKey(1)
	if _, err := joinAt(t, w.Nodes[0], invite(t, s, 1, time.Now().Add(time.Hour)), access); err != nil {
		t.Fatal(err)
	}
	if _, err := sendAt(t, w.Nodes[0], key, 1, "before"); err != nil {
		t.Fatal(err)
	}
	heard := make(chan uint64, 10)
	dialer := w.MailClient(s).Dialer
	dialer.OnMail = func(newest uint64) { heard <- newest }
	conn, _ := linkToLeader(w, dialer, s)
	defer conn.Close()
	next := func() uint64 {
		t.Helper()
		select {
		case n := <-heard:
			return n
		case <-time.After(replicationtest.Timeout):
			t.Fatal("nothing heard")
			return 0
		}
	}
	first := next()
	if first == 0 {
		t.Error("the welcome names no letter")
	}
	if _, err := sendAt(t, w.Follower(), key, 2, "while it is open"); err != nil {
		t.Fatal(err)
	}
	if second := next(); second <= first {
		t.Errorf("letter %d after %d", second, first)
	}

	w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
		welcome, err := h.Hello(ctx, helloOf(s, 1)) // a station from before there was mail
		if _, ok := welcome.NewestMessage(); ok {
			t.Error("it is told of mail")
		}
		return err
	})
}

// linkToLeader opens a station's link and returns it with its node.
func linkToLeader(w *replicationtest.Cluster, d *link.Dialer, s *replicationtest.Station) (conn *link.Conn, at *replicationtest.Node) {
	w.OnLeader(replicationtest.Timeout, func(ctx context.Context, _ *hub.Hub) (err error) {
		if at = w.Leader(); at == nil {
			return hub.ErrNotLeader
		}
		conn, err = d.Dial(ctx, at.LinkAddress(), helloOf(s, 1))
		return err
	})
	return conn, at
}
