//go:build !linux

package hubbackup

// forget does nothing here: what was just written may be read back from memory.
func forget(uintptr) {}
