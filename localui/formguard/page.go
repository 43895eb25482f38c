package formguard

import (
	"bytes"
	"cmp"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
)

// A page is an HTML response with the positions of its forms. Edits leave all other bytes as they are.
type page struct {
	text    []byte
	lang    string
	main    int      // offset of the main element's content
	forms   []*form  // those that post
	secrets []string // names of fields
	edits   []edit
}

// An element is a start tag at text[start:end].
type element struct {
	html.Token
	start, end int
}

type form struct {
	*element
	close    int        // offset of the end tag
	actions  []*url.URL // its own and its buttons'
	controls []*control
}

// A control is an input, textarea, select or button that a browser can send.
type control struct {
	*element
	name    string
	kind    string     // the type of an input, or else the tag's name
	value   string     // of an input or a textarea
	close   int        // offset of a textarea's end tag
	options []*option  // of a select
	folds   []*element // the details elements around it
}

type option struct {
	*element
	value string
}

// An edit replaces text[start:end].
type edit struct {
	start, end int
	text       string
}

func (e *element) has(key string) bool {
	return slices.ContainsFunc(e.Attr, func(a html.Attribute) bool { return a.Key == key })
}

func (e *element) get(key string) string {
	for _, a := range e.Attr {
		if a.Key == key {
			return a.Val
		}
	}
	return ""
}

func (c *control) editable() bool {
	return c.kind != "hidden" && c.kind != "button" && c.kind != "submit"
}

func (c *control) checkable() bool { return c.kind == "checkbox" || c.kind == "radio" }

func (f *form) hasField(name string) bool {
	return slices.ContainsFunc(f.controls, func(c *control) bool { return c.name == name })
}

// A scanner holds the open elements while scan reads a page.
type scanner struct {
	*page
	form    *form
	control *control // a textarea or select
	option  *option  // one whose text is its value
	folds   []*element
	apart   map[string][]*control // by the id that their form attribute names
}

// scan finds the forms of the page at base. It expects the end tags that our templates write.
func scan(text []byte, base *url.URL) *page {
	s := scanner{page: &page{text: text}, apart: make(map[string][]*control)}
	z := html.NewTokenizer(bytes.NewReader(text))
	for start, end := 0, 0; ; start = end {
		kind := z.Next()
		end += len(z.Raw())
		switch kind {
		case html.ErrorToken:
			s.finish(base)
			return s.page
		case html.StartTagToken, html.SelfClosingTagToken:
			if e := readElement(z, start, end); e != nil {
				s.open(e)
			} else if n := plainLength(text[start:], end-start); n > 0 && s.control == nil && s.option == nil {
				end += n
				z = html.NewTokenizer(bytes.NewReader(text[end:]))
			}
		case html.EndTagToken:
			name, _ := z.TagName()
			s.closeTag(atom.Lookup(name), start)
		case html.TextToken:
			if s.option != nil {
				s.option.value = strings.TrimSpace(string(z.Text()))
			} else if s.control != nil && s.control.kind == "textarea" {
				s.control.value = strings.TrimPrefix(string(z.Text()), "\n")
			}
		}
	}
}

// plainLength returns the length of the content of the table body or drawing whose start tag is text[:n], if it
// can have no bearing on forms, or else 0. Tokenizing a long list or a yearbook takes as long as rendering it.
func plainLength(text []byte, n int) int {
	var endTag string
	switch {
	case bytes.HasPrefix(text, []byte("<tbody")):
		endTag = "</tbody>"
	case bytes.HasPrefix(text, []byte("<svg")):
		endTag = "</svg>"
	default:
		return 0
	}
	for at := n; ; at++ {
		next := bytes.IndexByte(text[at:], '<') // our templates escape it in text and attributes
		if next < 0 {
			return 0
		}
		at += next
		tag := text[at:]
		if bytes.HasPrefix(tag, []byte(endTag)) {
			return at - n
		}
		name := bytes.TrimPrefix(tag[1:], []byte("/"))
		size := 0
		for size < len(name) && name[size] != ' ' && name[size] != '>' {
			size++
		}
		switch string(name[:size]) {
		case "tr", "td", "th", "a", "b", "span", "div", "g", "path", "text", "title":
		default:
			return 0
		}
	}
}

// readElement returns nil, and allocates nothing, for a tag that has no bearing on forms.
func readElement(z *html.Tokenizer, start, end int) *element {
	name, more := z.TagName()
	switch a := atom.Lookup(name); a {
	case atom.Html, atom.Main, atom.Details, atom.Form, atom.Input, atom.Textarea, atom.Select, atom.Option, atom.Button:
		e := &element{html.Token{Type: html.StartTagToken, DataAtom: a, Data: a.String()}, start, end}
		for more {
			var key, value []byte
			key, value, more = z.TagAttr()
			e.Attr = append(e.Attr, html.Attribute{Key: atom.String(key), Val: string(value)})
		}
		return e
	}
	return nil
}

