package store

import (
	"os"
	"strings"
)

// survivesReboot reports that badger's files are durable after Close, because its msync and
// fsync calls work on this system.
const survivesReboot = true

// bootID returns the id of the current boot, or "" if it is unknown.
func bootID() string {
	b, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(b))
}
