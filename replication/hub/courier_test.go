package hub_test

import (
	"bytes"
	"context"
	"errors"
	"testing"

	"tramxa/replication/courier"
	"tramxa/replication/hub"
	"tramxa/replication/replicationtest"
	"tramxa/replication/spoke"
)

// carry imports a courier file on the leader.
func carry(w *replicationtest.Cluster, file []byte) (c hub.CourierResult, answer []byte, refused error) {
	w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
		var b bytes.Buffer
		var err error
		c, err = h.ImportCourier(ctx, file, &b)
		answer, refused = b.Bytes(), nil
		if errors.Is(err, hub.ErrRefused) || errors.Is(err, hub.ErrUnknownStation) {
			refused, err = err, nil
		}
		return err
	})
	return c, answer, refused
}

// TestCourierRoundTrip also checks that late, duplicate, truncated and misaddressed files are
// harmless and get clear errors.
func TestCourierRoundTrip(t *testing.T) {
	t.Parallel()
	w := world(t, 2)
	s := w.Stations[0]
	box := w.Outbox(s)
	carrier, err := spoke.NewCourier(spoke.Options{Outbox: box, Origin: s.Origin, Secret: s.Secret, Signer: s.Key, Install: [16]byte{1}, App: "test"})
	if err != nil {
		t.Fatal(err)
	}
	write := func(want uint64) []byte {
		t.Helper()
		var b bytes.Buffer
		if n, err := carrier.Write(t.Context(), &b); err != nil || n != want {
			t.Fatalf("%d records in the file, want %d: %v", n, want, err)
		}
		return b.Bytes()
	}
	if err := s.AppendSynthetic(300); err != nil {
		t.Fatal(err)
	}
	first := write(300)
	c, answer, refused := carry(w, first)
	if refused != nil || c.Records != 300 || c.New == 0 {
		t.Fatalf("%+v, %v", c, refused)
	}
	if err := s.AppendSynthetic(50); err != nil { // while the stick was on its way
		t.Fatal(err)
	}
	if _, err := carrier.Read(t.Context(), answer); err != nil || box.Acked() != 300 {
		t.Fatalf("acknowledged up to %d: %v", box.Acked(), err)
	}
	second := write(50)
	if again, _, refused := carry(w, first); refused != nil || again.New != 0 || again.Records != 300 {
		t.Errorf("the first file once more: %+v, %v", again, refused)
	}
	_, newer, refused := carry(w, second)
	if refused != nil {
		t.Fatal(refused)
	}
	for _, a := range [][]byte{newer, answer, newer} { // the old answer turns up again
		if _, err := carrier.Read(t.Context(), a); err != nil || box.Acked() != 350 {
			t.Errorf("acknowledged up to %d: %v", box.Acked(), err)
		}
	}
	if _, err := carrier.Read(t.Context(), second); !errors.Is(err, spoke.ErrNotResponse) {
		t.Errorf("its own file for an answer: %v", err)
	}
	for what, file := range map[string][]byte{"an answer": newer, "half a file": second[:len(second)/2], "a picture": []byte("\x89PNG…"), "nothing": nil} {
		if _, _, refused := carry(w, file); refused == nil {
			t.Errorf("the hub takes %s", what)
		}
	}
	other := w.Stations[1]
	stranger, err := spoke.NewCourier(spoke.Options{Outbox: w.Outbox(other), Origin: other.Origin, Secret: other.Secret, Signer: other.Key})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := stranger.Read(t.Context(), newer); !errors.Is(err, courier.ErrAltered) {
		t.Errorf("another station reads the answer: %v", err)
	}
}

// TestCourierMintGrantIsForOneCopy checks that a new PC ignores a mint granted to a lost one,
// which may have issued IDs with it.
func TestCourierMintGrantIsForOneCopy(t *testing.T) {
	t.Parallel()
	w := world(t, 1)
	s := w.Stations[0]
	w.OnLeader(replicationtest.Timeout, func(ctx context.Context, h *hub.Hub) error {
		_, err := h.GrantStation(ctx) // from then on the hub grants numbers
		return err
	})
	name, granted := [16]byte{1}, map[[16]byte]uint32{}
	carrier, err := spoke.NewCourier(spoke.Options{Outbox: w.Outbox(s), Origin: s.Origin, Secret: s.Secret, Signer: s.Key, Install: [16]byte{1},
		MintRequest: func() ([16]byte, bool) { return name, true }, OnMint: func(name [16]byte, mint uint32) { granted[name] = mint }})
	if err != nil {
		t.Fatal(err)
	}
	var file bytes.Buffer
	if _, err := carrier.Write(t.Context(), &file); err != nil {
		t.Fatal(err)
	}
	_, answer, refused := carry(w, file.Bytes())
	for _, name = range [][16]byte{{1}, {2}} {
		if _, err := carrier.Read(t.Context(), answer); err != nil {
			t.Fatal(refused, err)
		}
	}
	if len(granted) != 1 || granted[[16]byte{1}] == 0 {
		t.Errorf("granted: %v", granted)
	}
}
