package machine

import (
	"os"
	"time"

	"golang.org/x/sys/unix"

	"tramxa/appliance/clock"
)

func system() tree { return tree{os.DirFS("/")} }

func inspect(f *Facts, dir string) {
	system().inspect(f, dir, time.Now())
	if dir != "" {
		var err error
		f.Disk.Free, f.Disk.Total, err = space(dir)
		f.missing("space", err)
	}
}

// space returns the bytes available to unprivileged users and the total size of dir's file system.
func space(dir string) (free, total uint64, err error) {
	var st unix.Statfs_t
	if err := unix.Statfs(dir, &st); err != nil {
		return 0, 0, err
	}
	return st.Bavail * uint64(st.Bsize), st.Blocks * uint64(st.Bsize), nil
}

// BoardClock compares the hardware clock with the system clock.
func BoardClock() clock.Board {
	var now unix.Timeval
	_ = unix.Gettimeofday(&now) // cannot fail; unlike time.Now, test builds do not shift it
	return system().boardClock(time.Unix(now.Unix()))
}
