//go:build e2e

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"tramxa/appliance/journal"
	"tramxa/replication/fsm"
	"tramxa/replication/replicationtest"
)

func TestStoppedDivergedNodeIsNotBackedUp(t *testing.T) {
	t.Parallel()
	base, to := t.TempDir(), t.TempDir()
	dir := filepath.Join(base, "tinh")
	p := &oneHub{killing: &killing{t: t}}
	for _, args := range [][]string{
		{"hub", "init", "--dir", dir, "--ca", filepath.Join(base, "authority.key"), "--peer", "n1=" + replicationtest.FreeAddress(t) + "," + replicationtest.FreeAddress(t)},
		{"hub", "backup", "code", "--dir", dir},
	} {
		if code, _, errs := p.try("", args...); code != 0 {
			t.Fatalf("%v: got exit code %d, want 0: %s", args, code, errs)
		}
	}
	f, err := fsm.Open(fsm.Options{Dir: filepath.Join(dir, "data", "state")})
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range []fsm.Command{fsm.MarkState{At: 1}, fsm.StateHash{Index: 1, Hash: journal.Hash{1}}} {
		b, err := fsm.EncodeCommand(c)
		if err != nil {
			t.Fatal(err)
		}
		if err, ok := f.Apply(&raft.Log{Index: uint64(i + 1), Term: 1, Type: raft.LogCommand, Data: b}).(error); ok {
			t.Fatal(err)
		}
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	code, _, errs := p.try("", "hub", "backup", "--to", to, "--dir", dir)
	if code == 0 || !strings.Contains(errs, "differs from the leader's") || !strings.Contains(errs, "hub member replace") {
		t.Errorf("got exit code %d and %q, want a refusal that names 'hub member replace'", code, errs)
	}
	if files, err := os.ReadDir(to); err != nil || len(files) != 0 {
		t.Errorf("backup folder: got %v and error %v, want no files", files, err)
	}
}
