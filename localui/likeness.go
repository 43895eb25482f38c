package localui

import "tramxa/appliance/match"

// Reasons words what speaks for two records being of one person, and what against.
func (w Words) Reasons(list []match.Reason) (pro, against []string) {
	for _, why := range list {
		if why.Against() {
			against = append(against, why.Text(w.Lang))
		} else {
			pro = append(pro, why.Text(w.Lang))
		}
	}
	return pro, against
}

// MaskEnd is Mask for a number of which only the end may be at hand.
func MaskEnd(s string) string {
	if s == "" {
		return ""
	}
	return Mask("000" + s)
}
