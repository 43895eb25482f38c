//go:build !linux

package update

import "tramxa/appliance/lib/vfs"

func dropPageCache(vfs.File) {}
