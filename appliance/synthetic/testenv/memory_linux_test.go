package testenv

import (
	"testing"

	"golang.org/x/sys/unix"
)

func TestSuitable(t *testing.T) {
	for _, c := range []struct {
		name string
		fs   unix.Statfs_t
		want bool
	}{
		{"8 GB in memory", unix.Statfs_t{Type: unix.TMPFS_MAGIC, Bsize: 4096, Bavail: 2 << 20, Flags: unix.ST_NOSUID}, true},
		{"a container's 64 MB", unix.Statfs_t{Type: unix.TMPFS_MAGIC, Bsize: 4096, Bavail: 16 << 10}, false},
		{"noexec", unix.Statfs_t{Type: unix.TMPFS_MAGIC, Bsize: 4096, Bavail: 2 << 20, Flags: unix.ST_NOEXEC}, false},
		{"a disk", unix.Statfs_t{Type: unix.EXT4_SUPER_MAGIC, Bsize: 4096, Bavail: 2 << 20}, false},
	} {
		if got := suitable(c.fs); got != c.want {
			t.Errorf("%s: got %t, want %t", c.name, got, c.want)
		}
	}
}
