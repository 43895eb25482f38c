package geo

import (
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/paulmach/orb"
)

// angle matches degrees with optional minutes and seconds.
var angle = regexp.MustCompile(`(-?\d+(?:[.,]\d+)?)(?:°\s*(\d+)['′]\s*(\d+(?:[.,]\d+)?))?`)

// ParsePoint parses coordinates in Viet Nam as a phone's map app shows them: 13.9718, 108.0151.
// It also accepts decimal commas, the reverse order, and 13°58'18.5"N 108°00'54.4"E.
func ParsePoint(text string) (p orb.Point, ok bool) {
	found := angle.FindAllStringSubmatch(text, 3)
	if len(found) != 2 {
		return p, false
	}
	for i, parts := range found {
		for n, part := range parts[1:] {
			value, _ := strconv.ParseFloat(strings.Replace(part, ",", ".", 1), 64) // 0 for a part that is left out
			p[i] += value / math.Pow(60, float64(n))
		}
	}
	p = orb.Point{max(p[0], p[1]), min(p[0], p[1])}
	return p, vietnam.Contains(p)
}
