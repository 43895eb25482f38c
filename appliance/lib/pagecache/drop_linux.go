package pagecache

import "golang.org/x/sys/unix"

func drop(fd uintptr) bool { return unix.Fadvise(int(fd), 0, 0, unix.FADV_DONTNEED) == nil }

func release(b []byte) { _ = unix.Madvise(b, unix.MADV_DONTNEED) } // only advice
