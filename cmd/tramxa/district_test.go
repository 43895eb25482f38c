package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestDistrictGuideIsScripted checks that district.txtar runs every command of docs/vi/khu-vuc.md with the same flags.
func TestDistrictGuideIsScripted(t *testing.T) {
	t.Parallel()
	guide, err := os.ReadFile(filepath.Join(moduleRoot(t), "docs", "vi", "khu-vuc.md"))
	noError(t, err)
	script, err := os.ReadFile("testdata/script/district.txtar")
	noError(t, err)
	backups, err := os.ReadFile("testdata/script/district_backup.txtar")
	noError(t, err)
	script = append(script, backups...)
	commands := regexp.MustCompile(`(?m)^tramxa [^#\n]*`).FindAllString(string(guide), -1)
	if len(commands) == 0 {
		t.Fatal("the guide has no commands")
	}
	placeholder := regexp.MustCompile(`MÃ-MỜI|10\\\.52\S+|/media/usb`)
	for _, command := range commands {
		pattern := placeholder.ReplaceAllLiteralString(regexp.QuoteMeta(strings.TrimSpace(command)), `\S+`)
		if !regexp.MustCompile(`(?m)^exec ` + pattern).Match(script) {
			t.Errorf("the script does not run: %s", command)
		}
	}
}