func (s *scanner) open(e *element) {
	s.option = nil
	switch e.DataAtom {
	case atom.Html:
		s.lang = e.get("lang")
	case atom.Main:
		s.main = e.end
	case atom.Details:
		s.folds = append(slices.Clip(s.folds), e)
	case atom.Form:
		s.form = &form{element: e, close: e.end}
		if strings.EqualFold(e.get("method"), "post") {
			s.forms = append(s.forms, s.form)
		}
	case atom.Option:
		if s.control == nil {
			return
		}
		o := &option{e, e.get("value")}
		s.control.options = append(s.control.options, o)
		if !e.has("value") {
			s.option = o
		}
	default:
		s.addControl(e)
	}
}

func (s *scanner) addControl(e *element) {
	c := &control{element: e, name: e.get("name"), kind: e.Data, value: e.get("value"), close: e.end, folds: s.folds}
	if e.DataAtom == atom.Input {
		c.kind = cmp.Or(strings.ToLower(e.get("type")), "text")
	} else if e.DataAtom != atom.Button {
		s.control = c
	}
	if c.checkable() && !e.has("value") {
		c.value = "on"
	}
	if c.kind == "password" || e.get("autocomplete") == "one-time-code" || e.has("data-secret") {
		s.secrets = append(append(s.secrets, c.name), strings.Fields(e.get("data-secret"))...)
	}
	switch {
	case e.has("disabled"):
	case e.has("form"):
		s.apart[e.get("form")] = append(s.apart[e.get("form")], c)
	case s.form != nil:
		s.form.controls = append(s.form.controls, c)
	}
}

func (s *scanner) closeTag(a atom.Atom, at int) {
	s.option = nil
	switch {
	case a == atom.Details && len(s.folds) > 0:
		s.folds = s.folds[:len(s.folds)-1]
	case a == atom.Form && s.form != nil:
		s.form.close, s.form = at, nil
	case s.control != nil && a == s.control.DataAtom:
		s.control.close, s.control = at, nil
	}
}

// finish gives each form its distant controls and its actions.
func (s *scanner) finish(base *url.URL) {
	slices.Sort(s.secrets)
	s.secrets = slices.Compact(s.secrets)
	for _, f := range s.forms {
		f.controls = append(f.controls, s.apart[f.get("id")]...)
		actions := []string{f.get("action")}
		for _, c := range f.controls {
			if c.has("formaction") {
				actions = append(actions, c.get("formaction"))
			}
		}
		for _, action := range actions {
			if u, err := base.Parse(action); err == nil {
				f.actions = append(f.actions, u)
			}
		}
		f.controls = slices.DeleteFunc(f.controls, func(c *control) bool { return c.name == "" })
	}
}

// addStamps stamps the forms for a user. A login form needs no stamp, and one with kept input has that input's.
func (p *page) addStamps(owner, origin string) {
	for _, f := range p.forms {
		if f.hasField(StampField) || f.hasField(passwordField) {
			continue
		}
		s := stamp{id: newID(), owner: owner, shown: f.shownDigests()}
		for _, name := range p.secrets {
			if f.hasField(name) {
				s.secrets = append(s.secrets, name)
			}
		}
		if s.secrets != nil || slices.ContainsFunc(f.controls, (*control).editable) {
			s.page = origin
		}
		at := f.close
		if f.get("enctype") == "multipart/form-data" { // the stamp must arrive before the files
			at = f.end
		}
		p.insert(at, `<input type="hidden" name="`+StampField+`" value="`+s.String()+`">`)
	}
}

func (p *page) insert(at int, text string) { p.edits = append(p.edits, edit{at, at, text}) }

// setAttr gives e the attribute if on is set, and otherwise removes it. Only an element's first change takes effect.
func (p *page) setAttr(e *element, key, value string, on bool) {
	if e.has(key) == on && e.get(key) == value {
		return
	}
	e.Attr = slices.DeleteFunc(e.Attr, func(a html.Attribute) bool { return a.Key == key })
	if on {
		e.Attr = append(e.Attr, html.Attribute{Key: key, Val: value})
	}
	p.edits = append(p.edits, edit{e.start, e.end, e.String()})
}

// edited returns the text with the edits applied.
func (p *page) edited() []byte {
	slices.SortStableFunc(p.edits, func(a, b edit) int { return cmp.Or(a.start-b.start, a.end-b.end) })
	out, at := make([]byte, 0, len(p.text)+128*len(p.edits)), 0
	for _, e := range p.edits {
		if e.start >= at {
			out = append(append(out, p.text[at:e.start]...), e.text...)
			at = e.end
		}
	}
	return append(out, p.text[at:]...)
}
