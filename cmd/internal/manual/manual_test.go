package manual

import (
	"reflect"
	"testing"
)

func TestCommands(t *testing.T) {
	text := "tramxa is a program. Run `sudo tramxa doctor` or `hub status --json`, not `git status`.\n" +
		"   ```sh\n   tramxa hub notice 'a # b' \\\n  --dir D   # a comment\ngo run ./cmd/tramxa demo > log\nls\n```\n\n    tramxa version\n"
	want := []Command{
		{[]string{"doctor"}, true}, {[]string{"hub", "status", "--json"}, true},
		{[]string{"hub", "notice", "a # b", "--dir", "D"}, false}, {[]string{"demo"}, false}, {[]string{"version"}, false},
	}
	if got := Commands(text, "tramxa", "hub"); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
