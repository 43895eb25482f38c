package main

import (
	"io"
	"strings"
	"testing"

	"tramxa/service/node/cliout"
)

func TestDemoRejectsInvalidProvinceFlags(t *testing.T) {
	t.Parallel()
	for _, args := range []string{"--communes 0", "--communes 41", "--months 12", "--communes 3 --months 1", "--communes 40 --persons 9000"} {
		if code := run(t.Context(), strings.Fields("demo "+args), cliout.Stdio{Out: io.Discard, Err: io.Discard}); code != cliout.ExitUsage {
			t.Errorf("demo %s: exit code %d", args, code)
		}
	}
}
