//go:build e2e

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

// TestJSONOutputIsBackwardCompatible runs testdata/programs with the first deployed version and
// the current one. Every field of the old output must still have the same value.
//
//ci:versions
//ci:history
func TestJSONOutputIsBackwardCompatible(t *testing.T) {
	if !long() {
		t.Skip("skipped: builds an earlier program from the history; set TRAMXA_LONG=1")
	}
	answers := func(name, program, layout string) string {
		dir := t.TempDir()
		if !t.Run(name, func(t *testing.T) {
			runScripts(t, scriptsIn(t, "testdata/programs"), func(env *testscript.Env) error {
				env.Setenv("PROGRAM", program)
				env.Setenv("OUT", dir)
				env.Setenv("LAYOUT", layout)
				return nil
			})
		}) {
			t.FailNow()
		}
		return dir
	}
	then := answers("then", buildEarlier(t, deployedCommits[0]), "--lang=vi") // it has one layout and no such flag
	now := answers("now", "tramxa", "--layout=01-DSX/2022-03")
	files, err := os.ReadDir(then)
	noError(t, err)
	fields := 0
	for _, f := range files {
		fields += compareFields(t, f.Name(), jsonValues(t, filepath.Join(then, f.Name())), jsonValues(t, filepath.Join(now, f.Name())))
	}
	t.Logf("%d answers, %d fields", len(files), fields)
	if fields < 1000 {
		t.Error("too few were compared")
	}
}

func jsonValues(t *testing.T, file string) (values []any) {
	b, err := os.ReadFile(file)
	noError(t, err)
	if filepath.Ext(file) == ".csv" {
		blocks, _, _ := strings.Cut(string(b), "about,period,") // this block was added behind the others
		return []any{blocks}
	}
	for d := json.NewDecoder(bytes.NewReader(b)); d.More(); {
		var v any
		if err := d.Decode(&v); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		values = append(values, v)
	}
	return values
}

// volatileFields are compared only by type: keys, times, sizes and raft counters.
var volatileFields = strings.Fields(`.pin .recovery_code .build backup[0].key .file .made .bytes .index hub-backup[0].state
	.term .applied .log_last .fold .batches .acked_at .last_contact .free_mb .clock .version .commit`)

// compareFields compares two outputs and returns the number of fields in the earlier one.
func compareFields(t *testing.T, path string, then, now any) (fields int) {
	if then != nil && reflect.TypeOf(then) != reflect.TypeOf(now) {
		t.Errorf("%s was %v and is %v", path, then, now)
		return 0
	}
	if slices.ContainsFunc(volatileFields, func(end string) bool { return strings.HasSuffix(path, end) }) {
		return 1
	}
	switch then := then.(type) {
	case map[string]any:
		for name, v := range then {
			fields += compareFields(t, path+"."+name, v, now.(map[string]any)[name])
		}
	case []any:
		now := now.([]any)
		if len(now) != len(then) {
			t.Errorf("%s had %d members and has %d", path, len(then), len(now))
		}
		for i := range min(len(then), len(now)) {
			fields += compareFields(t, fmt.Sprintf("%s[%d]", path, i), then[i], now[i])
		}
	default:
		if then != now {
			t.Errorf("%s was %v and is %v", path, then, now)
		}
		return 1
	}
	return fields
}
