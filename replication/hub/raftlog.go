package hub

import (
	"bytes"
	"context"
	"log/slog"

	"github.com/hashicorp/go-hclog"
)

// raftLog adapts log for raft and its log store. They log only addresses, indexes and errors,
// never the contents of entries.
func raftLog(log *slog.Logger) hclog.Logger {
	return hclog.New(&hclog.LoggerOptions{
		Name: "raft", Level: hclog.Info, DisableTime: true, Output: lineLog{log},
	})
}

type lineLog struct{ log *slog.Logger }

func (l lineLog) Write(p []byte) (int, error) {
	level := slog.LevelDebug
	switch {
	case bytes.HasPrefix(p, []byte("[ERROR]")):
		level = slog.LevelWarn // network and election errors are routine
	case bytes.HasPrefix(p, []byte("[WARN]")):
		level = slog.LevelInfo
	}
	l.log.Log(context.Background(), level, string(bytes.TrimSpace(p)))
	return len(p), nil
}
