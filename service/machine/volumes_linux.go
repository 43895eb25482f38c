package machine

import (
	"context"
	"os"
)

func removable(context.Context) ([]Volume, error) { return system().removable(space) }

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
