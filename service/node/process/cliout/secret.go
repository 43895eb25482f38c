package cliout

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"tramxa/appliance/lib/textenc"
)

// Prompts that several commands share.
const (
	PromptNewPassword  = "(tắt UniKey / turn off UniKey) mật khẩu mới / new password:"
	PromptRecoveryCode = "gõ mã trên phiếu khôi phục / type the code on the recovery sheet:"
)

// The limits of a line, in bytes of UTF-8.
const (
	maxSecret = 1 << 10
	maxCode   = 4 << 10
)

// NewTextReader returns a reader that converts r to UTF-8 if it is UTF-16 or begins with a byte order mark, as
// pipes and files from Windows do. It never waits for more than a line, so it also serves a dialog.
func NewTextReader(r io.Reader) io.Reader { return &textReader{in: bufio.NewReader(r)} }

type textReader struct {
	in  *bufio.Reader
	out io.Reader // nil until the first read
}

func (r *textReader) Read(p []byte) (int, error) {
	if r.out == nil {
		first, err := r.in.ReadSlice('\n')
		if len(first) == 0 {
			return 0, err
		}
		r.out = io.MultiReader(bytes.NewReader(slices.Clone(first)), r.in)
		if !bytes.Equal(textenc.UTF8(first), first) {
			r.out = textenc.NewReader(r.out)
		}
	}
	return r.out.Read(p)
}

// TrimLine removes a line's ending, and the byte order marks that PowerShell may add to a file's own.
func TrimLine(line string) string {
	return strings.TrimLeft(strings.TrimRight(line, "\r\n"), "\ufeff")
}

// CheckSecret returns an error if secret is not Unicode text. Bytes do not tell code page 1258 from
// 1252, and a wrong guess would store a password that nobody can type.
func CheckSecret(secret string) error {
	if strings.ContainsRune(secret, utf8.RuneError) || strings.ContainsRune(secret, 0) {
		return Usagef("mật khẩu không ở dạng Unicode / the secret is not Unicode text; type it at the prompt, or send it as UTF-8 " +
			"(cmd: chcp 65001; PowerShell: $OutputEncoding = [Text.Encoding]::UTF8)")
	}
	return nil
}

// AskSecret reads a password or another secret from the first line of the input, prompting as Ask does.
// It refuses a line that fails [CheckSecret].
func (s Stdio) AskSecret(prompt string, echo Echo) (string, error) {
	secret, _, err := s.askLine(prompt, echo, "a password", maxSecret)
	if err == nil {
		err = CheckSecret(secret)
	}
	return secret, err
}

// AskExistingSecret is like AskSecret for a secret that is to match a stored hash, and returns the spellings to try.
// Releases before 0.7.0 hashed a line without decoding it, so the undecoded line follows the decoded one if they differ.
func (s Stdio) AskExistingSecret(prompt string, echo Echo) ([]string, error) {
	secret, raw, err := s.askLine(prompt, echo, "a password", maxSecret)
	return slices.Compact([]string{secret, raw}), err
}

// AskRecoveryCode is like AskSecret for the code on a recovery sheet. The caller checks the code.
func (s Stdio) AskRecoveryCode(prompt string) (string, error) {
	code, _, err := s.askLine(prompt, Shown, "the recovery code", maxCode)
	return code, err
}

// garbled matches the traces of Windows' shells: PowerShell 5 pipes "?" for each letter with an accent, and
// cmd's echo includes the space before "|".
var garbled = regexp.MustCompile(`\?\pL| $`)

// AskNewPassword is like AskSecret for a new password. It asks once, because a script that
// runs under a terminal, as with ssh -t, sends one line.
func (s Stdio) AskNewPassword() (string, error) {
	password, err := s.AskSecret(PromptNewPassword, Hidden)
	if err == nil && !IsTerminal(s.In) && garbled.MatchString(password) { // the password may be meant so
		fmt.Fprintln(s.Err, "warning: the password has a question mark before a letter, or ends with a space; the shell may have changed it, so try to log in")
	}
	return password, err
}

// askLine returns the first line of the input, decoded and raw.
func (s Stdio) askLine(prompt string, echo Echo, what string, limit int64) (text, raw string, err error) {
	in, err := s.Ask(prompt, echo)
	if err != nil {
		return "", "", err
	}
	var read strings.Builder
	line := bufio.NewScanner(io.LimitReader(NewTextReader(io.TeeReader(in, &read)), limit))
	if !line.Scan() {
		return "", "", Usagef("expected %s on standard input", what)
	}
	raw, _, _ = strings.Cut(read.String(), "\n")
	return TrimLine(line.Text()), strings.TrimSuffix(raw, "\r"), line.Err()
}
