package formguard

import (
	"html"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// keyField holds the register's idempotency key. Each rendering has a new one, so it does not tell forms apart.
const keyField = "key"

// formsTo returns the forms that post to the path.
func (p *page) formsTo(path string) (list []*form) {
	for _, f := range p.forms {
		if slices.ContainsFunc(f.actions, func(u *url.URL) bool { return u.Path == path }) {
			list = append(list, f)
		}
	}
	return list
}

// source returns the form that would post values to action, or nil unless there is exactly one. It is strict, because
// input must never move into the form of another person, or of a newer version of the record.
func (p *page) source(action *url.URL, values url.Values) *form {
	list := slices.DeleteFunc(p.formsTo(action.Path), func(f *form) bool { return !p.couldPost(f, action, values) })
	if len(list) != 1 {
		return nil
	}
	return list[0]
}

func (p *page) couldPost(f *form, action *url.URL, values url.Values) bool {
	if !slices.ContainsFunc(f.actions, func(u *url.URL) bool { return subject(u) == subject(action) }) {
		return false
	}
	room := make(map[string]int) // how many values each field can send
	hidden := make(map[string]int)
	for _, c := range f.controls {
		room[c.name]++
		if c.has("multiple") {
			room[c.name] += len(c.options)
		}
		if c.kind != "hidden" || c.name == keyField || slices.Contains(p.secrets, c.name) {
			continue
		}
		// Repeated fields describe rows, so their order matters.
		i := slices.Index(values[c.name][hidden[c.name]:], c.value)
		if i < 0 {
			return false
		}
		hidden[c.name] += i + 1
	}
	for name, list := range values {
		if len(list) > room[name] {
			return false
		}
	}
	return true
}

// subject returns the part of a form's action that is the same in each rendering.
func subject(u *url.URL) string {
	q := u.Query()
	q.Del(keyField)
	return u.Path + "?" + q.Encode()
}

// sent returns what a browser would send for the untouched control.
func (c *control) sent() (values []string) {
	switch {
	case c.kind == "select":
		for _, o := range c.options {
			if o.has("selected") {
				values = append(values, o.value)
			}
		}
		if values == nil && len(c.options) > 0 && !c.has("multiple") {
			values = append(values, c.options[0].value)
		}
	case !c.checkable() || c.has("checked"):
		values = append(values, c.value)
	}
	return values
}

// shows reports whether the page has already put values into the form. A page that rearranges or corrects the input
// says so with the form's attribute data-again.
func (f *form) shows(values url.Values) bool {
	if f.has("data-again") {
		return true
	}
	shown, shared := make(map[string][]string), false
	for _, c := range f.controls {
		if c.kind == "checkbox" && c.has("checked") && !slices.Contains(values[c.name], c.value) {
			return false
		}
		shown[c.name] = append(shown[c.name], c.sent()...)
	}
	for name, list := range values {
		have, ok := shown[name]
		if name == keyField || !ok {
			continue
		}
		for _, value := range list {
			if value == "" {
				continue
			}
			if !slices.ContainsFunc(have, func(s string) bool { return s == value || tidy(s) == tidy(value) }) && f.canType(name) {
				return false
			}
		}
		shared = true
	}
	return shared
}

func (f *form) canType(name string) bool {
	return slices.ContainsFunc(f.controls, func(c *control) bool { return c.name == name && c.editable() })
}

// tidy removes the differences that pages make when they clean up input.
func tidy(s string) string { return strings.Join(strings.Fields(norm.NFC.String(s)), " ") }

// refill puts values into the form's controls, and unfolds those that it changes.
func (p *page) refill(f *form, values url.Values) {
	used := make(map[string]int) // controls that share a name take its values in order
	for _, c := range f.controls {
		list, edits := values[c.name], len(p.edits)
		switch {
		case c.checkable():
			p.setAttr(c.element, "checked", "", slices.Contains(list, c.value))
		case c.kind == "select" && c.has("multiple"):
			p.choose(c, list)
		case c.kind == "button", c.kind == "submit", c.kind == "file", used[c.name] >= len(list):
		default:
			p.setValue(c, list[used[c.name]])
			used[c.name]++
		}
		if len(p.edits) > edits {
			for _, fold := range c.folds {
				p.setAttr(fold, "open", "", true)
			}
		}
	}
}

func (p *page) setValue(c *control, value string) {
	switch {
	case c.kind == "hidden", slices.Contains(p.secrets, c.name), slices.Equal(c.sent(), []string{value}):
	case c.kind == "select":
		p.choose(c, []string{value})
	case c.kind == "textarea": // a browser drops the first newline
		p.edits = append(p.edits, edit{c.end, c.close, "\n" + html.EscapeString(value)})
	default:
		p.setAttr(c.element, "value", value, true)
	}
}

func (p *page) choose(c *control, values []string) {
	for _, o := range c.options {
		p.setAttr(o.element, "selected", "", slices.Contains(values, o.value))
	}
}

// restoreKey gives a reopened form its first key. The failed post may have been recorded after all.
func (p *page) restoreKey(f *form, values url.Values) {
	for _, c := range f.controls {
		if c.kind == "hidden" && c.name == keyField && values.Has(keyField) {
			p.setAttr(c.element, "value", values.Get(keyField), true)
		}
	}
}
