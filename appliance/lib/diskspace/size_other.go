//go:build !linux && !windows

package diskspace

// diskSize is not asked here: 0 makes the reserve its smallest.
func diskSize(string) (uint64, error) { return 0, nil }
