package cliout

import (
	"errors"
	"io"
)

// Stdio holds a command's standard input, output and error streams.
type Stdio struct {
	In       io.Reader
	Out, Err io.Writer
}

// ErrRestart makes the process exit so that the launcher restarts it, possibly in another version.
var ErrRestart = errors.New("restart requested")
