//go:build !linux

package pagecache

func drop(uintptr) bool { return false }

func release([]byte) {}
