package reportpages

import (
	"html/template"
	"strings"
)

// ScopeOptions returns b.Areas as option elements. A ward has hundreds, for which a template takes as long as
// for the rest of the page.
func (b monthBody) ScopeOptions() template.HTML {
	var out strings.Builder
	for _, o := range b.Areas {
		out.WriteString(`<option value="` + template.HTMLEscapeString(o.Value) + `"`)
		if o.On {
			out.WriteString(" selected")
		}
		out.WriteString(">" + template.HTMLEscapeString(o.Label) + "</option>")
	}
	return template.HTML(out.String())
}
