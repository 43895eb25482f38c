package postgres

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5/pgconn"
)

// ErrUnavailable is wrapped by a Pool's errors when it cannot connect or loses the connection.
var ErrUnavailable = errors.New("PostgreSQL is not available")

// poolSize is the maximum number of concurrent transactions of a Pool.
const poolSize = 12

// A Pool reuses connections to one database. It connects on demand, so it survives a restart of the
// server. It is safe for concurrent use.
type Pool struct {
	config *pgconn.Config
	slots  chan struct{}

	mu     sync.Mutex
	idle   []*Conn
	closed bool
}

// NewPool returns a Pool without connecting. config must come from Config.
func NewPool(config *pgconn.Config) *Pool {
	return &Pool{config: config, slots: make(chan struct{}, poolSize)}
}

// Connect opens a connection outside the pool, for long work. The caller must close it.
func (p *Pool) Connect(ctx context.Context) (*Conn, error) {
	c, err := Connect(ctx, p.config)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	return c, nil
}

// Transact calls fn once in a transaction, and commits if fn returns nil. fn must not call Transact.
func (p *Pool) Transact(ctx context.Context, fn func(*Conn) error) error {
	select {
	case p.slots <- struct{}{}:
		defer func() { <-p.slots }()
	case <-ctx.Done():
		return fmt.Errorf("%w: all connections are busy: %w", ErrUnavailable, ctx.Err())
	}
	for {
		c, reused := p.takeIdle()
		if !reused {
			var err error
			if c, err = p.Connect(ctx); err != nil {
				return err
			}
		}
		begun := false
		err := c.Transact(ctx, "BEGIN", func() error {
			begun = true
			return fn(c)
		})
		if !c.IsClosed() {
			p.putIdle(c)
			return err
		}
		if !begun && reused && ctx.Err() == nil {
			continue // the server closed the idle connection
		}
		if !begun || pgconn.Timeout(err) || connectionLost(err) {
			return fmt.Errorf("%w: %w", ErrUnavailable, err)
		}
		return err
	}
}

// connectionLost reports whether err is a network error or the server's notice that it shuts down.
func connectionLost(err error) bool {
	var network net.Error
	return errors.As(err, &network) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, pgconn.ErrConnClosed) || strings.HasPrefix(Code(err), "57P")
}

func (p *Pool) takeIdle() (c *Conn, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.idle) == 0 {
		return nil, false
	}
	last := len(p.idle) - 1
	c, p.idle = p.idle[last], p.idle[:last]
	return c, true
}

func (p *Pool) putIdle(c *Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		c.Close()
		return
	}
	p.idle = append(p.idle, c)
}

// Close closes the idle connections, and the others when their transactions end.
func (p *Pool) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.idle {
		c.Close()
	}
	p.idle, p.closed = nil, true
}
