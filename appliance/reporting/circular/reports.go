package circular

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/calendar"
)

// Reports says how the reports of a month and of later ones go out. What is left empty
// stays as it was.
type Reports struct {
	From      population.Period `json:"from"`
	Parent    string            `json:"parent,omitempty"` // the office above the station's in the heading; {unit} is the commune
	Receivers []string          `json:"receivers,omitempty"`
	DueDays   int               `json:"due_days,omitempty"` // working days after the end of the period
}

// What one province asked for in 2026.
var usual = Reports{Parent: "UBND {unit}", Receivers: []string{"Chi cục Dân số tỉnh", "Ban Dân số xã, phường", "Lưu: VT"}, DueDays: 15}

func (r *Reports) check() error {
	const most = 10
	if r.From == 0 || r.DueDays < 0 || r.DueDays > 100 || len(r.Receivers) > most ||
		r.Parent != "" && !isText(r.Parent) || slices.ContainsFunc(r.Receivers, func(s string) bool { return !isText(s) }) {
		return fmt.Errorf("reports: a first month is needed; up to %d receivers, 100 days and texts of %d bytes are possible", most, maxText)
	}
	return nil
}

// ReportsOf says how the reports of a month go out. A circular that cannot be read
// changes nothing.
func ReportsOf(v *register.View, month population.Period) Reports {
	adopted, _ := Adopted(v)
	now := usual
	for _, c := range adopted {
		r := c.Reports
		if r == nil || r.From > month || r.From < now.From {
			continue
		}
		now.From = r.From
		if r.Parent != "" {
			now.Parent = r.Parent
		}
		if len(r.Receivers) > 0 {
			now.Receivers = r.Receivers
		}
		if r.DueDays > 0 {
			now.DueDays = r.DueDays
		}
	}
	return now
}

// Above is the office above the station's, for a commune such as "xã Ia Grai".
func (r Reports) Above(unit string) string { return strings.ReplaceAll(r.Parent, "{unit}", unit) }

// Due is the last day on which the report of a period that ends with month is in time.
// A rule in the province's calendar overrides DueDays.
func (r Reports) Due(month population.Period, province calendar.Calendar) population.Date {
	return province.After(month.Last(), cmp.Or(province.Days(month), r.DueDays))
}
