//go:build e2e && linux

package citest

import (
	"os"
	"strings"
	"testing"
)

// siteProgram serves one path from two files, and posts to the sites that its argument names.
const siteProgram = `package main
import ("net/http"; "net/http/httptest"; "os"; "tramxa/appliance/lib/evidence")
func main() {
	sites := map[rune]*evidence.Mux{'a': {}, 'b': second()}
	sites['a'].HandleFunc("POST /save/{id}", func(http.ResponseWriter, *http.Request) {})
	evidence.Listed("POST /save/{}")
	for _, name := range os.Args[1] {
		sites[name].ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("POST", "/save/1", nil))
	}
}
`

const secondSite = `package main
import ("net/http"; "tramxa/appliance/lib/evidence")
func second() *evidence.Mux {
	mux := new(evidence.Mux)
	mux.HandleFunc("POST /save/{id}", func(http.ResponseWriter, *http.Request) {})
	return mux
}
`

const siteTest = `package main
import ("os"; "os/exec"; "testing")
func TestSite(t *testing.T) {
	out, err := exec.Command("sh", "-ec", "go build -o built; ./built "+os.Getenv("SITES")).CombinedOutput()
	if err != nil { t.Fatal(string(out)) }
}
`

// newSiteCheckout returns a checkout whose test step builds and runs siteProgram. Its e2e step fails.
func newSiteCheckout(t *testing.T) checkout {
	c := newCheckout(t)
	if err := os.CopyFS(c.dir+"/appliance/lib/evidence", os.DirFS(root+"/appliance/lib/evidence")); err != nil {
		t.Fatal(err)
	}
	c.write("site/a.go", siteProgram)
	c.write("site/b.go", secondSite)
	c.write("site/a_test.go", siteTest)
	c.write(".ci/untested", "")
	c.run(`sed -i -e '/^step_test()/s|\./\.\.\.|./site|' \
		-e '/^read_markers$/i needs=(); step_e2e() { false; true; }; step_screenshots() { :; }; step_demo() { :; }' .ci/run`)
	return c
}

func TestUntestedRouteFails(t *testing.T) {
	t.Parallel()
	c := newSiteCheckout(t)
	const except = "echo 'site/b.go POST /save/{id} # needs a printer' >.ci/untested; "
	for _, test := range []struct{ command, want string }{
		{"! SITES=a TRAMXA_EVIDENCE=kept .ci/run test actions", "effect:\n  site/b.go POST /save/{id}\n"},
		{"! .ci/run actions", "no test has left evidence"},
		{except + "SITES=a .ci/run test actions", "2 POST routes and commands, 1 without"}, // a cached test would record nothing
		{"! SITES=b TRAMXA_EVIDENCE=kept .ci/run test actions", "remove these from .ci/untested"},
		{`: >.ci/untested; printf 'listed\tPOST /new\n' >kept/more.log; ! TRAMXA_EVIDENCE=kept .ci/run actions`, "Mux:\n  POST /new\n"},
	} {
		if got := c.run(test.command); !strings.Contains(got, test.want) {
			t.Errorf("%s: got\n%s\nwant %q", test.command, got, test.want)
		}
	}
}

func TestCoverageIncludesBuiltPrograms(t *testing.T) {
	t.Parallel()
	c := newSiteCheckout(t)
	if got, want := c.run("! SITES=ab TRAMXA_COVERAGE=out .ci/run coverage"), "these steps failed: e2e\n"; !strings.Contains(got, want) {
		t.Errorf("got\n%s\nwant %q", got, want)
	}
	if got := c.run("grep -q 'PASS: TestSite' out/test.log; grep tramxa/site out/packages.txt"); !strings.Contains(got, "100.0%") {
		t.Errorf("got %q, want 100.0%%", got)
	}
}
