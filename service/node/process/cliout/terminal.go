package cliout

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"tramxa/appliance/lib/runner"
)

// IsTerminal reports whether stream is a terminal, or a writer whose Unwrap method returns one.
func IsTerminal(stream any) bool {
	switch s := stream.(type) {
	case *os.File:
		return isTerminal(s)
	case interface{ Unwrap() io.Writer }:
		return IsTerminal(s.Unwrap())
	}
	return false
}

// Echo specifies whether a terminal displays the input.
type Echo bool

// Passwords are hidden. Codes are shown, because users copy them from paper and must see their mistakes.
const (
	Shown  Echo = true
	Hidden Echo = false
)

// ErrInterrupted reports a signal at a prompt. The caller must not read the input again, because a read is still pending.
var ErrInterrupted = errors.New("đã hủy / interrupted")

// Ask returns the reader of the next line of input. Unless s.In is a terminal, that is s.In itself.
// At a terminal, where a silent command would seem to hang, Ask prints prompt, if any, and waits for the line.
func (s Stdio) Ask(prompt string, echo Echo) (io.Reader, error) {
	f, ok := s.In.(*os.File)
	if !ok || !isTerminal(f) {
		return s.In, nil
	}
	// The programs catch interrupts, so a signal alone would not end the read.
	interrupt := make(chan os.Signal, 1)
	signal.Notify(interrupt, os.Interrupt, syscall.SIGTERM, syscall.SIGQUIT)
	defer signal.Stop(interrupt)
	if echo == Hidden {
		restore, err := disableEcho(f)
		if err != nil {
			return nil, fmt.Errorf("turn off the terminal's echo: %w", err)
		}
		defer restore()
	}
	if prompt != "" {
		fmt.Fprintln(s.Err, prompt)
	}
	typed := make(chan string, 1)
	runner.Go(func() {
		// A terminal returns one line per read, so the buffer takes nothing from the next prompt.
		line, _ := bufio.NewReader(f).ReadString('\n') // the caller reports missing input
		typed <- line
	})
	select {
	case line := <-typed:
		return strings.NewReader(line), nil
	case <-interrupt:
		return nil, ErrInterrupted
	}
}
