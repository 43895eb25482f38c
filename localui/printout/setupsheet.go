package printout

import "strings"

// CodeGroups splits a recovery code at hyphens and spaces.
func CodeGroups(code string) []string {
	return strings.FieldsFunc(code, func(r rune) bool { return r == '-' || r == ' ' })
}
