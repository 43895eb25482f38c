//go:build !linux && !windows

package diskspace

// diskSize returns 0 on this platform, which selects the minimum reserve.
func diskSize(string) (uint64, error) { return 0, nil }
