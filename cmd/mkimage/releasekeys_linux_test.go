package main

import (
	"bufio"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

func TestPassphrasesAtTerminal(t *testing.T) {
	user, program := openTerminal(t)
	stdin, stderr := os.Stdin, os.Stderr
	t.Cleanup(func() { os.Stdin, os.Stderr = stdin, stderr })
	os.Stdin, os.Stderr = program, program

	var lines []string
	done := make(chan error, 1)
	go func() {
		var err error
		lines, err = readPassphrases("-")
		done <- err
	}()
	screen := bufio.NewReader(user)
	for _, input := range []string{"green rice\r", "\r", "ripe rice \r", "\x04"} {
		if got, err := screen.ReadString(':'); err != nil || strings.Contains(got, "rice") {
			t.Fatalf("got %q, %v, want a prompt and no echo", got, err)
		}
		fmt.Fprint(user, input)
	}
	want := []string{"green rice", "", "ripe rice "}
	if err := <-done; err != nil || !slices.Equal(lines, want) {
		t.Errorf("got %q, %v, want %q", lines, err, want)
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
