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
	byName map[string][]int
	review grid.Review
}

// Review reports the rows and columns of the file that ReadUnits did not use.
func (u *Units) Review() grid.Review { return u.review }

// Len returns the number of rows.
func (u *Units) Len() int { return len(u.rows) }

// All returns the rows, sorted by code and then by start date. The caller must not modify them.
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

// Find returns the units with the given name in a province, which is given by name or code. It
// ignores tone placement, case and apostrophes, and ignores tones too if nothing matches
// otherwise. Several results may be different units or one unit in different date ranges; the
// caller asks the user. An empty province matches nothing, because names are not unique: ten
// communes are called Tân An.
func (u *Units) Find(name, province string) []Unit {
	p := provinceKey(province)
	if p == "" {
		return nil
	}
	name = trimKind(name)
	if found := u.named(p + exactKey(name)); len(found) > 0 {
		return found
	}
	return u.named(p + "~" + looseKey(name))
}

func (u *Units) named(key string) []Unit {
	var out []Unit
	for _, i := range u.byName[key] {
		out = append(out, u.rows[i])
	}
	return out
}

func (u *Units) index() {
	slices.SortFunc(u.rows, func(a, b Unit) int {
		return cmp.Or(cmp.Compare(a.Code, b.Code), cmp.Compare(dateKey(a.From), dateKey(b.From)))
	})
	u.byName = make(map[string][]int, 2*len(u.rows))
	for i, r := range u.rows {
		p := provinceKey(r.Province)
		for _, k := range []string{p + exactKey(r.Name), p + "~" + looseKey(r.Name)} {
			u.byName[k] = append(u.byName[k], i)
		}
	}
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

// trimKind removes a prefix such as "xã" from a unit's name.
func trimKind(s string) string {
	s = strings.TrimSpace(s)
	low := strings.ToLower(s)
	for _, w := range []string{"xã ", "phường ", "đặc khu ", "thị trấn "} {
		if strings.HasPrefix(low, w) && len(low) == len(s) {
			return strings.TrimSpace(s[len(w):])
		}
	}
	return s
}
