//go:build e2e

package rehearsal_test

import (
	"bytes"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"golang.org/x/net/html"
)

// A browser uses the pages without JavaScript and counts clicks and keystrokes.
type browser struct {
	t      testing.TB
	client *http.Client
	site   string
	url    *url.URL
	status int
	page   *html.Node

	clicks, keys int
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newBrowser(t testing.TB, addr string) *browser {
	return &browser{t: t, site: "http://" + addr, client: &http.Client{Jar: must(cookiejar.New(nil))}}
}

func (b *browser) load(res *http.Response, err error) *browser {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
	defer res.Body.Close()
	b.url, b.status, b.page = res.Request.URL, res.StatusCode, must(html.Parse(res.Body))
	return b
}

// open follows a link.
func (b *browser) open(path string) *browser {
	b.t.Helper()
	b.clicks++
	if b.load(b.client.Get(b.site + path)); b.status != http.StatusOK {
		b.fail("status %d", b.status)
	}
	return b
}

// await reloads the page until it has an element that matches.
func (b *browser) await(what string, match matcher) *browser {
	b.t.Helper()
	for end := time.Now().Add(10 * time.Minute); len(findAll(b.page, match)) == 0; time.Sleep(50 * time.Millisecond) {
		if len(findAll(b.page, attr("role", "alert"))) > 0 || time.Now().After(end) {
			b.fail("no %s", what)
		}
		b.load(b.client.Get(b.url.String()))
	}
	return b
}

func (b *browser) fail(format string, args ...any) {
	b.t.Helper()
	b.t.Fatalf(format+"\non %s: %s", append(args, b.url, b.text())...)
}

func (b *browser) text() string { return textOf(b.find(tag("main"))) }

// expect fails unless the page has a text.
func (b *browser) expect(text string) *browser {
	b.t.Helper()
	if !strings.Contains(b.text(), text) {
		b.fail("no %q", text)
	}
	return b
}

type matcher func(*html.Node) bool

func tag(name string) matcher { return func(n *html.Node) bool { return n.Data == name } }

func attr(name, prefix string) matcher {
	return func(n *html.Node) bool { return has(n, name) && strings.HasPrefix(get(n, name), prefix) }
}

func says(text string) matcher {
	return func(n *html.Node) bool { return strings.Contains(textOf(n), text) }
}

func has(n *html.Node, name string) bool {
	return slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == name })
}

func get(n *html.Node, name string) string {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

func textOf(n *html.Node) string {
	var words []string
	for d := range n.Descendants() {
		if d.Type == html.TextNode && d.Parent.Data != "option" {
			words = append(words, strings.Fields(d.Data)...)
		}
	}
	return strings.Join(words, " ")
}

func findAll(root *html.Node, all ...matcher) (found []*html.Node) {
	for n := range root.Descendants() {
		if n.Type == html.ElementNode && !slices.ContainsFunc(all, func(m matcher) bool { return !m(n) }) {
			found = append(found, n)
		}
	}
	return found
}

func (b *browser) findIn(root *html.Node, all ...matcher) *html.Node {
	b.t.Helper()
	found := findAll(root, all...)
	if len(found) == 0 {
		b.t.Fatalf("an element is missing on %s: %s", b.url, textOf(root))
	}
	return found[0]
}

func (b *browser) find(all ...matcher) *html.Node { b.t.Helper(); return b.findIn(b.page, all...) }

// form returns the first form that posts to a path.
func (b *browser) form(path string) *html.Node {
	b.t.Helper()
	return b.find(tag("form"), attr("method", "post"), attr("action", path))
}

// choice returns the value of the checkbox or radio button with a label.
func (b *browser) choice(label string) string {
	b.t.Helper()
	return get(b.findIn(b.find(tag("label"), says(label)), tag("input")), "value")
}

// fields returns a form's default values.
func fields(form *html.Node) url.Values {
	values := url.Values{}
	for _, n := range findAll(form, attr("name", "")) {
		switch kind := get(n, "type"); {
		case n.Data == "select":
			if options := append(findAll(n, attr("selected", "")), findAll(n, tag("option"))...); len(options) > 0 {
				values.Add(get(n, "name"), get(options[0], "value"))
			}
		case n.Data == "input" && kind != "file" && (kind != "checkbox" && kind != "radio" || has(n, "checked")):
			values.Add(get(n, "name"), get(n, "value"))
		}
	}
	return values
}

// submit sends a form with some fields typed, given as name, value, name, value.
func (b *browser) submit(form *html.Node, typed ...string) *browser {
	b.t.Helper()
	values := fields(form)
	for i := 0; i < len(typed); i += 2 {
		values.Set(typed[i], typed[i+1])
		switch input := findAll(form, attr("name", typed[i])); {
		case len(input) == 0 || input[0].Data == "button":
		case get(input[0], "type") == "checkbox" || get(input[0], "type") == "radio" || input[0].Data == "select":
			b.clicks++
		default:
			b.keys += utf8.RuneCountInString(typed[i+1]) + 1
		}
	}
	b.clicks++
	return b.load(b.client.PostForm(b.site+get(form, "action"), values))
}

// save submits the form that posts to a path, gives a reason where a rule asks for one, and
// fails unless the page accepts it.
func (b *browser) save(path string, typed ...string) *browser {
	b.t.Helper()
	b.submit(b.form(path), typed...)
	if asked := findAll(b.page, attr("name", "reason.")); len(asked) > 0 {
		typed = nil
		for _, n := range asked {
			typed = append(typed, get(n, "name"), "đã hỏi lại")
		}
		b.submit(b.form(path), typed...)
	}
	if b.status != http.StatusOK || len(findAll(b.page, attr("class", "note bad"), func(n *html.Node) bool { return !has(n, "hidden") })) > 0 {
		b.fail("%s was not saved: status %d", path, b.status)
	}
	return b
}

// upload chooses a file in the form that posts to a path, and sends it.
func (b *browser) upload(path, name string, content []byte, typed ...string) *browser {
	b.t.Helper()
	b.form(path)
	var body bytes.Buffer
	w := multipart.NewWriter(&body)
	for i := 0; i < len(typed); i += 2 {
		must(0, w.WriteField(typed[i], typed[i+1]))
	}
	must(io.Copy(must(w.CreateFormFile("tep", name)), bytes.NewReader(content)))
	must(0, w.Close())
	b.clicks += 2 // the button, and the file in the dialog
	return b.load(b.client.Post(b.site+path, w.FormDataContentType(), &body))
}
