package rescuedialog

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"tramxa/service/node/process/cliout"
	"tramxa/service/node/recovery"
)

func TestSecretAtTerminal(t *testing.T) {
	user, program := openTerminal(t)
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

// openTerminal returns the user's and the program's end of a pseudo-terminal.
func openTerminal(t *testing.T) (user, program *os.File) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	fd, err := unix.Open("/dev/ptmx", unix.O_RDWR|unix.O_NOCTTY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	check(err)
	user = os.NewFile(uintptr(fd), "ptmx")
	t.Cleanup(func() { user.Close() })
	check(user.SetDeadline(time.Now().Add(time.Minute)))
	check(unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetUint32(fd, unix.TIOCGPTN)
	check(err)
	program, err = os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	check(err)
	t.Cleanup(func() { program.Close() })
	return user, program
}
