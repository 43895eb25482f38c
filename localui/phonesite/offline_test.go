//go:build e2e

package phonesite_test

import (
	"os"
	"testing"
	"testing/fstest"

	"tramxa/localui/phonesite"
)

// open unlocks the app, as at each opening.
func (h finger) open(w *fixture) {
	h.t.Helper()
	h.Go(w.url)
	h.fill("Mã PIN 6 số", pin)
	h.title("Hộ dân")
}

// installed waits until the app works offline.
func (h finger) installed() {
	h.t.Helper()
	h.Until(`navigator.serviceWorker.ready.then((r) => r.active && r.active.state + (navigator.serviceWorker.controller ? " here" : ""))`, "activated here")
}

// nextRelease returns the app with a small change, as a new release.
func nextRelease(t *testing.T) *phonesite.Site {
	t.Helper()
	files := make(fstest.MapFS)
	names, err := os.ReadDir("app")
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range names {
		b, err := os.ReadFile("app/" + e.Name())
		if err != nil {
			t.Fatal(err)
		}
		if e.Name() == "style.css" {
			b = append(b, "\nh1::after { content: \" ·\"; }\n"...)
		}
		files[e.Name()] = &fstest.MapFile{Data: b}
	}
	site, err := phonesite.NewSite(files)
	if err != nil {
		t.Fatal(err)
	}
	return site
}

func (h finger) text() string { return h.Eval(`document.body.innerText`) }

// kept returns a field of a record that the app has stored.
func (h *thumb) kept(record, field string) string {
	return h.Eval(`import("/store.js").then(async (s) => String((await s.read(await s.openDB(), "meta", "` + record + `")).` + field + `))`)
}

// hasRules waits until the phone has cached the rules.
func (h finger) hasRules() {
	h.t.Helper()
	h.Until(`caches.match("/rules.wasm").then((res) => res ? "there" : "")`, "there")
}
