// Package manual reads the manual and the command lines that it prints, for tests.
package manual

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Pages returns the manual's pages by their paths below root, the module's directory.
func Pages(t testing.TB, root string) map[string]string {
	t.Helper()
	pages := make(map[string]string)
	for _, pattern := range []string{"README*.md", "SECURITY.md", "CONTRIBUTING.md", "docs/*.md", "docs/vi/*.md", "docs/vi/*/*.md"} {
		names, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil || len(names) == 0 {
			t.Fatalf("%s: got no page and error %v, want pages", pattern, err)
		}
		for _, name := range names {
			b, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			pages[filepath.ToSlash(name[len(root)+1:])] = string(b)
		}
	}
	return pages
}

// A Command is a command line that a page prints.
type Command struct {
	Args   []string // without the program, quotes, redirections and a comment
	Inline bool     // the line is in a sentence or table, where it may be only a command's name
}

var (
	continued = regexp.MustCompile(`\\\n`)
	inline    = regexp.MustCompile("`([^`\n]+)`")
	word      = regexp.MustCompile(`'[^']*'|"[^"]*"|\S+`)
)

// Commands returns the command lines of a program in a Markdown text. Inline code that begins with one of
// groups counts too, although it omits the program.
func Commands(text, program string, groups ...string) []Command {
	start := regexp.MustCompile(`^\s*(?:sudo |ExecStart=/usr/bin/|go run \./cmd/)?` + program + ` (.*)`)
	var commands []Command
	add := func(line string, inline bool) {
		args := word.FindAllString(line, -1)
		if end := slices.IndexFunc(args, func(arg string) bool { return slices.Contains([]string{"#", "<", "<<EOF", ">", "|"}, arg) }); end >= 0 {
			args = args[:end]
		}
		for i := range args {
			args[i] = strings.Trim(args[i], `'"`)
		}
		commands = append(commands, Command{args, inline})
	}
	fenced := false
	for line := range strings.Lines(continued.ReplaceAllString(text, "")) {
		if strings.HasPrefix(strings.TrimSpace(line), "```") {
			fenced = !fenced
		} else if m := start.FindStringSubmatch(line); m != nil && (fenced || strings.HasPrefix(line, "    ")) {
			add(m[1], false)
		} else if !fenced {
			for _, code := range inline.FindAllStringSubmatch(line, -1) {
				if m := start.FindStringSubmatch(code[1]); m != nil {
					add(m[1], true)
				} else if group, rest, ok := strings.Cut(code[1], " "); ok && slices.Contains(groups, group) && !strings.HasPrefix(rest, "=") {
					add(code[1], true)
				}
			}
		}
	}
	return commands
}
