package localui

import (
	"html/template"
	"strings"
)

// A Choice is the data of the template "choice": a menu of what a page can show, such as its hamlets.
// The options are links, so the page's buttons always act on the one that the menu names.
type Choice struct {
	Name   string // the query parameter
	Label  string
	Shown  string        // the label of the option that the page shows
	Groups []OptionGroup // each option's Value is its URL, a path on this site with an encoded query
	Long   bool          // the options need columns
	Named  bool          // the button shows Label too, because Shown is unclear without it
}

// NewChoice returns the menu for the query parameter name. href returns the URL for a value of the parameter.
func NewChoice(name, label string, href func(value string) string, groups ...OptionGroup) Choice {
	const column = 12
	c := Choice{Name: name, Label: label}
	count := 0
	for _, g := range groups {
		links := OptionGroup{Label: g.Label}
		for _, o := range g.Options {
			if o.On || c.Shown == "" {
				c.Shown = o.Label
			}
			o.Value = href(o.Value)
			links.Options = append(links.Options, o)
		}
		c.Groups = append(c.Groups, links)
		count += len(g.Options)
	}
	c.Long = count > column
	return c
}

// Links returns the options as HTML. A ward has hundreds, for which a template takes as long as for the rest of the page.
func (c Choice) Links() template.HTML {
	var b strings.Builder
	for _, g := range c.Groups {
		if g.Label != "" {
			b.WriteString("<b>" + template.HTMLEscapeString(g.Label) + "</b>")
		}
		for _, o := range g.Options {
			b.WriteString(`<a href="` + template.HTMLEscapeString(o.Value) + `"`)
			if o.On {
				b.WriteString(` aria-current="true"`)
			}
			b.WriteString(">" + template.HTMLEscapeString(o.Label) + "</a>")
		}
	}
	return template.HTML(b.String())
}
