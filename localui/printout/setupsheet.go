package printout

import "strings"

// CodeGroups are the groups of a recovery code as it was made.
func CodeGroups(code string) []string {
	return strings.FieldsFunc(code, func(r rune) bool { return r == '-' || r == ' ' })
}
