//go:build e2e || race

package backups_test

import (
	"context"
	"io/fs"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
)

// pulled simulates unplugging a USB drive: after a number of writes, all calls below its folder fail.
type pulled struct {
	vfs.FS
	stick string
	left  atomic.Int64
	calls atomic.Int64
}

func (p *pulled) gone(name string, change bool) error {
	if !strings.HasPrefix(name, p.stick) {
		return nil
	}
	if change {
		p.calls.Add(1)
		if p.left.Add(-1) == -1 {
			return syscall.EIO
		}
	}
	if p.left.Load() < 0 {
		return syscall.EIO
	}
	return nil
}

func (p *pulled) OpenFile(name string, flag int, perm fs.FileMode) (vfs.File, error) {
	if err := p.gone(name, flag != os.O_RDONLY); err != nil {
		return nil, err
	}
	f, err := p.FS.OpenFile(name, flag, perm)
	return pulledFile{f, p, name}, err
}

func (p *pulled) ReadDir(dir string) ([]string, error) {
	if err := p.gone(dir, false); err != nil {
		return nil, err
	}
	return p.FS.ReadDir(dir)
}

func (p *pulled) Rename(a, b string) error {
	if err := p.gone(a, true); err != nil {
		return err
	}
	return p.FS.Rename(a, b)
}

func (p *pulled) Remove(name string) error {
	if err := p.gone(name, true); err != nil {
		return err
	}
	return p.FS.Remove(name)
}

func (p *pulled) MkdirAll(dir string, perm fs.FileMode) error {
	if err := p.gone(dir, true); err != nil {
		return err
	}
	return p.FS.MkdirAll(dir, perm)
}

func (p *pulled) Stat(name string) (int64, error) {
	if err := p.gone(name, false); err != nil {
		return 0, err
	}
	return p.FS.Stat(name)
}

func (p *pulled) SyncDir(dir string) error {
	if err := p.gone(dir, true); err != nil {
		return err
	}
	return p.FS.SyncDir(dir)
}

type pulledFile struct {
	vfs.File
	p    *pulled
	name string
}

func (f pulledFile) Write(b []byte) (int, error) {
	if err := f.p.gone(f.name, true); err != nil {
		n, _ := f.File.Write(b[:len(b)/2]) // half of it had arrived
		return n, err
	}
	return f.File.Write(b)
}

func (f pulledFile) Sync() error {
	if err := f.p.gone(f.name, true); err != nil {
		return err
	}
	return f.File.Sync()
}

func (f pulledFile) Read(b []byte) (int, error) {
	if err := f.p.gone(f.name, false); err != nil {
		return 0, err
	}
	return f.File.Read(b)
}

func TestUnpluggedDriveKeepsEarlierBackups(t *testing.T) {
	var p *pulled
	w := newFixture(t, func(w *fixture, o *backups.Options) {
		p = &pulled{FS: vfs.OS, stick: w.stick}
		p.left.Store(1 << 40)
		o.FS, o.Keep, o.AlwaysRestore = p, backups.RetentionPolicy{Days: 2}, true
	})
	w.record(t, 10)
	w.once(t)
	p.calls.Store(0)
	w.record(t, 5)
	w.now = w.now.Add(24 * time.Hour)
	w.once(t)
	steps := p.calls.Load()
	if steps < 10 {
		t.Fatalf("only %d steps on the stick", steps)
	}
	step := int64(3)
	if os.Getenv("TRAMXA_LONG") == "1" {
		step = 1
	}
	for cut := int64(0); cut < steps+15; cut += step {
		w.now = w.now.Add(24 * time.Hour)
		w.record(t, 2)
		before := len(w.copies(t, w.stick))
		p.left.Store(cut)
		st, err := w.night.RunOnce(context.Background())
		p.left.Store(1 << 40)
		if err == nil && cut < 10 {
			t.Fatalf("cut at %d of %d: no error", cut, steps)
		}
		if st.Places[0].Verified != backups.VerifiedByRestore {
			t.Fatalf("cut at %d: the copy on the disk suffers: %+v", cut, st.Places[0])
		}
		if err != nil && st.Places[1].Problem == backups.NoProblem {
			t.Fatalf("cut at %d: %v, and nothing is said: %+v", cut, err, st.Places[1])
		}
		if now := len(w.copies(t, w.stick)); now < min(before, 2) {
			t.Fatalf("cut at %d: %d copies, there were %d", cut, now, before)
		}
		w.whole(t, w.stick)
	}
	w.now = w.now.Add(24 * time.Hour)
	if st := w.once(t); st.Places[1].Verified != backups.VerifiedByRead || st.Places[1].Copies != 2 {
		t.Errorf("after all: %+v", st.Places[1])
	}
	w.whole(t, w.stick)
}
