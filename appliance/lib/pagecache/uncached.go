package pagecache

import (
	"io/fs"
	"os"
	"runtime"

	"tramxa/appliance/lib/vfs"
)

// UncachedFS reads from the disk where the system allows. The page cache would hide a bad sector until the next boot.
type UncachedFS struct{ vfs.FS }

func (u UncachedFS) OpenFile(name string, flag int, perm fs.FileMode) (vfs.File, error) {
	if runtime.GOOS == "windows" {
		const noBuffering = 0x20000000 // FILE_FLAG_NO_BUFFERING purges the cache of a file that is not otherwise open
		if f, err := os.OpenFile(name, os.O_RDONLY|noBuffering, 0); err == nil {
			f.Close()
		}
	}
	f, err := u.FS.OpenFile(name, flag, perm)
	if err == nil {
		Drop(f)
	}
	return f, err
}
