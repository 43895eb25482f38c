// Package hint attaches advice for the user to errors.
//
// The advice is part of the error's text ("cause; hint: advice"), so logs, pages and
// other programs get it too. Commands call [Split] to print it on a line of its own.
package hint

import (
	"errors"
	"strings"
)

const separator = "; hint: "

type hintError struct {
	err    error
	advice string
}

func (e *hintError) Error() string { return e.err.Error() + separator + e.advice }
func (e *hintError) Unwrap() error { return e.err }

// Wrap returns an error that wraps err and says what to do about it.
// It returns err if err is nil or advice is empty.
func Wrap(err error, advice string) error {
	if err == nil || advice == "" {
		return err
	}
	return &hintError{err, advice}
}

// New returns an error with the given text and advice.
func New(text, advice string) error { return Wrap(errors.New(text), advice) }

// Advice returns the advice of the first error in err's tree that has any, or "".
func Advice(err error) string {
	if e, ok := errors.AsType[*hintError](err); ok {
		return e.advice
	}
	return ""
}

// Split returns the text of err without its advice, and that advice. Any further advice stays in the text.
func Split(err error) (text, advice string) {
	text = err.Error()
	e, ok := errors.AsType[*hintError](err)
	if !ok {
		return text, ""
	}
	return strings.Replace(text, e.Error(), e.err.Error(), 1), e.advice
}
