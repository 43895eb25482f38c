package cliout

import (
	"errors"
	"fmt"

	"tramxa/appliance/lib/hint"
)

// Exit codes of all commands. Scripts rely on them.
const (
	ExitDone        = 0
	ExitFailed      = 1
	ExitWrongUse    = 2
	ExitRefused     = 3 // refused by a rule
	exitUnreachable = 4
	exitRestart     = 75 // asks the launcher to restart the process
)

// ExitError is an error with a process exit code.
type Coded struct {
	Err  error
	Code int
}

func (e *Coded) Error() string { return e.Err.Error() }
func (e *Coded) Unwrap() error { return e.Err }

// Usagef returns a formatted error with the exit code ExitUsage.
func Usagef(format string, args ...any) error {
	return &Coded{Err: fmt.Errorf(format, args...), Code: ExitWrongUse}
}

// Refusedf returns a formatted error with the exit code ExitRefused.
func Refusedf(format string, args ...any) error {
	return &Coded{Err: fmt.Errorf(format, args...), Code: ExitRefused}
}

// Unreachable wraps err with a hint and the exit code for a server that does not respond.
func Unreachable(err error, advice string) error {
	return &Coded{Err: hint.Wrap(err, advice), Code: exitUnreachable}
}

// ExitCode returns the exit code for a non-nil error.
func Code(err error) int {
	var c *Coded
	if errors.As(err, &c) {
		return c.Code
	}
	if errors.Is(err, ErrRestart) {
		return exitRestart
	}
	return ExitFailed
}
