package geo

import (
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/paulmach/orb"
)

// angle is degrees, with minutes and seconds where they are given.
var angle = regexp.MustCompile(`(-?\d+(?:[.,]\d+)?)(?:°\s*(\d+)['′]\s*(\d+(?:[.,]\d+)?))?`)

// ParsePoint reads a place in Viet Nam as a phone's map gives it: 13.9718, 108.0151, also with
// decimal commas, in the other order, or as 13°58'18.5"N 108°00'54.4"E.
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
