//go:build !linux

package setup

// isTemporary reports true, so that the operator is asked: only on Linux can a node tell its disks apart.
func isTemporary(string) bool { return true }
