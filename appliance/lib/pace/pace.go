// Package pace slows background work down while a user needs the computer.
package pace

import (
	"context"
	"io"
	"sync"
	"time"

	"tramxa/appliance/lib/ctxtime"
)

// Paced work keeps a third of the time, so that it ends even if the user never pauses.
const (
	workTime = 50 * time.Millisecond
	restTime = 2 * workTime
)

type key struct{}

type pacer struct {
	active func() bool

	mu      sync.Mutex
	resumed time.Time
}

// With returns a context in which Yield rests while active returns true. If active is nil, Yield never rests.
func With(ctx context.Context, active func() bool) context.Context {
	return context.WithValue(ctx, key{}, &pacer{active: active, resumed: time.Now()})
}

// Yield rests if the work of ctx has had its turn, and returns ctx.Err(). The caller must hold no lock
// that a page or a save needs.
func Yield(ctx context.Context) error {
	if p, ok := ctx.Value(key{}).(*pacer); ok && p.active != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		if time.Since(p.resumed) >= workTime {
			if p.active() {
				ctxtime.Sleep(ctx, restTime)
			}
			p.resumed = time.Now()
		}
	}
	return ctx.Err()
}

// Reader returns a reader that calls Yield before each read of r, and fails once ctx is done.
func Reader(ctx context.Context, r io.Reader) io.Reader { return reader{ctx, r} }

type reader struct {
	ctx context.Context
	r   io.Reader
}

func (r reader) Read(p []byte) (int, error) {
	if err := Yield(r.ctx); err != nil {
		return 0, err
	}
	return r.r.Read(p)
}
