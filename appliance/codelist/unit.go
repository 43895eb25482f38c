//go:build !js

package codelist

import (
	"cmp"
	"slices"
	"strings"

	grid "tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
)

// Unit describes a commune-level administrative unit during one date range. A code has several
// Units if its kind (xã → phường) or name has changed.
type Unit struct {
	Code         string // five digits, unique in the country
	Kind         string // "xa", "phuong" or "dac-khu"
	Name         string // without the prefix Xã, Phường or Đặc khu
	ProvinceCode string // two digits
	Province     string
	From, To     population.Date // inclusive; zero: no limit known
}

// Units is a list of administrative units returned by [ReadUnits]. It is immutable and safe for
// concurrent use.
type Units struct {
	rows   []Unit // by code, then from
	review grid.ListSummary
}

// Review reports the rows and columns of the file that ReadUnits did not use.
func (u *Units) Review() grid.ListSummary { return u.review }

// Len returns the number of units in the list.
func (u *Units) Len() int { return len(u.rows) }

// All returns the units, sorted by code and then by start date. The caller must not modify them.
func (u *Units) All() []Unit { return u.rows }

// ByCode returns the unit that has the code on the given day. The zero Date selects the unit
// without an end date.
func (u *Units) ByCode(code string, on population.Date) (Unit, bool) {
	i, _ := slices.BinarySearchFunc(u.rows, code, func(r Unit, c string) int { return cmp.Compare(r.Code, c) })
	for ; i < len(u.rows) && u.rows[i].Code == code; i++ {
		if validOn(u.rows[i].From, u.rows[i].To, on) {
			return u.rows[i], true
		}
	}
	return Unit{}, false
}

func (u *Units) sort() {
	slices.SortFunc(u.rows, func(a, b Unit) int {
		return cmp.Or(cmp.Compare(a.Code, b.Code), cmp.Compare(dateKey(a.From), dateKey(b.From)))
	})
}

// provinceKey returns a comparison key that is the same for a province's code and for its name,
// with or without a prefix such as "tỉnh".
func provinceKey(s string) string {
	s = strings.TrimSpace(s)
	for _, p := range tables().provinces {
		if p.Code == s {
			s = p.Name
		}
	}
	key := looseKey(s)
	for _, w := range []string{"thanhpho", "thudo", "tinh", "tp"} {
		if rest, ok := strings.CutPrefix(key, w); ok && rest != "" {
			key = rest
			break
		}
	}
	if key == "" {
		return ""
	}
	return key + "/"
}
