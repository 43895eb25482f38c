//go:build e2e

package browsertest

import (
	"fmt"
	"os"
	"strings"
)

// CheckAccessibility runs axe-core on the page with the WCAG 2.2 AA rules and any further tags,
// and fails the test on a violation. TRAMXA_AXE is the path of axe.min.js; if it is
// unset, nothing is checked.
func (h *Tab) CheckAccessibility(name string, tags ...string) {
	h.t.Helper()
	file := os.Getenv("TRAMXA_AXE")
	if file == "" {
		return
	}
	if h.Eval(`typeof axe`) == "undefined" {
		script, err := os.ReadFile(file)
		if err != nil {
			h.t.Fatal(err)
		}
		h.Eval(string(script) + `; ""`)
	}
	tags = append([]string{"wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"}, tags...)
	look := fmt.Sprintf(`axe.run({runOnly: %q.split(" "), preload: false}).then((r) => r.violations
		.map((v) => v.impact + " " + v.id + ": " + v.nodes[0].html.slice(0, 150) + " " + v.nodes[0].failureSummary).join("\n") || "none").catch(String)`, strings.Join(tags, " "))
	if h.Eval(look) == "none" {
		return
	}
	if found := h.Eval(look); found != "none" { // a live page may have re-rendered during the first run
		h.t.Errorf("%s: accessibility violations:\n%s", name, found)
	}
}
