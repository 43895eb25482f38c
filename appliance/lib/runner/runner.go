// Package runner runs the work that a page or a schedule starts, so that a panic fails that work and
// not the process. It records each panic for the checks and the diagnostic bundle; see [Open].
//
// Work whose result a page shows goes through [Do], which returns a panic as an error. [Go], [Loop] and
// the others can only record it. In a process that keeps no record, such as a test or a single command,
// they let the panic continue, because nothing else would show it.
//
// A job must release its locks in deferred calls. The journal's writer and the hub's state machine
// do not use this package: after a panic their memory may differ from the disk, so the process must end.
package runner

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"tramxa/appliance/lib/ctxtime"
)

// Do calls fn and returns its error. If fn panics, Do records the panic and returns a *Panic.
func Do(fn func() error) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = record(value, true)
		}
	}()
	return fn()
}

// run calls fn and reports whether it panicked.
func run(fn func()) (panicked bool) {
	if len(openLogs()) == 0 {
		fn()
		return false
	}
	return Do(func() error { fn(); return nil }) != nil
}

// Go calls fn in a new goroutine.
func Go(fn func()) { go run(fn) }

// AfterFunc is like [time.AfterFunc], but calls fn as [Go] does.
func AfterFunc(d time.Duration, fn func()) *time.Timer {
	return time.AfterFunc(d, func() { run(fn) })
}

// OnDone is like [context.AfterFunc], but calls fn as [Go] does.
func OnDone(ctx context.Context, fn func()) (stop func() bool) {
	return context.AfterFunc(ctx, func() { run(fn) })
}

// The pause before a loop restarts doubles each time, because the same data may cause the same panic.
const (
	firstPause = 10 * time.Second
	maxPause   = time.Hour
)

// Loop calls fn, which usually runs until ctx is done. After a panic, it pauses and calls fn again.
func Loop(ctx context.Context, fn func(context.Context)) {
	for pause := firstPause; run(func() { fn(ctx) }) && ctxtime.Sleep(ctx, pause); {
		pause = min(2*pause, maxPause)
	}
}

// Start calls [Loop] in a new goroutine. stop cancels fn's context and waits for fn to return.
func Start(ctx context.Context, fn func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var g Group
	g.Loop(ctx, fn)
	return func() {
		cancel()
		g.Wait()
	}
}

// A Group waits for goroutines. The zero value is ready to use.
type Group struct {
	running sync.WaitGroup
	failed  atomic.Pointer[error]
}

// Go runs a part of the caller's work in a new goroutine. If fn panics, so does Wait, so that the
// caller cannot take a partial result for the whole.
func (g *Group) Go(fn func()) {
	g.running.Go(func() {
		if err := Do(func() error { fn(); return nil }); err != nil {
			g.failed.CompareAndSwap(nil, &err)
		}
	})
}

// Background runs an independent job in a new goroutine. A panic ends only fn.
func (g *Group) Background(fn func()) { g.running.Go(func() { run(fn) }) }

// Loop calls [Loop] in a new goroutine.
func (g *Group) Loop(ctx context.Context, fn func(context.Context)) {
	g.running.Go(func() { Loop(ctx, fn) })
}

// Wait waits until all of g's goroutines have ended.
func (g *Group) Wait() {
	g.running.Wait()
	if err := g.failed.Swap(nil); err != nil {
		panic(*err)
	}
}
