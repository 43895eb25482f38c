package cliout

import (
	"fmt"
	"io"
	"os"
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

// Prompt prints text to s.Err if s.In is a terminal, where a silent command would seem to hang.
func (s Stdio) Prompt(text string) {
	if IsTerminal(s.In) {
		fmt.Fprintln(s.Err, text)
	}
}

// AskSecret calls Prompt and then ReadSecret.
func (s Stdio) AskSecret(prompt string) (string, error) {
	s.Prompt(prompt)
	return ReadSecret(s.In)
}
