package service

import (
	"io"
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
)

// Reporter sends a supervised program's status to the launcher. A nil Reporter sends nothing
// and is never stopped, so a program in the foreground can use the same code. It is safe for
// concurrent use.
type Reporter struct {
	trial   atomic.Bool
	stopped chan struct{}

	mu  sync.Mutex
	out io.Writer
}

// Supervised returns the process's Reporter, or nil if no launcher started the process. The
// first call takes over standard input and output for the protocol; nothing else may write to
// standard output afterward.
var Supervised = sync.OnceValue(func() *Reporter {
	if os.Getenv(EnvSupervised) != "1" {
		return nil
	}
	trial := os.Getenv(EnvTrial) == "1"
	os.Unsetenv(EnvSupervised) // child processes are not supervised
	os.Unsetenv(EnvTrial)
	signal.Ignore(brokenPipe...) // EOF on standard input signals a dead launcher
	return newReporter(os.Stdin, os.Stdout, trial)
})

func newReporter(in io.Reader, out io.Writer, trial bool) *Reporter {
	r := &Reporter{stopped: make(chan struct{}), out: out}
	r.trial.Store(trial)
	go func() {
		defer close(r.stopped)
		_, _ = io.Copy(io.Discard, in)
	}()
	return r
}

// Trial reports whether this version is on trial and not yet confirmed.
func (r *Reporter) Trial() bool { return r != nil && r.trial.Load() }

// Stopped returns a channel that is closed when the launcher requests a stop or dies. For a nil
// Reporter it returns a nil channel.
func (r *Reporter) Stopped() <-chan struct{} {
	if r == nil {
		return nil
	}
	return r.stopped
}

// Starting reports the progress of a long start. Call it at least every 20 s while the start advances.
func (r *Reporter) Starting(text string) { r.send(wordStarting, text) }

// Ready reports that the program is serving requests.
func (r *Reporter) Ready() { r.send(wordReady, "") }

// Alive reports that all probes have just passed. [Reporter.Health] calls it.
func (r *Reporter) Alive() { r.send(wordAlive, "") }

// Failing reports a failed probe. [Reporter.Health] calls it.
func (r *Reporter) Failing(text string) { r.send(wordFailing, text) }

// Confirmed reports that the program has passed its trial. [Reporter.Health] calls it.
func (r *Reporter) Confirmed() {
	if r != nil {
		r.trial.Store(false)
	}
	r.send(wordConfirmed, "")
}

// Restart reports why the program is about to exit with ExitAgain.
func (r *Reporter) Restart(text string) { r.send(wordRestart, text) }

// Stopping reports that the program is stopping on request.
func (r *Reporter) Stopping() { r.send(wordStopping, "") }

func (r *Reporter) send(w word, text string) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	_, _ = io.WriteString(r.out, message{word: w, text: text}.String()+"\n")
}
