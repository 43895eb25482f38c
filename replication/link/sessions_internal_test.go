package link

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
)

// No test here needs a probe to time out, so a slow machine must not cause one.
func init() { probeTimeout = 2 * time.Minute }

// bothEnds returns the two ends of an open WebSocket.
func bothEnds(t *testing.T) (hub, station *websocket.Conn) {
	t.Helper()
	ends := make(chan *websocket.Conn, 1)
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ws, err := (&websocket.Upgrader{}).Upgrade(w, r, nil)
		if err != nil {
			t.Error(err)
		}
		ends <- ws
	}))
	t.Cleanup(srv.Close)
	station, _, err := websocket.DefaultDialer.Dial("ws"+strings.TrimPrefix(srv.URL, "http"), nil)
	if err != nil {
		t.Fatal(err)
	}
	hub = <-ends
	t.Cleanup(func() { hub.Close(); station.Close() })
	return hub, station
}

// TestConnectionIsReplacedWhileOpening reconnects before the first link is attached. The first
// link must neither stay open nor replace the second.
func TestConnectionIsReplacedWhileOpening(t *testing.T) {
	var s sessions
	boot := [8]byte{1}
	first := s.enter(7, boot)
	if !s.activate(7, first) {
		t.Fatal("the first is refused")
	}
	second, cleared := s.enter(7, boot), make(chan bool)
	go func() { cleared <- s.activate(7, second) }()
	for ended := false; !ended; time.Sleep(time.Millisecond) {
		s.mu.Lock()
		ended = first.ended
		s.mu.Unlock()
	}
	select {
	case <-cleared:
		t.Fatal("the second did not wait for the first to leave")
	default:
	}

	hub, station := bothEnds(t)
	s.attach(first, hub)
	if err := station.SetReadDeadline(time.Now().Add(probeTimeout)); err != nil {
		t.Fatal(err)
	}
	if _, _, err := station.ReadMessage(); err == nil || strings.Contains(err.Error(), "timeout") {
		t.Fatalf("the first is still open: %v", err)
	}
	s.leave(7, first)
	if !<-cleared {
		t.Fatal("the second is refused")
	}
	hub, _ = bothEnds(t)
	s.attach(second, hub)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.open[7] != second || s.busy[7] != 1 {
		t.Fatalf("open is %p and not %p; %d connections", s.open[7], second, s.busy[7])
	}
}

func TestSecondProcessCannotReplaceOpeningConnection(t *testing.T) {
	var s sessions
	first := s.enter(7, [8]byte{1})
	s.activate(7, first)
	second, cleared := s.enter(7, [8]byte{2}), make(chan bool)
	go func() { cleared <- s.activate(7, second) }()
	hub, station := bothEnds(t)
	hub.SetPongHandler(func(string) error { first.markAlive(); return nil })
	go func() { _, _, _ = hub.ReadMessage() }()
	go func() { _, _, _ = station.ReadMessage() }()
	s.attach(first, hub)
	if <-cleared {
		t.Fatal("two copies of one station are let in")
	}
}

// TestSendingEndsSoonAfterTheLastMessage checks that downloads are throttled for only two
// seconds after a message.
func TestSendingEndsSoonAfterTheLastMessage(t *testing.T) {
	var s sessions
	spoke := time.Now()
	if s.sending(7, spoke) {
		t.Error("a station without a link is sending")
	}
	o := s.enter(7, [8]byte{1})
	s.activate(7, o)
	if s.sending(7, spoke) {
		t.Error("a link that never spoke is sending")
	}
	o.lastMessage.Store(&spoke)
	for after, want := range map[time.Duration]bool{0: true, 1900 * time.Millisecond: true, 2100 * time.Millisecond: false, time.Hour: false} {
		if s.sending(7, spoke.Add(after)) != want {
			t.Errorf("%v after a message: sending is %v", after, !want)
		}
	}
	if s.sending(8, spoke) {
		t.Error("another station is sending")
	}
	s.leave(7, o)
	if s.sending(7, spoke) {
		t.Error("a link that is gone is sending")
	}
}

func TestMessageTimeIsMonotonic(t *testing.T) {
	var s sessions
	o := s.enter(7, [8]byte{1})
	s.activate(7, o)
	hub, station := bothEnds(t)
	s.attach(o, hub)
	if err := station.WriteMessage(websocket.BinaryMessage, []byte("x")); err != nil {
		t.Fatal(err)
	}
	enough := errors.New("enough")
	l := &hubLink{hub: new(Hub), hello: Hello{Metered: true}, session: o}
	if err := l.run(t.Context(), func([]byte) error { return enough }); !errors.Is(err, enough) {
		t.Fatal(err)
	}
	at := o.lastMessage.Load()
	if at == nil || *at == at.Round(0) { // Round(0) takes the monotonic part away
		t.Fatalf("the message came at %v", at)
	}
}
