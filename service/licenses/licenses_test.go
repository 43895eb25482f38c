package licenses_test

import (
	"flag"
	"os"
	"regexp"
	"testing"

	"tramxa/service/licenses"
)

var update = flag.Bool("update", false, "rewrite "+licenses.FileName)

func TestTextMatchesBuild(t *testing.T) {
	want, err := render(linkedWorks(t))
	if err != nil {
		t.Fatal(err)
	}
	if *update {
		if err := os.WriteFile(licenses.FileName, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if licenses.Text != want {
		t.Errorf("got an outdated %s, want the texts of the linked modules; run 'go generate ./service/licenses'", licenses.FileName)
	}
}

func TestModuleWithoutTextFails(t *testing.T) {
	for _, texts := range []map[string]string{nil, {"LICENSE": ""}, {"LICENSE": "All rights reserved."}, {"NOTICE": "Copyright Example"}} {
		if _, err := render(map[string]work{"example.org/m v1.0.0": {texts: texts}}); err == nil {
			t.Errorf("texts %q: got no error, want one", texts)
		}
	}
}

func TestOf(t *testing.T) {
	goMod := readText(t, "../../go.mod")
	for module, want := range map[string]string{
		"github.com/go-fonts/liberation":       "BSD-3-Clause AND OFL-1.1",
		"github.com/gorilla/websocket":         "BSD-2-Clause",
		"github.com/hashicorp/raft":            "MPL-2.0",
		"github.com/inconshreveable/mousetrap": "Apache-2.0", // only on Windows
		"github.com/kardianos/service":         "Zlib",
		"go.etcd.io/bbolt":                     "MIT",
	} {
		version := regexp.MustCompile(module + ` (\S+)`).FindStringSubmatch(goMod)[1]
		if got, err := licenses.Of(module, version); got != want || err != nil {
			t.Errorf("%s: got %q, %v, want %q", module, got, err, want)
		}
		if got, err := licenses.Of(module, "v0.0.0"); err == nil {
			t.Errorf("%s v0.0.0: got %q, want an error", module, got)
		}
	}
}
