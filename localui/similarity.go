package localui

import "tramxa/appliance/match"

// MatchReasons returns the localized reasons for and against two persons being duplicates.
func (w Localizer) MatchReasons(list []match.Reason) (pro, against []string) {
	for _, why := range list {
		if why.Against() {
			against = append(against, why.Text(w.Lang))
		} else {
			pro = append(pro, why.Text(w.Lang))
		}
	}
	return pro, against
}

// MaskSuffix is like Mask, but also accepts a number of which only the last digits are known.
func MaskSuffix(s string) string {
	if s == "" {
		return ""
	}
	return Mask("000" + s)
}
