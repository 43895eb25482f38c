package setup

import "golang.org/x/sys/unix"

// isTemporary reports whether folder is in memory.
func isTemporary(folder string) bool {
	var fs unix.Statfs_t
	return unix.Statfs(folder, &fs) == nil && (uint32(fs.Type) == unix.TMPFS_MAGIC || uint32(fs.Type) == unix.RAMFS_MAGIC)
}
