package localui

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A page that copies a part's markup looks right at first, and then drifts.
func TestPagesUseSharedParts(t *testing.T) {
	parts := []struct {
		file   string
		markup *regexp.Regexp
	}{
		{"templates/_head.html", regexp.MustCompile(`<h1|class="crumbs"`)},
		{"templates/_period.html", regexp.MustCompile(`"months\.(before|after)"`)},
		{"templates/_download.html", regexp.MustCompile(`"download\.(files|xlsx|pdf|docx|csv)?"`)},
		{"templates/_list.html", regexp.MustCompile(`class="pager"|"pager\.\w+"`)},
		{"templates/_file.html", regexp.MustCompile(`type="file"`)},
		{"templates/_confirm.html", regexp.MustCompile(`btn danger`)},
		{"note.go", regexp.MustCompile(`<(p|div|section) [^>]*class="note[ "{][^>]*role=`)},
	}
	ownLayout := []string{"guide", "phonesite", "sharesite"}
	err := fs.WalkDir(os.DirFS("."), ".", func(name string, _ fs.DirEntry, err error) error {
		top, _, _ := strings.Cut(name, "/")
		if err != nil || path.Ext(name) != ".html" || slices.Contains(ownLayout, top) {
			return err
		}
		text, err := os.ReadFile(name)
		for _, part := range parts {
			if got := part.markup.Find(text); got != nil && name != part.file {
				t.Errorf("%s: got %s, want a call of the part in %s", name, got, part.file)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
