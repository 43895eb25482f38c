package main

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"syscall"

	"tramxa/service"
	"tramxa/service/node/process/cliout"
)

// errBrokenPipe is the cause of a cancellation by cancelOnBrokenPipe.
var errBrokenPipe = errors.New("output pipe has no reader")

// cancelOnBrokenPipe returns the standard streams and a context that is canceled when a write to
// them fails with EPIPE. The command can then close its files, which SIGPIPE would prevent.
// The context of a supervised server is never canceled, because the server must outlive its log.
func cancelOnBrokenPipe() (context.Context, cliout.Stdio) {
	if os.Getenv(service.EnvSupervised) == "1" {
		return context.Background(), cliout.Stdio{In: os.Stdin, Out: os.Stdout, Err: os.Stderr}
	}
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // child processes would inherit signal.Ignore
	ctx, cancel := context.WithCancelCause(context.Background())
	return ctx, cliout.Stdio{In: os.Stdin, Out: pipeWriter{os.Stdout, cancel}, Err: pipeWriter{os.Stderr, cancel}}
}

// isBrokenPipe reports whether a broken pipe canceled ctx.
func isBrokenPipe(ctx context.Context) bool { return errors.Is(context.Cause(ctx), errBrokenPipe) }

// A pipeWriter calls cancel when a write fails with EPIPE.
type pipeWriter struct {
	w      io.Writer
	cancel context.CancelCauseFunc
}

// Unwrap lets cliout.IsTerminal examine the stream.
func (p pipeWriter) Unwrap() io.Writer { return p.w }

func (p pipeWriter) Write(b []byte) (int, error) {
	n, err := p.w.Write(b)
	if errors.Is(err, syscall.EPIPE) {
		p.cancel(errBrokenPipe)
	}
	return n, err
}
