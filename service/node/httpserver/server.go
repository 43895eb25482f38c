package httpserver

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"time"

	"tramxa/appliance/lib/hint"
	"tramxa/service/node/config"
)

// Server serves handlers on listeners until close.
type Server struct {
	ctx     context.Context
	stop    context.CancelFunc
	servers []*http.Server
}

// NewServer serves nothing yet.
func NewServer() *Server {
	ctx, stop := context.WithCancel(context.Background())
	return &Server{ctx: ctx, stop: stop}
}

// Serve listens on addr; config nil means in the clear. It returns the address
// it listens on.
func (p *Server) Serve(addr string, secure *tls.Config, h http.Handler) (string, error) {
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return "", hint.Wrap(fmt.Errorf("listen for pages: %w", err), "another program has this address: stop it, or change the address in "+config.Name)
	}
	at := l.Addr().String()
	c := newCrowd(l, mostGuests)
	if l = c; secure != nil {
		l = tls.NewListener(l, secure)
	}
	srv := &http.Server{Handler: h, ReadHeaderTimeout: 10 * time.Second, ReadTimeout: 30 * time.Second, IdleTimeout: 2 * time.Minute,
		MaxHeaderBytes: 16 << 10, BaseContext: func(net.Listener) context.Context { return p.ctx }}
	c.serve(srv)
	p.servers = append(p.servers, srv)
	go func() { _ = srv.Serve(l) }()
	return at, nil
}

// Close ends the pages: open websockets by their context, requests by waiting a
// little.
func (p *Server) Close() {
	p.stop()
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	for _, s := range p.servers {
		if s.Shutdown(ctx) != nil {
			_ = s.Close()
		}
	}
}

// SetupCode is what lets the first account be made from another machine. It is
// shown where the program was started, and only while there is no account.
func SetupCode() (string, error) {
	const letters = "ABCDEFGHJKMNPQRSTVWXYZ23456789"
	b := make([]byte, 10)
	if _, err := rand.Read(b); err != nil {
		return "", err
	}
	for i := range b {
		b[i] = letters[int(b[i])%len(letters)]
	}
	return string(b[:5]) + "-" + string(b[5:]), nil
}
