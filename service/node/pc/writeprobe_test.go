package pc

import (
	"io/fs"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/vfs"
)

// A faultyFS calls before for each file that it creates.
type faultyFS struct {
	vfs.FS
	before func() error
}

func (f faultyFS) OpenFile(name string, flag int, perm fs.FileMode) (vfs.File, error) {
	if perm != 0 {
		if err := f.before(); err != nil {
			return nil, err
		}
	}
	return f.FS.OpenFile(name, flag, perm)
}

func TestIdleProbeSeldomWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var writes atomic.Int32
		p := NewWriteProbe(faultyFS{vfs.OS, func() error { writes.Add(1); return nil }}, t.TempDir())
		go p.Run(t.Context())
		time.Sleep(time.Hour - time.Second)
		if got := p.Check(time.Now()).Result; got != check.Good || writes.Load() != 4 {
			t.Errorf("got %v after %d writes, want good after 4", got, writes.Load())
		}
	})
}

func TestProbeReportsAFaultUntilAWriteSucceeds(t *testing.T) {
	for name, fault := range map[string]func() error{
		"full":    func() error { return syscall.ENOSPC },
		"pulled":  func() error { return syscall.EIO },
		"hanging": func() error { time.Sleep(time.Minute); return nil },
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			p := NewWriteProbe(faultyFS{vfs.OS, func() error {
				if time.Since(start) < time.Minute {
					return fault()
				}
				return nil
			}}, t.TempDir())
			go p.Run(t.Context())
			p.Write(t.Context())
			if got := p.Check(start).Result; got != check.Bad || p.Down() != (name != "full") || time.Since(start) > 25*time.Second {
				t.Errorf("%s: got %v and down = %t after %v, want bad within 25 s", name, got, p.Down(), time.Since(start))
			}
			time.Sleep(70 * time.Second)
			if got := p.Check(start).Result; got != check.Good {
				t.Errorf("%s: got %v after the fault, want good", name, got)
			}
		})
	}
}
