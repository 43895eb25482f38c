package cliout

import (
	"io"
	"log/slog"
)

// Logger creates a slog.Logger for each component of the program.
type Logger struct{ *slog.Logger }

// NewLogger returns a Logger that writes records at or above level to w. If w is nil, they are
// discarded.
func NewLogger(w io.Writer, level slog.Level) Logger {
	if w == nil {
		return Logger{slog.New(slog.DiscardHandler)}
	}
	return Logger{slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: level}))}
}

// For returns the logger of a component. name identifies the instance, such as a node ID or directory.
func (l Logger) For(part, name string) *slog.Logger { return l.With("part", part, "name", name) }
