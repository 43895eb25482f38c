// Package docs embeds the documents that stations and servers serve as their guides.
package docs

import (
	"embed"
	"io/fs"
)

//go:embed vi/vien-chuc.md vi/vien-chuc vi/cach-tinh.md vi/cong-tac-vien.md vi/cong-tac-vien vi/diem-tram.md vi/ky-thuat.md vi/ky-thuat
//go:embed vi/tinh.md vi/tinh vi/khu-vuc.md vi/trung-uong.md
var files embed.FS

// Guide holds the Vietnamese guides and their screenshots.
// Its paths are relative to the folder vi, and are part of the URLs that a site serves.
var Guide, _ = fs.Sub(files, "vi") // Sub fails only for an invalid name
