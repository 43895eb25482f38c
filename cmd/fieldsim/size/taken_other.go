//go:build !unix

package size

import "io/fs"

func taken(info fs.FileInfo) int64 { return info.Size() }
