package runner

import (
	"fmt"
	"log/slog"
	"path"
	"runtime"
	"strings"
	"time"
)

// Limits of a Panic's stack.
const (
	maxFrames = 24
	maxFrame  = 200 // characters
)

// A Panic describes a recovered panic. It has neither the panic's value nor the functions'
// arguments, which may quote a person.
type Panic struct {
	At      time.Time `json:"at"`      // of the latest occurrence
	Count   int       `json:"count"`   // occurrences with this stack and version
	Version string    `json:"version"` // of the program that the line numbers refer to
	Kind    string    `json:"kind"`    // the runtime's message, or the type of the value
	Stack   []string  `json:"stack"`   // "function file:line", innermost first
}

func (p *Panic) Error() string {
	return fmt.Sprintf("internal error: panic (%s) in %s", p.Kind, strings.Join(p.Stack[:min(1, len(p.Stack))], ""))
}

// RecordRequest records the panic of a request's handler, and returns it as a *Panic. The deferred
// function that recovered value must call it, while the stack is intact.
func RecordRequest(value any) error { return record(value, false) }

func record(value any, inJob bool) *Panic {
	if p, ok := value.(*Panic); ok { // from Group.Wait, and already recorded
		return p
	}
	p := &Panic{At: time.Now().UTC(), Count: 1, Kind: kindOf(value), Stack: panicStack()}
	logs := openLogs()
	if len(logs) == 0 {
		p.print(slog.Default())
	}
	for _, l := range logs {
		l.add(*p, inJob)
	}
	return p
}

func (p *Panic) print(log *slog.Logger) {
	log.Error("internal error", "panic", p.Kind, "stack", strings.Join(p.Stack, ", "))
}

func kindOf(value any) string {
	kind := fmt.Sprintf("%T", value)
	if err, ok := value.(runtime.Error); ok {
		kind, _, _ = strings.Cut(err.Error(), " [") // an index may be a personal number
	}
	return fmt.Sprintf("%.*s", maxFrame, kind)
}

// panicStack returns the stack of the panicking goroutine, from the function that panicked outwards.
func panicStack() (stack []string) {
	pcs := make([]uintptr, 4*maxFrames)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(0, pcs)])
	for more := true; more; {
		var f runtime.Frame
		if f, more = frames.Next(); f.Function == "runtime.gopanic" {
			stack = nil // the frames so far are deferred calls
		} else if !strings.HasPrefix(f.Function, "runtime.") && !strings.HasPrefix(f.Function, "internal/runtime/") {
			stack = append(stack, fmt.Sprintf("%.*s %s:%d", maxFrame, f.Function, path.Base(f.File), f.Line))
		}
	}
	return stack[:min(len(stack), maxFrames)]
}
