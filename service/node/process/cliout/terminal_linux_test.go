package cliout

import (
	"os"
	"strings"
	"testing"
)

func TestPromptNeedsTerminal(t *testing.T) {
	for name, want := range map[string]string{"/dev/ptmx": "code:\n", os.DevNull: "", "terminal.go": ""} {
		in, err := os.Open(name)
		if err != nil {
			t.Fatal(err)
		}
		defer in.Close()
		var got strings.Builder
		Stdio{In: in, Err: &got}.Prompt("code:")
		if got.String() != want {
			t.Errorf("input from %s: got %q, want %q", name, got.String(), want)
		}
	}
}
