//go:build e2e && linux

package walk

import (
	"bytes"
	"cmp"
	"maps"
	"mime/multipart"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"tramxa/cmd/internal/browser"
)

// A button is one way to submit a form.
type button struct {
	page       *page
	form, node *html.Node
	fields     []*html.Node
	action     *url.URL
	key        string // the same for the same button of another row, person or month
}

func nameOf(n *html.Node) string { return browser.Get(n, "name") }

// kindOf returns the type of an input, or the tag of another control.
func kindOf(n *html.Node) string {
	if n.Data == "input" {
		return cmp.Or(browser.Get(n, "type"), "text")
	}
	return n.Data
}

// buttonsOf returns the submit buttons of all forms of p.
func buttonsOf(p *page) (buttons []*button) {
	outside := p.find(browser.Attr("form", ""))
	for _, form := range p.find(browser.Tag("form")) {
		if browser.Get(form, "method") == "dialog" {
			continue
		}
		controls := browser.FindAll(form, func(n *html.Node) bool { return !browser.Has(n, "form") })
		for _, n := range outside {
			if browser.Get(n, "form") == browser.Get(form, "id") {
				controls = append(controls, n)
			}
		}
		var fields, submits []*html.Node
		for _, n := range controls {
			switch {
			case browser.Has(n, "disabled"), browser.Has(n, "aria-hidden"), browser.Get(n, "type") == "button":
			case n.Data == "button":
				submits = append(submits, n)
			case nameOf(n) != "" && slices.Contains([]string{"input", "select", "textarea"}, n.Data):
				fields = append(fields, n)
			}
		}
		for _, n := range submits {
			b := &button{page: p, form: form, node: n, fields: fields}
			b.action = must(p.url.Parse(cmp.Or(browser.Get(n, "formaction"), browser.Get(form, "action"))))
			b.key = b.formKey() + " " + shape(nameOf(n)+"="+browser.Get(n, "value"))
			buttons = append(buttons, b)
		}
	}
	return buttons
}

var (
	identifier = regexp.MustCompile(`[^/=.]*[^a-z/=._~-][^/=]*`)
	keyword    = regexp.MustCompile(`^[a-z-]+$`)
)

// shape replaces the numbers, dates and names in a path or a field with a star.
func shape(s string) string { return identifier.ReplaceAllString(s, "*") }

// formKey tells the forms of one route apart: by their first visible field, and the hidden fields that name an operation.
func (b *button) formKey() string {
	key, first := shape(b.action.Path), ""
	if !b.posts() {
		key = "GET " + key
	}
	for _, n := range b.fields {
		switch name, value := nameOf(n), browser.Get(n, "value"); {
		case kindOf(n) != "hidden":
			if !strings.HasPrefix(name, "reason.") {
				first = cmp.Or(first, shape(name))
			}
		case slices.Contains([]string{"viec", "do", "kind", "print", "bang"}, name):
			key += " " + name + "=" + value
		}
	}
	return key + " (" + first + ")"
}

func (b *button) posts() bool {
	return cmp.Or(browser.Get(b.node, "formmethod"), browser.Get(b.form, "method")) == "post"
}

// A request is what a browser sends for a press.
type request struct {
	target    string
	values    url.Values
	multipart bool
	files     map[string]file
	typed     url.Values // the values that the user entered, except secrets
	choices   []string   // the names in typed of checkboxes, radio buttons and lists
	secrets   []string   // passwords and recovery codes
	codes     []string   // invitations and the like, which only their own form may show again for correction
}

type file struct{ name, content string }

// valuesOf returns what a browser sends for an untouched field.
func valuesOf(n *html.Node) []string {
	switch kindOf(n) {
	case "file":
		return nil
	case "checkbox", "radio":
		if !browser.Has(n, "checked") {
			return nil
		}
	case "textarea":
		if n.FirstChild != nil {
			return []string{n.FirstChild.Data}
		}
	case "select":
		options := append(browser.FindAll(n, browser.Attr("selected", "")), browser.FindAll(n, browser.Tag("option"))...)
		if len(options) == 0 {
			return nil
		}
		return []string{optionValue(options[0])}
	}
	return []string{browser.Get(n, "value")}
}

func optionValue(n *html.Node) string {
	if !browser.Has(n, "value") && n.FirstChild != nil {
		return n.FirstChild.Data
	}
	return browser.Get(n, "value")
}

// prefilled returns the request for the untouched form.
func (b *button) prefilled() request {
	r := request{target: b.action.RequestURI(), values: url.Values{}, typed: url.Values{}, files: map[string]file{}}
	r.multipart = browser.Get(b.form, "enctype") == "multipart/form-data"
	for _, n := range append(slices.Clip(b.fields), b.node) {
		if values := valuesOf(n); nameOf(n) != "" && values != nil {
			r.values[nameOf(n)] = append(r.values[nameOf(n)], values...)
		}
	}
	return r
}

// post sends r, and does not follow a redirect.
func (c *client) post(r request) *page {
	if !r.multipart {
		return c.do(http.MethodPost, r.target, "application/x-www-form-urlencoded", []byte(r.values.Encode()))
	}
	var body bytes.Buffer
	parts := multipart.NewWriter(&body) // with a new boundary for each press, as in a browser
	for _, name := range slices.Sorted(maps.Keys(r.values)) {
		for _, value := range r.values[name] {
			must(0, parts.WriteField(name, value))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.files)) {
		must(must(parts.CreateFormFile(name, r.files[name].name)).Write([]byte(r.files[name].content)))
	}
	must(0, parts.Close())
	return c.do(http.MethodPost, r.target, parts.FormDataContentType(), body.Bytes())
}
