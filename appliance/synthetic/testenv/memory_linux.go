package testenv

import "golang.org/x/sys/unix"

// minFree covers the files of several packages' tests, and the disk space that a station leaves free.
const minFree = 6 << 30

// canHoldTests reports whether dir is a writable file system in memory that is large enough, and from
// which tests can run the programs that they build.
func canHoldTests(dir string) bool {
	var fs unix.Statfs_t
	return unix.Statfs(dir, &fs) == nil && unix.Access(dir, unix.W_OK) == nil && suitable(fs)
}

func suitable(fs unix.Statfs_t) bool {
	return fs.Type == unix.TMPFS_MAGIC && fs.Flags&unix.ST_NOEXEC == 0 && fs.Bavail*uint64(fs.Bsize) >= minFree
}
