package main

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tramxa/service/node/process/cliout"
)

func TestImportProgressCountsPersons(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got strings.Builder
		out := &importOutput{out: io.Discard, progress: &cliout.ProgressPrinter{W: &got}}
		for range 2 { // the first second prints nothing
			fmt.Fprintln(out, `{"stage":"households","done":500,"total":1000}`)
			time.Sleep(time.Second)
		}
		if want := "persons: 500 of 1000, 1s left\n"; got.String() != want {
			t.Errorf("got %q, want %q", &got, want)
		}
	})
}
