package machine

import (
	"os"

	"golang.org/x/sys/unix"
)

// dropPageCache evicts a synced file from the page cache, so that the next read comes from the disk.
func dropPageCache(name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	return unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED)
}
