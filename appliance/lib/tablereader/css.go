package tablereader

import (
	"regexp"
	"strings"
)

// An appearance says whether the style of an HTML element hides it or strikes it through.
type appearance struct{ struck, hidden bool }

var (
	cssHidden = regexp.MustCompile(`(?i)display\s*:\s*none|visibility\s*:\s*(?:hidden|collapse)`)
	cssStruck = regexp.MustCompile(`(?i)text-decoration[-a-z]*\s*:[^;]*line-through|text-line-through\s*:\s*(?:single|double)`)
	cssClass  = regexp.MustCompile(`^(?:<!--)?\s*\w*\.([-\w]+)$`)
)

func parseDeclarations(css string) appearance {
	if css == "" {
		return appearance{}
	}
	return appearance{struck: cssStruck.MatchString(css), hidden: cssHidden.MatchString(css)}
}

// readCSS records the rules of a style sheet whose selector is a single class.
func (m *markup) readCSS(css string) {
	for rule := range strings.SplitSeq(css, "}") {
		selectors, declarations, _ := strings.Cut(rule, "{")
		look := parseDeclarations(declarations)
		if look == (appearance{}) {
			continue
		}
		for selector := range strings.SplitSeq(selectors, ",") {
			if match := cssClass.FindStringSubmatch(strings.TrimSpace(selector)); match != nil {
				m.addClass(match[1], look)
			}
		}
	}
}

func (m *markup) addClass(name string, look appearance) {
	if look != (appearance{}) && len(m.classes) < maxStyles {
		m.classes[name] = m.classes[name].with(look)
	}
}

func (a appearance) with(b appearance) appearance {
	return appearance{struck: a.struck || b.struck, hidden: a.hidden || b.hidden}
}

func (m *markup) appearance(a attributes) appearance {
	look := parseDeclarations(a["style"]).with(m.classes[a["styleid"]])
	for class := range strings.FieldsSeq(a["class"]) {
		look = look.with(m.classes[class])
	}
	if v, ok := a["hidden"]; ok && v != "0" {
		look.hidden = true
	}
	return look
}
