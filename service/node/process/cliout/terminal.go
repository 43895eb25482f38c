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

// Prompts that several commands share.
const (
	PromptNewPassword  = "(tắt UniKey / turn off UniKey) mật khẩu mới / new password:"
	PromptRecoveryCode = "gõ mã trên phiếu khôi phục / type the code on the recovery sheet:"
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

// AskSecret reads a password or another secret from the first line of the input, prompting as Ask does.
func (s Stdio) AskSecret(prompt string, echo Echo) (string, error) {
	return s.askLine(prompt, echo, "a password", 1<<10)
}

// AskRecoveryCode is like AskSecret for the code on a recovery sheet.
func (s Stdio) AskRecoveryCode(prompt string) (string, error) {
	return s.askLine(prompt, Shown, "the recovery code", 4<<10)
}

// AskNewPassword is like AskSecret for a new password. It asks once, because a script that
// runs under a terminal, as with ssh -t, sends one line.
func (s Stdio) AskNewPassword() (string, error) {
	return s.AskSecret(PromptNewPassword, Hidden)
}

func (s Stdio) askLine(prompt string, echo Echo, what string, limit int64) (string, error) {
	in, err := s.Ask(prompt, echo)
	if err != nil {
		return "", err
	}
	line := bufio.NewScanner(io.LimitReader(in, limit))
	if !line.Scan() {
		return "", Usagef("expected %s on standard input", what)
	}
	return line.Text(), line.Err()
}
