package machine

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"tramxa/appliance/lib/vfs"
)

// Inspect returns the facts of this machine and of the disk that holds dir, where it times a
// few synced writes. If dir does not exist, it uses the nearest existing parent and skips the
// writes. If dir is "", it skips the disk. Inspect takes up to two seconds and does not fail:
// facts that it cannot read are listed in Facts.Unknown.
func Inspect(ctx context.Context, dir string) Facts {
	f := Facts{
		System: System{OS: runtime.GOOS, Arch: runtime.GOARCH},
		CPU:    CPU{Cores: runtime.NumCPU(), Level: cpuLevel()},
	}
	exists := false
	if dir != "" {
		dir, exists = nearest(dir)
	}
	inspect(&f, dir)
	if exists {
		var err error
		f.Flush, err = probeFlush(ctx, vfs.OS, dir)
		f.missing("flush", err)
	}
	return f
}

// nearest returns dir made absolute, or its first parent that exists.
func nearest(dir string) (found string, exists bool) {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return dir, false
	}
	for d := abs; ; d = filepath.Dir(d) {
		if info, err := os.Stat(d); err == nil && info.IsDir() {
			return d, d == abs
		}
		if filepath.Dir(d) == d {
			return d, false
		}
	}
}

const (
	probeName   = "machine-probe.tmp"
	probeWrites = 9
	probeTime   = time.Second // time limit on a slow disk
)

// probeFlush times small synced writes to a temporary file in dir. It overwrites one block,
// which excludes the cost of file system metadata.
func probeFlush(ctx context.Context, fsys vfs.FS, dir string) (SyncLatency, error) {
	name := filepath.Join(dir, probeName)
	f, err := fsys.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return SyncLatency{}, err
	}
	took, err := timeSyncs(ctx, f, probeWrites, probeTime)
	err = errors.Join(err, f.Close(), fsys.Remove(name))
	if err != nil {
		return SyncLatency{}, fmt.Errorf("probe the disk: %w", err)
	}
	return flushOf(took), nil
}

// timeSyncs writes and syncs 4 KiB n times, for at most about limit.
func timeSyncs(ctx context.Context, f vfs.File, n int, limit time.Duration) ([]time.Duration, error) {
	block := make([]byte, blockSize)
	rand.Read(block)
	var took []time.Duration
	for began := time.Now(); len(took) <= n && time.Since(began) < limit; {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		block[0]++
		if _, err := f.WriteAt(block, 0); err != nil {
			return nil, err
		}
		start := time.Now()
		if err := f.Sync(); err != nil {
			return nil, err
		}
		took = append(took, time.Since(start))
	}
	if len(took) > 1 {
		took = took[1:] // the first write allocates the file
	}
	return took, nil
}

func flushOf(took []time.Duration) SyncLatency {
	if len(took) == 0 {
		return SyncLatency{}
	}
	slices.Sort(took)
	return SyncLatency{Writes: len(took), Median: took[len(took)/2], Worst: took[len(took)-1]}
}
