//go:build e2e

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"tramxa/cmd/fieldsim/size"
	"tramxa/replication/postgres/pgtemp"
)

// TestSizeOfASmallProvince checks that a second run reuses the hub, and that the feed has every
// person after its node is killed.
//
//ci:campaigns
func TestSizeOfASmallProvince(t *testing.T) {
	if os.Getenv("TRAMXA_LONG") != "1" {
		t.Skip("skipped: it builds the program and runs three nodes; TRAMXA_LONG=1 runs it")
	}
	dir := t.TempDir()
	measure := func(args ...string) map[string]size.Row {
		var out bytes.Buffer
		err := run(t.Context(), append([]string{"size", "--dir", dir, "--persons", "400", "--months", "3"}, args...), &out)
		if errors.Is(err, pgtemp.ErrNotInstalled) {
			t.Skip("skipped:", err)
		}
		rows := make(map[string]size.Row)
		for d := json.NewDecoder(&out); err == nil && d.More(); {
			var r size.Row
			err = d.Decode(&r)
			rows[r.Step] = r
		}
		if err != nil {
			t.Fatal(err)
		}
		return rows
	}
	first := measure("--stations", "50", "--steps", "load")["load"]
	rows := measure("--stations", "60", "--steps", "load,ask,feed", "--kills", "1")
	if more := rows["load"]; more.Records == 0 || more.Records > first.Records/2 || len(more.Nodes) != 3 {
		t.Errorf("fifty stations: %+v; ten more: %+v", first, more)
	}
	if rows["sql count"].Persons != rows["load"].Persons || rows["feed"].Kills != 1 || !rows["feed check"].Checked.Equal || len(rows["sql indicators"].Indicators) == 0 {
		t.Errorf("%+v", rows)
	}
}

// TestHubCostReusesItsHub checks the steps, not the targets, which a small hub's noise can miss.
//
//ci:campaigns
func TestHubCostReusesItsHub(t *testing.T) {
	if os.Getenv("TRAMXA_LONG") != "1" || runtime.GOOS != "linux" {
		t.Skip("skipped: it builds the program and waits for an idle node; TRAMXA_LONG=1 runs it on Linux")
	}
	dir := t.TempDir()
	if err := run(t.Context(), []string{"size", "--dir", dir, "--nodes", "1", "--stations", "3", "--persons", "400", "--steps", "load"}, io.Discard); err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	err := run(t.Context(), []string{"hub-cost", "--work", dir, "--communes", "3", "--persons", "1200", filepath.Join(dir, "tramxa.exe")}, &out)
	if got := strings.Count(out.String(), "want at most"); got != 3 {
		t.Errorf("got %d targets and the error %v, want 3\n%s", got, err, &out)
	}
}
