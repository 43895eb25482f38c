//go:build !unix

package size

import "io/fs"

func allocatedSize(info fs.FileInfo) int64 { return info.Size() }
