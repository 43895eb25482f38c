package hubbackup

import "golang.org/x/sys/unix"

// dropPageCache advises the kernel to evict a file's cached pages, so that verification reads
// from the disk. It is best effort.
func dropPageCache(fd uintptr) { _ = unix.Fadvise(int(fd), 0, 0, unix.FADV_DONTNEED) }
