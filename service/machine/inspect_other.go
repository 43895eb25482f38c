//go:build !linux && !windows

package machine

import (
	"context"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/lib/vfs"
)

func inspect(f *Facts, dir string) {
	f.Clock.Now = time.Now()
	f.missing("machine", errNotHere)
	if dir != "" {
		f.Disk.Free, f.Disk.Total, _ = space(dir) // already reported above
	}
}

// BoardClock returns the zero value, because the hardware clock cannot be read here.
func BoardClock() clock.Board { return clock.Board{} }

func space(dir string) (free, total uint64, err error) {
	free, err = vfs.OS.Free(dir)
	return free, 0, err
}

func disks(context.Context) ([]Device, error) { return nil, errNotHere }

func denied(string) []Volume { return nil }

func removable(context.Context) ([]Volume, error) { return nil, errNotHere }

func compareDisks(string, string) Placement { return UnknownDisk }
