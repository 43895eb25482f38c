package report

import (
	"fmt"
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/coverage"
)

// Cover describes the place that a report covers and how complete its data is. A commune is complete
// when all its stations have closed the report's months, so that no event can be added.
type Cover struct {
	Place    string          `json:"place"`
	Borders  population.Date `json:"borders,omitzero"` // the date of the commune boundaries used
	Communes int             `json:"communes"`
	Complete int             `json:"complete"`
	Missing  []Commune       `json:"missing"` // incomplete communes; their data so far is included

	States    coverage.Counts           `json:"states"`
	ByCommune map[string]coverage.State `json:"by_commune"` // by code
	Basis     coverage.Basis            `json:"basis"`

	// Paper lists the parts that have figures from paper reports. Complete, Missing and ByCommune describe
	// only books; see [Cover.Reported] and [Cover.Lacking].
	Paper []PaperPart `json:"paper,omitempty"`

	// ChangedSinceSigned is set for a part of a commune whose figures may no longer add up to
	// the signed report; see SignedStatus.
	ChangedSinceSigned bool `json:"changed_since_signed,omitempty"`

	// Unconfirmed lists the communes whose figures at a district rest on records that the province
	// has not yet acknowledged.
	Unconfirmed []Commune `json:"unconfirmed,omitempty" hidden:"true"`

	// EditionDue lists the parts of a sum whose signed figures need a new edition, and EditionUnknown those
	// for which the server cannot tell.
	EditionDue     []Commune `json:"edition_due,omitempty" hidden:"true"`
	EditionUnknown []Commune `json:"edition_unknown,omitempty" hidden:"true"`

	// Provisional lists the provinces that have signed no edition, in a sum of editions. It has their hubs' live sums.
	Provisional []Commune `json:"provisional,omitempty" hidden:"true"`

	// PaperUnused lists the provinces whose paper reports gave way to incomplete figures from their hubs.
	PaperUnused []Commune `json:"paper_unused,omitempty" hidden:"true"`

	Edition *CoverEdition `json:"edition,omitempty" hidden:"true"` // set if the sum is an office's signed edition
}

// Commune holds a commune's code and name, such as "23764" and "Xã Ia Grai".
type Commune struct {
	Code string `json:"code"`
	Name string `json:"name"`
}

// A PaperPart is a commune, province or region that has figures from paper reports.
type PaperPart struct {
	Code     string `json:"code"`
	Name     string `json:"name"`
	Complete bool   `json:"complete"` // closed books, carried totals and paper together cover the period
}

// Reported returns the number of parts that are complete, from closed books or with paper.
func (c Cover) Reported() int { return c.Complete + c.States.PaperComplete }

// OnPaper reports whether the part with the given code has figures from paper reports.
func (c Cover) OnPaper(code string) bool {
	return slices.ContainsFunc(c.Paper, func(p PaperPart) bool { return p.Code == code })
}

// Lacking returns the parts that are incomplete even with paper.
func (c Cover) Lacking() []Commune {
	return slices.DeleteFunc(slices.Clone(c.Missing), c.completeOnPaper)
}

// IsProvisional reports whether a sum lacks a part, or has the figures of a province that has not signed them.
func (c Cover) IsProvisional() bool { return c.Lacks("") || len(c.Provisional) > 0 }

// Lacks reports whether [Cover.Lacking] lists the part code, or any part if code is "".
func (c Cover) Lacks(code string) bool {
	return slices.ContainsFunc(c.Missing, func(m Commune) bool { return (code == "" || m.Code == code) && !c.completeOnPaper(m) })
}

func (c Cover) completeOnPaper(m Commune) bool {
	return slices.ContainsFunc(c.Paper, func(p PaperPart) bool { return p.Code == m.Code && p.Complete })
}

// CoverOf returns the place and data completeness of a report of one register. place is the station's name.
func CoverOf(v *register.View, r *Report, place string, today population.Date) *Cover {
	c := &Cover{Place: place, Missing: []Commune{}, ByCommune: make(map[string]coverage.State), Basis: coverage.AsKnownNow}
	if r.Signed != nil {
		c.Basis = coverage.AsSigned
	}
	if a := v.Area(r.Scope.Area); a != nil {
		c.Place += fmt.Sprintf(", địa bàn %d", a.Number)
	} else if !r.Scope.Whole() {
		c.Place += ", " + strings.TrimPrefix(strings.TrimSpace(r.Scope.text()), "Thôn: ")
	}
	span, _ := coverage.SpanOf(v, today) // v records the error
	from := r.From
	if l, err := LayoutOf(v, Months{r.From, r.To}); r.Rows != nil && !r.NoData && err == nil && CarriedTotalsComplete(v, l, Months{r.From, r.To}) {
		from = span.First()
	}
	c.Add(Commune{r.Unit, place}, span.State(from, r.To))
	if !r.Scope.Whole() {
		_, c.ChangedSinceSigned = SignedStatus(v, Months{r.From, r.To})
	}
	return c
}

// Add counts a commune in the given state.
func (c *Cover) Add(commune Commune, s coverage.State) {
	c.Communes, c.ByCommune[commune.Code] = c.Communes+1, s
	c.States.Add(s)
	if s == coverage.Closed {
		c.Complete++
	} else {
		c.Missing = append(c.Missing, commune)
	}
}

