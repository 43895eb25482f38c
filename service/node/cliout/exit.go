package cliout

import (
	"errors"
	"fmt"

	"tramxa/appliance/lib/hint"
)

// Exit codes of every verb; scripts rely on them.
const (
	ExitDone        = 0
	ExitFailed      = 1
	ExitWrongUse    = 2
	ExitRefused     = 3 // refused by a rule
	exitUnreachable = 4
	exitRestart     = 75 // of the supervised process: start it again
)

// Coded is an error with an exit code.
type Coded struct {
	Err  error
	Code int
}

func (e *Coded) Error() string { return e.Err.Error() }
func (e *Coded) Unwrap() error { return e.Err }

// Usagef is an error of the command line.
func Usagef(format string, args ...any) error {
	return &Coded{Err: fmt.Errorf(format, args...), Code: ExitWrongUse}
}

// Refusedf says that a rule refuses.
func Refusedf(format string, args ...any) error {
	return &Coded{Err: fmt.Errorf(format, args...), Code: ExitRefused}
}

// Unreachable says that what the verb talks to does not answer.
func Unreachable(err error, advice string) error {
	return &Coded{Err: hint.Wrap(err, advice), Code: exitUnreachable}
}

// Code is the exit code for an error.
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
