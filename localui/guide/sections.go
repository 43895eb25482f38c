package guide

import (
	"io/fs"
	"net/url"
	"strings"
	"sync"

	"tramxa/docs"
)

// A Section is a heading within a chapter of the officer's guide.
type Section struct{ Href, Heading string }

// Sections returns the sections of the guide's chapters. The caller must not modify the result.
var Sections = sync.OnceValue(func() (list []Section) {
	for _, part := range parts[1:] { // the first page would repeat the chapters in a search
		source, _ := fs.ReadFile(docs.Guide, strings.TrimPrefix(part.Href, Prefix)+".md") // embedded; TestLinks opens each part
		for line := range strings.Lines(string(source)) {
			if strings.HasPrefix(line, "##") {
				heading := strings.Trim(line, "# \r\n")
				list = append(list, Section{(&url.URL{Path: part.Href, Fragment: anchor(heading)}).String(), heading})
			}
		}
	}
	return list
})
