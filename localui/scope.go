package localui

import (
	"html/template"
	"net/url"
)

// ScopeParam is the query parameter that selects a Scope.
const ScopeParam = "don-vi"

// A Scope is the territory that a page of the nation shows, with the form that selects another.
// The zero Scope is a site's whole territory, and has no form.
type Scope struct {
	Code   string
	Action string
	Kept   map[string]string // the form's hidden fields
	Groups []OptionGroup
}

// An OptionGroup is a titled group of the options in a select list.
type OptionGroup struct {
	Label   string
	Options []OptionView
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
