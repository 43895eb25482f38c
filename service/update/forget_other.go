//go:build !linux

package update

import "tramxa/appliance/lib/vfs"

func forget(vfs.File) {}
