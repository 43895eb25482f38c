//go:build !linux && !windows

package volatile

import "errors"

func put(string, []byte) error { return errors.ErrUnsupported }
func get(string) []byte        { return nil }
func remove(string)            {}

// Hibernates reports whether switching the machine off may save its memory to the disk.
func Hibernates() bool { return false }
