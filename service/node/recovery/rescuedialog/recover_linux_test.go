package rescuedialog

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"tramxa/appliance/lib/terminaltest"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/recovery"
)

func TestSecretAtTerminal(t *testing.T) {
	user, program := terminaltest.Open(t)
	m := &Menu{Command: &Command{Lang: "en", Std: cliout.Stdio{In: program}}, In: bufio.NewReader(program), Out: program}
	done := make(chan error, 1)
	go func() { done <- m.askSecret(t.Context(), new(recovery.Plan)) }()

	screen := bufio.NewReader(user)
	if got, err := screen.ReadString(':'); err != nil || !strings.Contains(got, "hidden") {
		t.Fatalf("got %q, %v, want a prompt that says the input is hidden", got, err)
	}
	fmt.Fprint(user, "green rice\r")
	if got, err := screen.ReadString(':'); err != nil || strings.Contains(got, "green rice") {
		t.Fatalf("got %q, %v, want a second prompt and no echo", got, err)
	}

	// An interrupt must not count as an empty line, after which the recovery goes on.
	if err := unix.Kill(os.Getpid(), unix.SIGINT); err != nil {
		t.Fatal(err)
	}
	if err := <-done; !errors.Is(err, cliout.ErrInterrupted) {
		t.Errorf("got %v, want %v", err, cliout.ErrInterrupted)
	}
}
