package machine

import (
	"context"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"
)

func removable(context.Context) ([]Volume, error) { return system().removable(space) }

func denied(folder string) []Volume {
	list, _ := system().removable(func(string) (uint64, uint64, error) { return 0, 0, nil }) // RemovableVolumes reports errors
	return slices.DeleteFunc(list, func(v Volume) bool {
		return v.Boot || unix.Access(filepath.Join(v.Dir, folder), unix.W_OK) != unix.EACCES
	})
}

func disks(context.Context) ([]Device, error) { return system().disks(probeDevice) }

// probeDevice identifies a device's file system. It returns "" if the device is not readable.
func probeDevice(device string) (kind, label string) {
	f, err := os.Open(device)
	if err != nil {
		return "", ""
	}
	defer f.Close()
	return probeFS(f)
}

func compareDisks(a, b string) Placement { return system().compareDisks(a, b) }
