//go:build e2e

package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"tramxa/localui/browsertest"
)

// TestDemoInEnglish follows the demo's printed steps as a visitor who reads only English. Opening a link is a click.
func TestDemoInEnglish(t *testing.T) {
	browser := browsertest.Start(t, browsertest.Options{})
	printed := serveDemo(t, "500")
	steps := regexp.MustCompile(`(?m)^  \d\. (.*)\n +(http\S+)$`).FindAllStringSubmatch(printed, -1)
	if len(steps) != 3 {
		t.Fatalf("got %d steps with a link, want 3:\n%s", len(steps), printed)
	}
	const text, link = 1, 2
	h := browser.Open(steps[0][link])
	clicks := 1
	logIn := func() {
		h.WaitPage("/dang-nhap", "html[lang=en] #demo-login")
		h.WaitFocus("#login")
		account := strings.Fields(h.Eval(`Array.from(document.querySelectorAll("#demo-login code"), (c) => c.textContent).join(" ")`))
		h.Write(account[0])
		h.Press("Tab")
		h.WriteSecret(account[1])
		h.Press("Enter")
		h.Until(`document.querySelector("html[lang=en] .who") ? "logged in" : ""`, "logged in")
	}
	open := func(address string) {
		h.Go(address)
		clicks++
	}

	logIn()
	open(steps[1][link])
	logIn()
	births := regexp.MustCompile(`from (\d+) to (\d+)`).FindStringSubmatch(steps[1][text])
	if births == nil || births[1] == births[2] {
		t.Fatalf("got the step %q, want a change in the births", steps[1][text])
	}
	// The hub gets the records a moment after the station, so the page is fetched until it has them.
	const birthsRow = `fetch(location.href).then((r) => r.text()).then((page) => {
		const cells = Array.from(new DOMParser().parseFromString(page, "text/html").querySelectorAll("main td"));
		return "births: " + cells.find((td) => td.textContent === "children born").parentElement.cells[3].textContent + ".";
	})`
	h.Until(birthsRow, "births: "+births[1]+".")

	open(steps[0][link])
	for _, label := range regexp.MustCompile(`"([^"]+)"`).FindAllStringSubmatch(steps[0][text], -1) {
		h.ClickOn(fmt.Sprintf(`Array.from(document.querySelectorAll("main a, main button")).find((el) => el.innerText.startsWith(%q))`, label[1]))
		clicks++
	}
	h.Until(`document.querySelector("main .note.good").innerText`, "✓")

	open(steps[1][link])
	h.Until(birthsRow, "births: "+births[2]+".")

	open(steps[2][link])
	h.WaitPage("/thong-ke", "html[lang=en] main svg")
	if clicks > 10 {
		t.Errorf("got %d clicks, want at most 10", clicks)
	}
}
