//go:build e2e

package link_test

import (
	"context"
	"testing"
	"time"

	"tramxa/replication/link"
)

func TestDownloadIsThrottledWhileSending(t *testing.T) {
	h := newHub(t, nil)
	offer := h.releases.Publish(9, "linux/amd64", make([]byte, 200<<10))
	path := link.PartPath + offer.Parts[0].SHA256.String()
	d := &link.Dialer{TLS: h.tls(t, 7, stationKey)}
	conn, err := d.Dial(context.Background(), h.addr, hello(7))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	begun := time.Now() // before the message whose time counts at the hub
	if _, err := conn.Send(context.Background(), chain(t, h, 1)[0]); err != nil {
		t.Fatal(err)
	}
	if _, b := h.get(t, "GET", path, "", nil); len(b) != 200<<10 {
		t.Fatalf("%d bytes", len(b))
	}
	// A link counts as sending for two seconds, which
	// TestSendingEndsSoonAfterTheLastMessage holds it to. Slowly all through, the fifty
	// pieces would take fifty.
	if took := time.Since(begun); took < 1900*time.Millisecond || took > 45*time.Second {
		t.Errorf("%v beside records", took)
	}
}
