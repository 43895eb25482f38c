package formguard

import (
	"net/url"
	"strings"
	"testing"
)

func TestScanFindsFormsInAndAfterTablesAndDrawings(t *testing.T) {
	const form = `<form method="post"><input name="a"></form>`
	for _, text := range []string{
		`<table><tbody><tr><td class="a">&lt;form&gt;<a href="/">b</a></td></tr></tbody></table>` + form,
		`<svg><a href="/"><path d="M0 0"><title>a</title></path></a><text>b</text></svg>` + form,
		`<table><tbody><tr><td>a</td><td>` + form + `</td></tr></tbody></table>`,
		`<table><tbody><tr><td><svg><path d="M0 0"/></svg>` + form + `</td></tr></tbody></table>`,
		`<form method="post"><table><tbody><tr><td>a</td></tr></tbody><tbody><tr><td><input name="a"></td></tr></tbody></table></form>`,
		`<table><tbody><tr><td>` + form,
		`<svg/>` + form + `<svg></svg><svg><`,
	} {
		p := scan([]byte(text), &url.URL{Path: "/"})
		if len(p.forms) != 1 || len(p.forms[0].controls) != 1 {
			t.Errorf("%s: got %d forms, want one with one control", text, len(p.forms))
			continue
		}
		got := [...]int{p.forms[0].start, p.forms[0].controls[0].start, p.forms[0].close}
		want := [...]int{strings.Index(text, "<form"), strings.Index(text, "<input"), strings.Index(text, "</form>")}
		if got != want {
			t.Errorf("%s: got the offsets %v, want %v", text, got, want)
		}
	}
}
