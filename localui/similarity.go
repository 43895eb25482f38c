package localui

import "tramxa/appliance/match"

// Reasons returns the localized reasons for and against two records being the same person.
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

// MaskEnd is like Mask for a number that may already be cut to its last digits.
func MaskEnd(s string) string {
	if s == "" {
		return ""
	}
	return Mask("000" + s)
}
