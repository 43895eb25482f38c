package hubnode

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"testing"
	"time"

	"tramxa/replication/courier"
	"tramxa/replication/district"
	"tramxa/replication/hub"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/replication/province/stations"
	"tramxa/replication/replicationtest"
	"tramxa/replication/spoke"
)

// TestOnePortToFollower has a hub whose only reachable port is a follower's.
func TestOnePortToFollower(t *testing.T) {
	t.Parallel()
	nodes := openNodes(t, 2, nil)
	n, ctx := nodes[1], t.Context()
	port := n.links.Addr().String()
	pages := &Pages{phones: "https://danso.example"}
	pages.options.Staff.Office = must(n.accounts()) // a background job uses it
	n.pages.Store(pages)
	if got, _ := n.Addresses(); len(got) != 3 || got[0] != "danso.example:443" {
		t.Errorf("got the addresses %v, want the phones' site and both nodes", got)
	}
	must(0, stations.SetAddresses(ctx, n.Hub, n.console(), port))
	options := func(s *replicationtest.Station) spoke.Options {
		must(0, s.AppendSynthetic(3))
		return spoke.Options{Outbox: new(replicationtest.Cluster).Outbox(s), Origin: s.Origin, Secret: s.Secret, Signer: s.Key, Install: [16]byte{1}}
	}

	// A courier file, first of an unknown station.
	far := replicationtest.NewStation(12, 1)
	var file, answer bytes.Buffer
	must(must(spoke.NewCourier(options(far))).Write(ctx, &file))
	if _, err := n.ImportCourier(ctx, file.Bytes(), &answer); !errors.Is(err, hub.ErrUnknownStation) || !courier.IsNotice(answer.Bytes()) {
		t.Errorf("got %v and %d bytes, want %v and a notice", err, answer.Len(), hub.ErrUnknownStation)
	}
	if n.CatchUp(ctx); !n.IsNumberClaimed(12) {
		t.Errorf("got the unknown stations %v on the follower, want station 12", must(n.UnknownStations()))
	}
	must(0, n.RegisterStation(ctx, far.Registration(), ""))
	if _, err := n.ImportCourier(ctx, file.Bytes()[:file.Len()-30], io.Discard); !errors.Is(err, courier.ErrTruncated) || !errors.Is(err, hub.ErrRefused) {
		t.Errorf("got %v, want a refusal for %v", err, courier.ErrTruncated)
	}
	if got := must(n.ImportCourier(ctx, file.Bytes(), io.Discard)); got.Records != 3 {
		t.Errorf("got %+v, want 3 records", got)
	}

	// A link.
	s := replicationtest.NewStation(7, 1)
	must(0, n.RegisterStation(ctx, s.Registration(), ""))
	o := options(s)
	o.Addresses, o.Dialer = []string{port}, &link.Dialer{TLS: must(identity.ClientTLS(identity.ClientOptions{Station: 7, Key: s.Key, Pin: n.StationService().Pin}))}
	sp := must(spoke.New(o))
	sp.SyncNow()
	sending, stop := context.WithTimeout(ctx, 2*time.Minute)
	var running sync.WaitGroup
	running.Go(func() { _ = sp.Run(sending) })
	for sp.Status().Acked < 3 && sending.Err() == nil {
		time.Sleep(10 * time.Millisecond)
	}
	stop()
	running.Wait()
	if got := sp.Status(); got.Acked != 3 || got.Hub != port {
		t.Errorf("got %+v, want 3 records sent to %s", got, port)
	}

	// A district joins at the public address, and keeps it when the hub announces others, here by bundle.
	invitation := must(n.Districts.Invite(ctx, n.console(), "A", "kv.example:7445"))
	dir := t.TempDir()
	must(district.Join(ctx, dir, invitation.Text))
	server := must(district.Open(district.Options{Dir: dir, Reserve: 1}))
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(100 * time.Millisecond) { // on a busy machine, a follower may redirect
		if err := server.Sync(ctx); err == nil {
			break
		} else if time.Now().After(end) {
			t.Fatalf("district's sync: got %v, want no error", err)
		}
	}
	for _, address := range []string{"b.example:443", "c.example:443"} {
		must(0, stations.SetAddresses(ctx, n.Hub, n.console(), address))
		var bundle bytes.Buffer
		must(server.ExportBundle(&bundle))
		must(server.ImportBundle(bytes.NewReader(must(n.Districts.ImportBundle(ctx, n.console(), &bundle)).Bundle)))
	}
	emptied := t.TempDir()
	must(district.Install(emptied, must(server.Credentials())))
	for _, dir := range []string{dir, emptied} {
		got := must(district.Open(district.Options{Dir: dir, Reserve: 1})).HubAddresses()
		if want := []string{"c.example:443", port, "b.example:443"}; !slices.Equal(got, want) {
			t.Errorf("got the hub's addresses %v, want %v", got, want)
		}
	}
}
