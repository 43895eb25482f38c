//go:build !linux

package backups

// dropCache does nothing on this system, so new data may be read back from memory. The weekly
// verification of an older backup compensates.
func dropCache(uintptr) {}
