package main

import (
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	"tramxa/cmd/internal/manual"
)

// TestGuidesAreScripted checks that scripts run the commands of the guides as printed. A script replaces the
// placeholders, and may append flags. TestProvinceGuide and TestNationGuide read their guides directly.
func TestGuidesAreScripted(t *testing.T) {
	t.Parallel()
	pages := manual.Pages(t, moduleRoot(t))
	placeholder := regexp.MustCompile(`MÃ-MỜI|\b7\b|DÃY-CHỮ|KHÓA-GỐC|TÊN|TỆP|THƯ-MỤC|10\\\.52\S+|/media/usb|[EF]:\S+`)
	for _, c := range []struct {
		guides, scripts string
		inline          bool
	}{
		{"ky-thuat/*", "technician exercises lock lock_province", true},
		{"khu-vuc", "district district_backup", false},
		{"tinh/may-chu-khu-vuc", "district hubdistricts", false},
		{"tinh/thong-ke", "province", false},
		{"tinh/chat-luong", "province", false},
		{"tinh/tu-xa", "province", false},
	} {
		var script string
		for name := range strings.FieldsSeq(c.scripts) {
			b, err := os.ReadFile("testdata/script/" + name + ".txtar")
			noError(t, err)
			script += strings.ReplaceAll(string(b), "'", "")
		}
		found := 0
		for name, text := range pages {
			if ok, _ := path.Match("docs/vi/"+c.guides+".md", name); !ok {
				continue
			}
			for _, command := range manual.Commands(text, "tramxa") {
				// The service commands need a service manager, which package servicetest provides.
				if command.Inline && !c.inline || command.Args[0] == "service" {
					continue
				}
				found++
				line := strings.Join(command.Args, " ")
				pattern := placeholder.ReplaceAllLiteralString(regexp.QuoteMeta(line), `\S+`)
				if !regexp.MustCompile(`(?m)^(exec|exits [34]) tramxa ` + pattern + `( |$)`).MatchString(script) {
					t.Errorf("%s: got no line 'tramxa %s' in the scripts %q, want one", name, line, c.scripts)
				}
			}
		}
		if found == 0 {
			t.Errorf("%s: got no commands, want some", c.guides)
		}
	}
}
