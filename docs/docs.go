// Package docs embeds the documents that a station serves as its guide.
package docs

import (
	"embed"
	"io/fs"
)

//go:embed vi/vien-chuc.md vi/vien-chuc vi/cach-tinh.md vi/cong-tac-vien.md vi/diem-tram.md vi/ky-thuat.md vi/ky-thuat vi/tinh/thong-ke.md vi/tinh/di-den.md
var files embed.FS

// Guide holds the officer's guide, its screenshots and the documents that it links to.
// Its paths are relative to the folder vi, and are part of the URLs that a station serves.
var Guide, _ = fs.Sub(files, "vi") // Sub fails only for an invalid name
