package adminpages

import (
	"net/http"
	"time"

	"github.com/gorilla/websocket"

	"tramxa/appliance/lib/runner"
	"tramxa/localui"
)

// Intervals and timeouts of the websocket that updates the sync status.
const (
	livePing   = 30 * time.Second
	liveWrite  = 10 * time.Second
	liveMaxAge = time.Hour // then the page reconnects with its current session
)

// live serves a websocket that sends the sync status whenever it changes. Messages hold only
// counts and times, no personal data. The connection does not extend the session.
func (s *Pages) live(w http.ResponseWriter, r *http.Request) {
	lang := localui.Language(w, r)
	c, err := r.Cookie(s.CookieName(r))
	if err != nil || !s.Auth.SessionValid(c.Value) || s.Changed == nil {
		http.Error(w, "no login", http.StatusUnauthorized)
		return
	}
	up := websocket.Upgrader{HandshakeTimeout: liveWrite, WriteBufferSize: 512, ReadBufferSize: 512}
	conn, err := up.Upgrade(w, r, nil) // Upgrade checks the Origin against the Host
	if err != nil {
		return // Upgrade has written the error response
	}
	defer conn.Close()
	conn.SetReadLimit(512)
	gone := make(chan struct{})
	runner.Go(func() { // the browser sends nothing; reading detects a closed connection
		defer close(gone)
		for {
			if _, _, err := conn.ReadMessage(); err != nil {
				return
			}
		}
	})
	s.push(conn, localui.Localizer{Locale: s.Locales[lang], Lang: lang}, c.Value, gone, r.Context().Done())
}

func (s *Pages) push(conn *websocket.Conn, w localui.Localizer, token string, gone <-chan struct{}, stop <-chan struct{}) {
	ping := time.NewTicker(livePing)
	defer ping.Stop()
	end := time.NewTimer(liveMaxAge)
	defer end.Stop()
	var last liveState
	for {
		changed := s.Changed()
		if now := liveOf(w, s.Status(), s.Checks()); now != last {
			_ = conn.SetWriteDeadline(time.Now().Add(liveWrite))
			if conn.WriteJSON(now) != nil {
				return
			}
			last = now
		}
		select {
		case <-changed:
			// Coalesce a burst of changes into one message.
			select {
			case <-time.After(200 * time.Millisecond):
			case <-gone:
				return
			}
		case <-ping.C:
			if !s.Auth.SessionValid(token) || conn.WriteControl(websocket.PingMessage, nil, time.Now().Add(liveWrite)) != nil {
				return
			}
		case <-gone:
			return
		case <-stop:
			return
		case <-end.C:
			return
		}
	}
}
