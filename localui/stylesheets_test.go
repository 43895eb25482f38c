package localui

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"testing"
)

// Firefox 115, the last for Windows 7, ignores rules with :has(). They may refine a layout, but not change what a page says.
func TestMeaningDoesNotDependOnHas(t *testing.T) {
	rule := regexp.MustCompile(`:has\([^{}]*\{(?:[^{}]*[\s;])?(?:display|visibility|opacity|content|color):`)
	err := fs.WalkDir(os.DirFS("."), ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".css" {
			return err
		}
		css, err := os.ReadFile(name)
		for _, got := range rule.FindAll(css, -1) {
			t.Errorf("%s: got %s, want a class instead of :has()", name, got)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
