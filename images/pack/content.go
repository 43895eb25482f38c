package pack

import (
	"embed"
	"strings"
)

//go:embed files
var files embed.FS

// text returns an embedded file with @VERSION@ replaced. It panics if the file is missing.
func text(name, version string) string {
	b, err := files.ReadFile("files/" + name)
	if err != nil {
		panic("pack: internal error: " + err.Error())
	}
	return strings.ReplaceAll(string(b), "@VERSION@", version)
}

// crlf converts s to Windows line endings.
func crlf(s string) []byte { return []byte(strings.ReplaceAll(s, "\n", "\r\n")) }
