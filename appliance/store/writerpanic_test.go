package store_test

import (
	"io/fs"
	"sync/atomic"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/runner/runnertest"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store"
)

// A panicFS, once armed, panics between a write and its fsync.
type panicFS struct {
	vfs.FS
	armed atomic.Bool
}

func (p *panicFS) OpenFile(name string, flag int, perm fs.FileMode) (vfs.File, error) {
	f, err := p.FS.OpenFile(name, flag, perm)
	if err != nil {
		return nil, err
	}
	return panicFile{f, p}, nil
}

type panicFile struct {
	vfs.File
	disk *panicFS
}

func (f panicFile) Sync() error {
	if f.disk.armed.CompareAndSwap(true, false) {
		panic(runnertest.Bug)
	}
	return f.File.Sync()
}

func TestWriterPanicEndsProcess(t *testing.T) {
	for lane, write := range map[string]func(*store.Store) error{
		"register": func(s *store.Store) error {
			_, err := s.Update(t.Context(), func(tx *store.Tx) error { return content(tx, 1, 1) })
			return err
		},
		"access": func(s *store.Store) error {
			return s.AccessLog().Append(t.Context(), []journal.Draft{{Envelope: journal.Envelope{Kind: 1, Version: 1}}})
		},
	} {
		t.Run(lane, func(t *testing.T) {
			runnertest.WantCrash(t, func() error {
				o, disk := onDisk(t), &panicFS{FS: vfs.OS}
				o.FS = disk
				s := open(t, o)
				disk.armed.Store(true)
				return write(s)
			})
		})
	}
}
