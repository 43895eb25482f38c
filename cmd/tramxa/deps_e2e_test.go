//go:build e2e

package main

import (
	"bytes"
	"os"
	"strings"
	"testing"
)

// TestPagesCompileNoStorageCode checks that no field or method of a shared type reaches the
// generic types of badger or raft-wal, which every importer would compile again. See package kv.
func TestPagesCompileNoStorageCode(t *testing.T) {
	t.Parallel()
	const control = "tramxa/appliance/lib/kv"
	out := goList(t, "-export", "-f", "{{.ImportPath}} {{.Export}}", control, "./localui/stationpages/...", "./localui/hubpages",
		"./localui/districtpages", "./localui/nationpages")
	for line := range strings.Lines(string(out)) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		object, err := os.ReadFile(file)
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		if got, want := bytes.Contains(object, []byte("ristretto/v2.(*Cache[")), path == control; got != want {
			t.Errorf("%s compiles badger's cache: got %v, want %v", path, got, want)
		}
		if bytes.Contains(object, []byte("immutable.(*SortedMap[")) {
			t.Errorf("%s compiles raft-wal's map: got true, want false", path)
		}
	}
}
