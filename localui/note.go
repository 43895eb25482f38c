package localui

import (
	"html/template"
	"slices"
	"strings"
)

// noteAttributes is the template function "note". It returns the class and ARIA role of a notice. The tone
// is "good", "warn", "bad", "ask" for a warning that waits for an answer, or "".
func noteAttributes(tone string, classes ...string) template.HTMLAttr {
	role := "status"
	if tone == "bad" || tone == "ask" {
		role = "alert"
	}
	if tone == "ask" {
		tone = "warn"
	}
	class := strings.Fields(strings.Join(slices.Concat([]string{"note", tone}, classes), " "))
	return template.HTMLAttr(`class="` + template.HTMLEscapeString(strings.Join(class, " ")) + `" role="` + role + `"`)
}
