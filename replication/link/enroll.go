package link

import (
	"context"
	"crypto/tls"
	"net/http"
	"slices"
	"sync"

	"tramxa/appliance/lib/runner"
	"tramxa/replication/tunnel"
)

// EnrollProtocol is the ALPN protocol name for enrollment. A client that uses it needs no
// station key and can reach only HubOptions.Enroll.
const EnrollProtocol = "tramxa-gate/1"

// CapClosed in the welcome of a fenced station means that an operator has closed the station
// permanently. Without it, another installation is bound to the station.
const CapClosed = "closed"

// CapReplaced is in the welcome of a fenced installation that another has replaced.
const CapReplaced = "replaced"

// CapRevoked is in the welcome of a fenced installation whose access key is revoked.
const CapRevoked = "revoked"

// addEnrollment adds the enrollment endpoint to srv and returns the TLS configuration for its
// listener. shut cancels the enrollments in progress and waits for them.
func (h *Hub) addEnrollment(ctx context.Context, srv *http.Server) (settings *tls.Config, shut func()) {
	if h.o.Enroll == nil {
		return h.o.TLS, func() {}
	}
	gate := &tls.Config{MinVersion: tls.VersionTLS13, Certificates: h.o.TLS.Certificates, NextProtos: []string{EnrollProtocol}, SessionTicketsDisabled: true}
	settings = h.o.TLS.Clone()
	settings.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		if slices.Contains(hello.SupportedProtos, EnrollProtocol) {
			return gate, nil
		}
		return nil, nil
	}
	ctx, cancel := context.WithCancel(ctx)
	var visits sync.RWMutex
	srv.TLSNextProto[EnrollProtocol] = func(_ *http.Server, c *tls.Conn, _ http.Handler) {
		visits.RLock()
		defer visits.RUnlock()
		if ctx.Err() != nil {
			return
		}
		if err := runner.Do(func() error { return h.o.Enroll(ctx, c) }); err != nil {
			h.o.Log.Info("enrollment request failed", "error", err)
		}
	}
	return settings, func() {
		cancel()
		visits.Lock()
		defer visits.Unlock()
	}
}

// DialEnroll connects to a node's enrollment endpoint; via may be nil. It does not
// authenticate the server. Package enrolment does so before it sends a secret.
func DialEnroll(ctx context.Context, via *tunnel.Dialer, addr string) (*tls.Conn, error) {
	d := Dialer{Tunnel: via, TLS: &tls.Config{MinVersion: tls.VersionTLS13, NextProtos: []string{EnrollProtocol},
		InsecureSkipVerify: true, VerifyConnection: tunnel.RejectMiddlebox}}
	c, err := d.DialTLS(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	return c.(stationConn).Conn, nil
}
