package cliout

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"tramxa/appliance/lib/terminaltest"
)

// envAsk makes the test binary ask for a code or a password.
const envAsk = "TRAMXA_TEST_ASK"

func TestMain(m *testing.M) {
	std := Stdio{In: os.Stdin, Err: os.Stderr}
	var secret string
	var err error
	switch os.Getenv(envAsk) {
	case "code":
		secret, err = std.AskRecoveryCode(PromptRecoveryCode)
	case "password":
		secret, err = std.AskNewPassword()
	default:
		os.Exit(m.Run())
	}
	fmt.Printf("%q, %v", secret, err)
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestAskAtTerminal(t *testing.T) {
	for _, c := range []struct {
		name, ask string
		keys      []string // typed after each prompt
		want      string
		shown     bool
	}{
		{"code", "code", []string{"lúa\r"}, `"lúa", <nil>`, true},
		{"interrupted code", "code", []string{"\x03"}, "interrupted", false},
		{"password", "password", []string{"lúa xanh \r"}, `"lúa xanh ", <nil>`, false},
		{"interrupted password", "password", []string{"lúa\x03"}, "interrupted", false},
		{"end of input", "password", []string{"\x04"}, "expected a password", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			user, program := terminaltest.Open(t)
			var result, screen strings.Builder
			cmd := exec.CommandContext(t.Context(), os.Args[0])
			cmd.Env = append(os.Environ(), envAsk+"="+c.ask)
			cmd.Stdin, cmd.Stdout, cmd.Stderr = program, &result, program
			cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true} // so that Ctrl+C sends a signal
			noError(t, cmd.Start())
			output := bufio.NewReader(io.TeeReader(user, &screen))
			for _, keys := range c.keys {
				if got, err := output.ReadString(':'); err != nil {
					t.Fatalf("got %q, %v, want a prompt", got, err)
				}
				fmt.Fprint(user, keys)
			}
			noError(t, cmd.Wait())
			if !strings.Contains(result.String(), c.want) {
				t.Errorf("got %s, want %s", &result, c.want)
			}
			fmt.Fprint(user, "$\r")
			if got, err := output.ReadString('$'); err != nil {
				t.Errorf("after the command: got %q, %v, want the echo of $", got, err)
			}
			if got := strings.Contains(screen.String(), "lúa"); got != c.shown {
				t.Errorf("got echo %t, want %t: %q", got, c.shown, &screen)
			}
		})
	}
}

func TestPipeIsNotPrompted(t *testing.T) {
	r, w, err := os.Pipe()
	noError(t, err)
	defer r.Close()
	fmt.Fprint(w, "lúa xanh\r\n")
	w.Close()
	var prompts strings.Builder
	got, err := Stdio{In: r, Err: &prompts}.AskNewPassword()
	if got != "lúa xanh" || err != nil || prompts.Len() != 0 {
		t.Errorf("got %q, %v and prompts %q, want the password and no prompt", got, err, &prompts)
	}
}

func TestNullDeviceIsNoTerminal(t *testing.T) {
	null, err := os.Open(os.DevNull)
	noError(t, err)
	defer null.Close()
	if IsTerminal(null) {
		t.Error("got a terminal, want none")
	}
}
