package main

import (
	"bufio"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/lib/terminaltest"
)

func TestPassphrasesAtTerminal(t *testing.T) {
	user, program := terminaltest.Open(t)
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
