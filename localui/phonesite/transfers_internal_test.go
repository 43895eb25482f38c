package phonesite

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"tramxa/replication/link"
)

// noBoxes is a hub without mailboxes.
type noBoxes struct{ Mailboxes }

func (noBoxes) PhoneMessages(context.Context, link.BoxKey, uint64, int) ([]link.MailMessage, error) {
	return nil, link.ErrNoBox
}

// TestStalledUploadsDoNotBlockOthers stalls more uploads than there are slots or memory for.
// The oldest is aborted and the next phone gets a response.
func TestStalledUploadsDoNotBlockOthers(t *testing.T) {
	const room = maxConcurrent + 20
	h, err := New(Options{Mailboxes: noBoxes{}, Site: &Site{}})
	if err != nil {
		t.Fatal(err)
	}
	h.(*handler).transfers.limit = room * (200 + transferOverhead)
	srv := httptest.NewServer(h)
	t.Cleanup(srv.Close)
	var stalled []net.Conn
	for range room + 1 {
		conn, err := net.Dial("tcp", srv.Listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		if _, err := io.WriteString(conn, "POST /hop/join HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 200\r\n\r\n"); err != nil {
			t.Fatal(err)
		}
		const reading = "HTTP/1.1 100 Continue\r\n\r\n"
		got := make([]byte, len(reading))
		if _, err := io.ReadFull(conn, got); err != nil || string(got) != reading {
			t.Fatalf("upload %d gets %q, %v", len(stalled), got, err)
		}
		stalled = append(stalled, conn)
	}
	req, err := http.NewRequest(http.MethodGet, srv.URL+"/hop/letters?after=0", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+strings.Repeat("Q", 22)+"."+strings.Repeat("Q", 43))
	resp, err := srv.Client().Do(req)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	if resp.StatusCode != http.StatusNotFound {
		t.Errorf("status %d, want 404", resp.StatusCode)
	}
	tr := &h.(*handler).transfers
	tr.mu.Lock()
	if n := tr.active.Len(); n != room {
		t.Errorf("%d transfers are active, want %d", n, room)
	}
	tr.mu.Unlock()
	_, _ = io.Copy(io.Discard, stalled[0]) // returns when the server closes the connection
}
