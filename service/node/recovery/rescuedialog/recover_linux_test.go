package rescuedialog

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"testing"
	"time"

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

func TestInterruptAtVisiblePrompt(t *testing.T) {
	// The program catches interrupts too.
	caught := make(chan os.Signal, 1)
	signal.Notify(caught, os.Interrupt)
	defer signal.Stop(caught)

	user, program := terminaltest.Open(t)
	m := &Menu{Command: &Command{Lang: "en", Std: cliout.Stdio{In: program}}, In: bufio.NewReader(program), Out: program}
	fmt.Fprint(user, "9\r2\r")
	if got, err := m.number(5); got != 2 || err != nil {
		t.Fatalf("got %d, %v, want 2", got, err)
	}

	done := make(chan error, 1)
	go func() { done <- m.askServer(new(recovery.Plan)) }()
	// The prompt appears before the read starts, so the first signal may come too early.
	for end := time.Now().Add(time.Minute); len(done) == 0; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("got a prompt that still waits, want it to end at an interrupt")
		}
		if err := unix.Kill(os.Getpid(), unix.SIGINT); err != nil {
			t.Fatal(err)
		}
		<-caught
	}
	if err := <-done; !errors.Is(err, cliout.ErrInterrupted) {
		t.Fatalf("got %v, want %v", err, cliout.ErrInterrupted)
	}
	if _, err := m.askPassword(rtAgain); !errors.Is(err, cliout.ErrInterrupted) {
		t.Errorf("next prompt: got %v, want %v", err, cliout.ErrInterrupted)
	}
}
