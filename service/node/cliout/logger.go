package cliout

import (
	"io"
	"log/slog"
)

// Logger hands each part its own slog.Logger.
type Logger struct{ *slog.Logger }

// NewLogger writes lines to w from level on; nil w discards them.
func NewLogger(w io.Writer, level slog.Level) Logger {
	if w == nil {
		return Logger{slog.New(slog.DiscardHandler)}
	}
	return Logger{slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: level}))}
}

// For is the log of a part: the node, the directory or whatever name says.
func (l Logger) For(part, name string) *slog.Logger { return l.With("part", part, "name", name) }
