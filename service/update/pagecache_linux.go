package update

import (
	"golang.org/x/sys/unix"

	"tramxa/appliance/lib/vfs"
)

// dropPageCache evicts a synced file from the page cache, so that the next read comes from the disk.
func dropPageCache(f vfs.File) {
	if d, ok := f.(interface{ Fd() uintptr }); ok {
		_ = unix.Fadvise(int(d.Fd()), 0, 0, unix.FADV_DONTNEED) // best effort
	}
}
