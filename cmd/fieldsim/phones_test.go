//go:build e2e

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"testing"

	"tramxa/cmd/fieldsim/phones"
)

// TestMain lets the test binary run as a hub node.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == nodeCommand {
		main()
		return
	}
	os.Exit(m.Run())
}

// TestPhonesCommand checks that a small run reports every step and loses no message.
func TestPhonesCommand(t *testing.T) {
	var out bytes.Buffer
	if err := run(t.Context(), []string{"phones", "--phones", "24", "--stations", "3", "--within", "500ms", "--book", "9000"}, &out); err != nil {
		t.Fatal(err)
	}
	steps, nodes := map[string]phones.Row{}, 0
	for d := json.NewDecoder(&out); ; {
		var r phones.Row
		if err := d.Decode(&r); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		if r.Node != "" {
			nodes++
		}
		steps[r.Step] = r
	}
	for _, name := range []string{"join", "book", "phones"} {
		if r := steps[name]; r.Count != 24 || r.Seconds <= 0 || r.Median <= 0 {
			t.Errorf("%s: %+v", name, r)
		}
	}
	if r := steps["stations"]; r.Count != 3 || r.Lost == nil || *r.Lost != 0 || nodes != 3 {
		t.Errorf("%d nodes, stations: %+v", nodes, r)
	}
}
