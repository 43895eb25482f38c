package backups

import "golang.org/x/sys/unix"

// dropCache advises the kernel to drop a file's cached pages, so that verification reads from
// the disk. It is best effort.
func dropCache(fd uintptr) { _ = unix.Fadvise(int(fd), 0, 0, unix.FADV_DONTNEED) }
