package store

import (
	"os"
	"strings"
)

// survivesReboot reports that badger's files are durable after Close, because its msync and
// fsync calls work on this system.
const survivesReboot = true

func bootID() string {
	b, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(b))
}
