package cliout

import (
	"errors"
	"io"
)

// Stdio is where a verb reads and writes.
type Stdio struct {
	In       io.Reader
	Out, Err io.Writer
}

// ErrRestart ends the program so that the launcher starts it again, maybe in
// another version.
var ErrRestart = errors.New("to be started again")
