package sharesite

import (
	"embed"

	"tramxa/localui"
)

//go:embed templates/*.html locale
var pageFiles embed.FS

func init() { localui.RegisterTemplates(pageFiles) }
