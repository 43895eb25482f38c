//go:build !linux

package hubbackup

// dropPageCache does nothing on this platform, so verification may read from the page cache.
func dropPageCache(uintptr) {}
