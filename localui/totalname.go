package localui

import (
	"regexp"
	"strings"
)

var someCommunes = regexp.MustCompile(`^(\d+)/(\d+) xã, phường của `)

// TotalName translates the name of a province's total. Published files store only the Vietnamese result of
// coverage.Counts.Title. It returns any other name unchanged.
func (w Localizer) TotalName(stored string) string {
	if w.Lang != "en" {
		return stored
	}
	if province, ok := strings.CutPrefix(stored, "Toàn tỉnh "); ok {
		return "All of " + province
	}
	return someCommunes.ReplaceAllString(stored, "$1 of $2 communes of ")
}
