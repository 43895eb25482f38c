package report

import (
	"fmt"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// Cover describes the place that a report covers and how complete its data is. A commune is complete
// when all its stations have closed the report's months, so that no event can be added.
type Cover struct {
	Place    string          `json:"place"`
	Borders  population.Date `json:"borders,omitzero"` // the date of the commune boundaries used
	Communes int             `json:"communes"`
	Complete int             `json:"complete"`
	Missing  []Commune       `json:"missing"` // incomplete communes; their data so far is included

	// ChangedSinceSigned is set for a part of a commune whose figures may no longer add up to
	// the signed report; see SignedStatus.
	ChangedSinceSigned bool `json:"changed_since_signed,omitempty"`
}

// Commune holds a commune's code and name, such as "23764" and "Xã Ia Grai".
type Commune struct {
	Code string `json:"code"`
	Name string `json:"name"`
}

// CoverOf returns the place and data completeness of a report of one register. place is the station's name.
func CoverOf(v *register.View, r *Report, place string) *Cover {
	c := &Cover{Place: place, Communes: 1, Complete: 1, Missing: []Commune{}}
	if a := v.Area(r.Scope.Area); a != nil {
		c.Place += fmt.Sprintf(", địa bàn %d", a.Number)
	} else if !r.Scope.Whole() {
		c.Place += ", " + strings.TrimPrefix(strings.TrimSpace(r.Scope.text()), "Thôn: ")
	}
	if !v.PeriodClosed(r.To) || r.NoData {
		c.Complete, c.Missing = 0, []Commune{{r.Unit, place}}
	}
	if !r.Scope.Whole() {
		_, c.ChangedSinceSigned = SignedStatus(v, Months{r.From, r.To})
	}
	return c
}

// Names returns the names of the incomplete communes, separated by commas.
func (c Cover) Names() string {
	names := make([]string, len(c.Missing))
	for i, m := range c.Missing {
		names[i] = m.Name
	}
	return strings.Join(names, ", ")
}

// Note is a bilingual footnote in the exported files of a report.
type Note struct{ Key, Vi, En string }

// Notes returns the report's footnotes: form, period, place and completeness if r.Cover is set, then
// its Caveats.
func (r *Report) Notes() []Note {
	c := r.Cover
	if c == nil {
		return r.Caveats()
	}
	notes := []Note{
		{"period", fmt.Sprintf("Biểu %s, từ %s đến %s", r.Form, r.From.First().Vi(), r.To.Last().Vi()), fmt.Sprintf("Form %s, %s", r.Form, Months{r.From, r.To})},
		{"place", "Phạm vi: " + c.Place, "Place: " + c.Place},
	}
	if !c.Borders.IsZero() {
		notes = append(notes, Note{"borders", "Theo địa giới ngày " + c.Borders.Vi(), "In the borders of " + c.Borders.String()})
	}
	notes = append(notes, Note{"complete", fmt.Sprintf("Đủ số liệu: %d/%d xã, phường", c.Complete, c.Communes), fmt.Sprintf("Complete: %d of %d communes", c.Complete, c.Communes)})
	if len(c.Missing) > 0 {
		notes = append(notes, Note{"missing", "Chưa đủ, số liệu tạm tính: " + c.Names(), "Not complete, counted as far as known: " + c.Names()})
	}
	if c.ChangedSinceSigned {
		notes = append(notes, Note{"changed_since_signed", "Số liệu tính theo sổ hôm nay. Sổ đã được sửa sau khi ký nên có thể khác báo cáo đã ký của xã.",
			"Counted from today's book. The book was corrected after signing, so the figures may differ from the commune's signed report."})
	}
	return append(notes, r.Caveats()...)
}
