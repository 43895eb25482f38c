package localui

import (
	"html/template"
	"maps"
	"net/url"
)

// ScopeParam is the query parameter that selects a Scope.
const ScopeParam = "don-vi"

// A Scope is the territory that a page of the nation shows, with the others on offer.
// The zero Scope is a site's whole territory, and offers nothing.
type Scope struct {
	Code   string
	Action string     // the path that the links to other scopes open
	Kept   url.Values // their other parameters
	Groups []OptionGroup
}

// An OptionGroup is a titled group of the options in a select list or a Choice.
type OptionGroup struct {
	Label   string
	Options []OptionView
}

// Choice returns the menu of the scopes.
func (s Scope) Choice(label string) Choice {
	c := NewChoice(ScopeParam, label, func(code string) string {
		q := url.Values{ScopeParam: {code}}
		maps.Copy(q, s.Kept)
		return s.Action + "?" + q.Encode()
	}, s.Groups...)
	c.Named = true
	return c
}

// Query returns what a link appends to its query to stay in s.
func (s Scope) Query() template.URL {
	if s.Code == "" {
		return ""
	}
	return template.URL("&" + ScopeParam + "=" + url.QueryEscape(s.Code))
}

// Href returns a link to path that stays in s.
func (s Scope) Href(path string) string {
	if s.Code == "" {
		return path
	}
	return path + "?" + string(s.Query()[1:])
}
