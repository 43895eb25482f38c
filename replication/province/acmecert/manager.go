package acmecert

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/acme"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
)

const (
	pollInterval   = time.Second
	attemptTimeout = 4 * time.Minute
)

// A Manager serves the certificate on one node, and renews it while that node leads.
// It is safe for concurrent use.
type Manager struct {
	hub *hub.Hub
	log *slog.Logger

	reloading sync.Mutex
	cache     atomic.Pointer[cache]
}

type cache struct {
	state
	pair *tls.Certificate
}

// New returns a manager that serves the stored certificate, if there is one.
func New(h *hub.Hub, log *slog.Logger) *Manager {
	m := &Manager{hub: h, log: log}
	m.cache.Store(new(cache))
	if err := m.reload(); err != nil {
		log.Error("cannot read the ACME certificate", "error", err)
	}
	return m
}

func (m *Manager) reload() error {
	m.reloading.Lock()
	defer m.reloading.Unlock()
	var c cache
	err := m.hub.View(func(v *fsm.View) (err error) {
		c.state, err = readState(v)
		return err
	})
	if err != nil {
		return err
	}
	if c.leaf != nil {
		key, err := x509.ParseECPrivateKey(c.certificate.Value.Key)
		if err != nil {
			return err
		}
		c.pair = &tls.Certificate{Certificate: c.certificate.Value.Chain, PrivateKey: key, Leaf: c.leaf}
	}
	m.cache.Store(&c)
	return nil
}

// Certificate returns the stored certificate or nil, and whether ACME is on.
func (m *Manager) Certificate() (pair *tls.Certificate, on bool) {
	c := m.cache.Load()
	return c.pair, c.request.Found()
}

// Run follows the replicated state and renews the certificate until ctx is done.
func (m *Manager) Run(ctx context.Context) {
	var notBefore time.Time // holds off the next attempt if the outcome could not be stored
	for ctxtime.Sleep(ctx, pollInterval) {
		if m.reload() != nil || !m.due() || time.Now().Before(notBefore) {
			continue
		}
		if !m.hub.IsLeader() || m.hub.SyncWithLeader(ctx) != nil || m.reload() != nil || !m.due() {
			continue
		}
		s := m.cache.Load().state
		if err := m.attempt(ctx, s); err != nil && ctx.Err() == nil {
			m.log.Error("cannot store the outcome of an ACME order", "error", err)
			notBefore = time.Now().Add(s.retryDelay())
		}
	}
}

func (m *Manager) due() bool {
	s, now := m.cache.Load(), time.Now()
	return s.request.Found() && !s.nextAttempt(now).After(now)
}

// attempt orders a certificate and stores it, or the reason why that failed.
func (m *Manager) attempt(ctx context.Context, s state) error {
	limited, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	cert, err := m.obtain(limited, s.request.Value)
	if err == nil {
		m.log.Info("obtained a certificate", "names", cert.Names)
		return docstore.Write(ctx, m.hub, certificates.Set(certificateKey, cert), failures.Set(failureKey, failure{}), challenges.Set(challengesKey, nil))
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	f := failure{Settings: s.request.Version, Count: s.failure.Count + 1, Time: time.Now(), Delay: s.retryDelay()}
	f.Error = fmt.Sprintf("%.1000s", strings.ReplaceAll(err.Error(), "\n", "; "))
	if problem, ok := errors.AsType[*acme.Error](err); ok {
		wait, _ := acme.RateLimit(problem)
		f.Delay = max(f.Delay, min(wait, 24*time.Hour))
	}
	m.log.Error("cannot obtain a certificate", "names", s.request.Value.Names, "retry_in", f.Delay, "error", err)
	return docstore.Write(ctx, m.hub, failures.Set(failureKey, f), challenges.Set(challengesKey, nil))
}

// The values of Status.State.
const (
	Off      = "off"
	Ordering = "ordering" // the first attempt for the current settings has not ended
	Valid    = "valid"
	Failing  = "failing" // the last attempt failed; an earlier certificate may still be valid
)

// Status describes the certificate and its renewal. It holds no secrets.
type Status struct {
	State       string    `json:"state"`
	Directory   string    `json:"directory,omitempty"`
	Names       []string  `json:"names,omitempty"`
	Serial      string    `json:"serial,omitempty"`
	Until       time.Time `json:"until,omitzero"`
	NextAttempt time.Time `json:"next_attempt,omitzero"`
	Failures    int       `json:"failures,omitempty"`
	Error       string    `json:"error,omitempty"`
}

// Status returns the cached status, which is refreshed every second.
func (m *Manager) Status() Status {
	c := m.cache.Load()
	s := Status{State: Off, Directory: c.request.Value.Directory, Names: c.request.Value.Names, Failures: c.failure.Count, Error: c.failure.Error}
	if c.leaf != nil {
		s.Serial, s.Until = c.leaf.SerialNumber.Text(16), c.leaf.NotAfter
	}
	switch {
	case !c.request.Found():
		return s
	case s.Failures > 0:
		s.State = Failing
	case c.current():
		s.State = Valid
	default:
		s.State = Ordering
	}
	s.NextAttempt = c.nextAttempt(time.Now())
	return s
}

// Wait blocks until the current attempt to get a certificate ends or times out, and returns the status.
func (m *Manager) Wait(ctx context.Context) Status {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout+time.Minute)
	defer cancel()
	for {
		if s := m.Status(); s.State != Ordering || ctx.Err() != nil {
			return s
		}
		time.Sleep(100 * time.Millisecond)
	}
}
