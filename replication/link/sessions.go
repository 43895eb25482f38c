package link

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"

	"tramxa/appliance/journal"
)

// probeTimeout is how long a station's older link has to answer a ping before a newer link
// replaces it. It is a variable for tests.
var probeTimeout = 5 * time.Second

// maxPerStation limits a station's connections to its current link and the one that replaces it.
const maxPerStation = 2

// A session is one connection of a station. It counts against the connection limit from enter to leave,
// is the station's active session after activate, and has an open link after attach.
type session struct {
	boot   [8]byte
	ended  bool            // replaced by another session; guarded by sessions.mu
	ws     *websocket.Conn // set by attach, under sessions.mu
	opened chan struct{}   // closed by attach
	pong   chan struct{}   // capacity 1
	done   chan struct{}   // closed by leave
	mail   chan uint64     // capacity 1: newest message number to announce; nil unless subscribeMail was called

	level, ordered uint8 // from its welcome; set before attach

	writing sync.Mutex // serializes writes

	// lastMessage is when the station's latest message arrived, or nil. It has a monotonic
	// reading, so that setting the clock back does not throttle downloads for hours.
	lastMessage atomic.Pointer[time.Time]
}

// sessions tracks the active session of each station. A new connection from the same process
// (the same boot nonce) replaces the previous one. A connection from another process is
// admitted only if the first does not answer a ping; otherwise two copies of the station are
// running, and the first wins.
type sessions struct {
	mu   sync.Mutex
	open map[journal.Station]*session
	busy map[journal.Station]int

	closed bool
	links  sync.WaitGroup
}

// enter reserves a connection slot, which leave releases. It returns nil if the station has too
// many connections or the server is closing.
func (s *sessions) enter(st journal.Station, boot [8]byte) *session {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil
	}
	if s.busy == nil {
		s.busy, s.open = map[journal.Station]int{}, map[journal.Station]*session{}
	}
	if s.busy[st] >= maxPerStation {
		return nil
	}
	s.busy[st]++
	s.links.Add(1)
	return &session{boot: boot, opened: make(chan struct{}), pong: make(chan struct{}, 1), done: make(chan struct{})}
}

func (s *sessions) leave(st journal.Station, o *session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.busy[st]--; s.busy[st] <= 0 {
		delete(s.busy, st)
	}
	if s.open[st] == o {
		delete(s.open, st)
	}
	close(o.done)
	s.links.Done()
}

// activate makes o the station's active session. It returns false if another process of the
// station is still connected. It waits briefly for the replaced session to leave, so that a
// station on an unstable network has a free slot for its next connection. That session may
// still be opening: the station can receive its welcome and lose the connection before attach
// is called.
func (s *sessions) activate(st journal.Station, o *session) bool {
	for old := s.tryActivate(st, o, nil); old != nil; old = s.tryActivate(st, o, old) {
		if old.boot != o.boot && old.probe() {
			return false
		}
		s.end(old)
		t := time.NewTimer(probeTimeout)
		select {
		case <-old.done:
		case <-t.C:
		}
		t.Stop()
	}
	return true
}

// tryActivate makes o the station's active session and returns nil. If another session is active, it
// returns that one instead, unless it is the already ended session given as over.
func (s *sessions) tryActivate(st journal.Station, o, over *session) *session {
	s.mu.Lock()
	defer s.mu.Unlock()
	if old := s.open[st]; old != nil && old != over {
		return old
	}
	s.open[st] = o
	return nil
}

// end closes the link of session o now or, if the link is still opening, as soon as it is attached.
func (s *sessions) end(o *session) {
	s.mu.Lock()
	o.ended = true
	ws := o.ws
	s.mu.Unlock()
	if ws != nil {
		reset(ws.NetConn()) // the station has reconnected or is gone
	}
}

// probe pings the station and reports whether it responds in time.
func (o *session) probe() bool {
	opening := time.NewTimer(probeTimeout)
	defer opening.Stop()
	select {
	case <-o.opened:
	case <-o.done:
		return false
	case <-opening.C:
		return false
	}
	select {
	case <-o.pong:
	default:
	}
	if err := o.ws.WriteControl(websocket.PingMessage, nil, time.Now().Add(probeTimeout)); err != nil {
		return false
	}
	t := time.NewTimer(probeTimeout)
	defer t.Stop()
	select {
	case <-o.pong:
		return true
	case <-o.done:
	case <-t.C:
	}
	return false
}

func (o *session) markAlive() {
	select {
	case o.pong <- struct{}{}:
	default:
	}
}

// sending reports whether a station is currently sending records to this node.
func (s *sessions) sending(st journal.Station, now time.Time) bool {
	s.mu.Lock()
	o := s.open[st]
	s.mu.Unlock()
	if o == nil {
		return false
	}
	spoke := o.lastMessage.Load()
	return spoke != nil && now.Sub(*spoke) < sendingFor
}

func (o *session) write(b []byte) error {
	o.writing.Lock()
	defer o.writing.Unlock()
	if err := o.ws.SetWriteDeadline(time.Now().Add(writeTimeout)); err != nil {
		return err
	}
	return o.ws.WriteMessage(websocket.BinaryMessage, b)
}

func (s *sessions) subscribeMail(o *session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	o.mail = make(chan uint64, 1)
}

// notifyMail queues a notification of a new message for the station's link, if it has a
// subscribed one on this node. It does not block.
func (s *sessions) notifyMail(st journal.Station, number uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	o := s.open[st]
	if o == nil || o.mail == nil {
		return
	}
	select {
	case older := <-o.mail:
		number = max(number, older)
	default:
	}
	o.mail <- number // cannot block: this is the only sender, and it holds the lock
}

// attach sets the WebSocket of o. If o has been replaced meanwhile, attach closes ws, which
// ends its read loop.
func (s *sessions) attach(o *session, ws *websocket.Conn) {
	s.mu.Lock()
	o.ws = ws
	ended := o.ended || s.closed
	s.mu.Unlock()
	close(o.opened)
	if ended {
		ws.Close()
	}
}

// CloseOutdated closes the links whose welcome had a lower data level or finalize level. Their
// stations get a current welcome when they reconnect.
func (h *Hub) CloseOutdated(level, ordered uint8) {
	s := &h.sessions
	var outdated []*websocket.Conn
	s.mu.Lock()
	for _, o := range s.open {
		if o.ws != nil && (o.level < level || o.ordered < ordered) {
			outdated = append(outdated, o.ws)
		}
	}
	s.mu.Unlock()
	for _, ws := range outdated {
		ws.Close()
	}
}

func (s *sessions) closeAll() {
	s.mu.Lock()
	s.closed = true
	for _, o := range s.open {
		if o.ws != nil {
			o.ws.Close()
		}
	}
	s.mu.Unlock()
	s.links.Wait()
}
