package phonesite

import (
	"io/fs"
	"strings"
	"testing"
)

func TestStripComments(t *testing.T) {
	const code = "/** @type {A} */ (a).b = '//'; /** c */\n  * 2;\n"
	if got, want := string(stripComments([]byte("// a\n  /**\n   * b\n   */\n"+code+"/** d */\n"))), "\n\n\n\n"+code+"\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	names, _ := fs.Glob(embedded, "app/*.js") // the pattern is valid
	for _, name := range names {
		b, err := embedded.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for i, line := range strings.Split(string(stripComments(b)), "\n") {
			if strings.Count(line, "`")%2 != 0 || strings.HasSuffix(line, `\`) {
				t.Errorf("%s:%d: got a string that spans lines, want none, because stripComments could change it", name, i+1)
			}
		}
	}
}
