//go:build e2e

package disk_test

import (
	"errors"
	"testing"

	"tramxa/service/boot/disk"
)

// flashDrive is a sparse drive whose controller maps each sector's address, or drops it with -1.
type flashDrive struct {
	address func(int64) int64
	sectors map[int64][disk.Sector]byte
}

func (d flashDrive) Sync() error { return nil }

func (d flashDrive) ReadAt(p []byte, at int64) (int, error) {
	for i := 0; i < len(p); i += disk.Sector {
		s := d.sectors[d.address(at+int64(i))]
		copy(p[i:], s[:])
	}
	return len(p), nil
}

func (d flashDrive) WriteAt(p []byte, at int64) (int, error) {
	for i := 0; i < len(p); i += disk.Sector {
		if to := d.address(at + int64(i)); to >= 0 {
			d.sectors[to] = [disk.Sector]byte(p[i:])
		}
	}
	return len(p), nil
}

func TestCheckCapacity(t *testing.T) {
	const from, to = 2000 * disk.MB, 30_000 * disk.MB
	drops := func(first, last int64) func(int64) int64 {
		return func(at int64) int64 {
			if at >= first && at < last {
				return -1
			}
			return at
		}
	}
	for name, c := range map[string]struct {
		address func(int64) int64
		want    error
	}{
		"genuine":              {drops(0, 0), nil},
		"wraps at 4 GB":        {func(at int64) int64 { return at % (4 << 30) }, disk.ErrCapacity},
		"wraps at an odd size": {func(at int64) int64 { return at % (15_500_003 * disk.Sector) }, disk.ErrCapacity},
		"wraps onto the start": {func(at int64) int64 { return at % (to/2 - disk.MB) }, disk.ErrCapacity},
		"repeats its last one": {func(at int64) int64 { return min(at, 8<<30) }, disk.ErrCapacity},
		"drops the end":        {drops(to-disk.MB, to), disk.ErrCapacity},
		"drops the middle":     {drops(4<<30, to-1<<30), disk.ErrCapacity},
	} {
		d := flashDrive{c.address, map[int64][disk.Sector]byte{0: {1}}}
		if err := disk.CheckCapacity(d, from, to); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
		for at, got := range d.sectors {
			var want [disk.Sector]byte
			if at == 0 {
				want[0] = 1
			}
			if at < from && got != want {
				t.Fatalf("%s: got a changed sector at %d, want none before %d", name, at, from)
			}
		}
	}
}