// maxNames is the most incomplete communes that a note lists by name.
const maxNames = 5

// HasFewMissing reports whether the incomplete communes are few enough to be named in a note.
func (c Cover) HasFewMissing() bool {
	n := len(c.Lacking())
	return n > 0 && n <= maxNames
}

// Names returns the names of the incomplete communes, separated by commas.
func (c Cover) Names() string {
	var names []string
	for _, m := range c.Lacking() {
		names = append(names, m.Name)
	}
	return strings.Join(names, ", ")
}

// IsUnconfirmed reports whether the commune with the given code is in c.Unconfirmed.
func (c Cover) IsUnconfirmed(code string) bool {
	return slices.ContainsFunc(c.Unconfirmed, func(u Commune) bool { return u.Code == code })
}

// EditionNotes returns the notes on the edition of a sum, on signed figures in it that are outdated or may be, and on unsigned ones.
func (c Cover) EditionNotes() (notes []Note) {
	notes = c.Edition.notes()
	add := func(key string, list []Commune, vi, en string) {
		names := Cover{Missing: list[:min(len(list), maxNames)]}.Names()
		if len(list) > maxNames {
			names += fmt.Sprintf(" (+%d)", len(list)-maxNames)
		}
		if len(list) > 0 {
			notes = append(notes, Note{key, vi + names + ".", en + names + "."})
		}
	}
	add("edition_due", c.EditionDue, "Sổ đã sửa sau khi ký, tổng còn dùng số cũ. Cần phát hành lại: ", "Corrected after signing; the total has the old figures. New edition due: ")
	add("edition_unknown", c.EditionUnknown, "Chưa rõ có cần phát hành lại không: ", "Unknown whether a new edition is due: ")
	add("provisional", c.Provisional, "Tỉnh chưa ký, số liệu tạm tính: ", "Provisional, not signed by the province: ")
	add("paper_unused", c.PaperUnused, "Dùng số của máy chủ tỉnh dù chưa đủ, không dùng báo cáo giấy: ", "The hub's incomplete figures are used instead of the paper report: ")
	return notes
}

// LevelNotes returns the notes that a total of a district, a region or the nation needs.
func (c Cover) LevelNotes() (notes []Note) {
	absent := Cover{Missing: slices.DeleteFunc(slices.Clone(c.Missing), func(m Commune) bool { return c.ByCommune[m.Code] != coverage.NotJoined || c.OnPaper(m.Code) })}
	if c.States.Level != coverage.Province && len(absent.Missing) > 0 {
		notes = append(notes, Note{"absent", "Chưa có số liệu, nên không nằm trong tổng: " + absent.Names() + ".", "No figures, and so not in the total: " + absent.Names() + "."})
	}
	if len(c.Unconfirmed) > 0 {
		names := Cover{Missing: c.Unconfirmed}.Names()
		notes = append(notes, Note{"unconfirmed", "Tỉnh chưa xác nhận số liệu của: " + names + ".", "Not yet confirmed by the province: " + names + "."})
	}
	if level := c.States.Level; level != coverage.Province && (c.Communes > 1 || level.OfProvinces()) {
		notes = append(notes, Note{"inner_moves", level.InnerMoves().Vi, level.InnerMoves().En})
	}
	return notes
}

// Title returns the title of the report's form. In a total of a district, a region or the nation, it leaves
// out "of the commune"; the Cover names the place.
func (r *Report) Title() i18n.Text {
	title := i18n.Text{Vi: r.TitleVi, En: r.TitleEn}
	if c := r.Cover; c != nil && c.States.Level != coverage.Province && (c.Communes > 1 || c.States.Level.OfProvinces()) {
		title.Vi = strings.Replace(title.Vi, " của xã", "", 1)
		title.En = strings.Replace(title.En, " of the commune", "", 1)
	}
	return title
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
	parts := c.States.Level.Parts()
	notes = append(notes, Note{"complete", fmt.Sprintf("Đủ số liệu: %d/%d %s", c.Reported(), c.Communes, parts.Vi), fmt.Sprintf("Complete: %d of %d %s", c.Reported(), c.Communes, parts.En)})
	note := c.States.PaperNote()
	if c.States.Paper > 0 {
		notes = append(notes, Note{"paper", note.Vi, note.En})
	}
	if c.HasFewMissing() {
		notes = append(notes, Note{"missing", "Chưa đủ, số liệu tạm tính: " + c.Names(), "Not complete, counted as far as known: " + c.Names()})
	} else if len(c.Lacking()) > 0 {
		banner := c.States.Banner()
		notes = append(notes, Note{"missing", "Số liệu tạm tính. " + banner.Vi, "Provisional. " + banner.En})
	}
	if c.Basis != "" {
		notes = append(notes, Note{"basis", "Số liệu " + c.BasisLabel().Vi, "Figures " + c.BasisLabel().En})
	}
	if c.ChangedSinceSigned {
		notes = append(notes, Note{"changed_since_signed", "Số liệu tính theo sổ hôm nay. Sổ đã được sửa sau khi ký nên có thể khác báo cáo đã ký của xã.",
			"Counted from today's book. The book was corrected after signing, so the figures may differ from the commune's signed report."})
	}
	return slices.Concat(notes, c.EditionNotes(), c.LevelNotes(), r.Caveats())
}
