package dashboard

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// CoveragePath is the path of the hub's list of communes by coverage state.
const CoveragePath = "/pham-vi"

// readCoverage reads the states of the communes, and renames the province if some have not joined.
func (v *view) readCoverage() (err error) {
	if v.cover, err = v.readCover(v.months, ""); err != nil || v.hamlets {
		return err
	}
	region := *v.land.Region
	switch {
	case v.land.Level == coverage.Province && v.cover.States.Level.OfProvinces():
		// An edition or a province's form is the only part of a nation's sum, whose title is "the whole country".
		region.Name = v.cover.Place
	case v.cover.States.NotJoined > 0 || v.land.Name == "" || v.land.Level != coverage.Province:
		region.Name = v.cover.States.Title(region.Name).In(v.Lang)
	}
	v.land.Region = &region
	if v.place.Code == "" {
		v.place.Name = v.land.Name
	}
	return nil
}

// coverOf is like readCover, but reuses the result of readCoverage.
func (v *view) coverOf(m report.Months, code string) (report.Cover, error) {
	if m == v.months && code == "" {
		return v.cover, nil
	}
	return v.readCover(m, code)
}

// readCover is like Data.Coverage, but the whole region's coverage counts carried totals and paper reports.
func (v *view) readCover(m report.Months, code string) (report.Cover, error) {
	if r := v.reportOf(v.land.Place, m); code == "" && exceedsBooks(r) && r.Cover != nil {
		return *r.Cover, nil
	}
	return v.land.Coverage(m, code)
}

// coverLabel sums up the notes in a few words.
func (v *view) coverLabel() string {
	if v.place.Code == "" && !v.hamlets && v.cover.States.Total() > 1 {
		label := v.Text("atlas.cover", "n", v.cover.States.Reported(), "of", v.cover.States.Total())
		if n := v.signedEdition(); n != 0 {
			label += ", " + v.Text("atlas.signed", "n", n)
		}
		return label
	}
	state, _, _ := strings.Cut(cmp.Or(v.stateOf(v.place), coverage.Closed.Label().In(v.Lang)), ";")
	first, size := utf8.DecodeRuneInString(state)
	return string(unicode.ToUpper(first)) + state[size:]
}

// notes returns sentences on the completeness of the data. It also sets v.partial and v.shortNotes.
func (v *view) notes() (notes []string, err error) {
	v.shortNotes = make(map[string]string)
	for _, m := range []report.Months{v.months, v.compared} {
		if m.From == 0 {
			continue
		}
		if m == v.months && v.cover.OnPaper(v.place.Code) { // the state of its books would call it not joined
			v.partial = v.lacksPart(v.place, m)
			notes = append(notes, v.period(m)+": "+v.stateOf(v.place)+".")
			continue
		}
		c, err := v.coverOf(m, v.place.Code)
		if err != nil {
			return nil, err
		}
		v.partial = v.partial || c.Reported() < c.Communes || len(c.Unconfirmed) > 0
		banner := c.States.Banner().In(v.Lang)
		first, size := utf8.DecodeRuneInString(banner)
		notes = append(notes, v.period(m)+": "+string(unicode.ToLower(first))+banner[size:])
		short := v.shorten(c).LevelNotes()
		for i, n := range c.LevelNotes() {
			if text := (i18n.Text{Vi: n.Vi, En: n.En}).In(v.Lang); !slices.Contains(notes, text) {
				notes = append(notes, text)
				v.shortNotes[text] = i18n.Text{Vi: short[i].Vi, En: short[i].En}.In(v.Lang)
			}
		}
	}
	if !v.borders.IsZero() {
		notes = append(notes, v.Text("atlas.in_borders", "day", v.Date(v.borders)))
	} else if v.bordersChangedSince(min(v.months.To, cmp.Or(v.compared.To, v.months.To))) {
		notes = append(notes, v.Text("atlas.in_current_borders", "day", v.Date(v.land.Today)))
	}
	merged, err := v.partMissingNotes()
	if err != nil {
		return nil, err
	}
	notes = append(notes, merged...)
	s := v.sum(v.place, v.months)
	notes = append(notes, v.extentNotes(s.Extent)...)
	if s.ClosedMonths > 0 && (s.Unclosed > 0 || s.Extent.Open) && !v.booksArePart() {
		notes = append(notes, v.Text("atlas.closed_only"))
	}
	if s.HasLateRegistration() {
		notes = append(notes, v.Text("atlas.growing"))
	}
	if note := v.rangeNote(); note != "" {
		notes = append(notes, note)
	}
	return append(notes, v.basisNotes()...), nil
}

// shorten returns c with only the first few names in each list that its LevelNotes show.
func (v *view) shorten(c report.Cover) report.Cover {
	const maxNames = 3
	cut := func(list []report.Commune) []report.Commune {
		if len(list) > maxNames+1 {
			rest := v.Text("atlas.more_places", "n", len(list)-maxNames)
			list = slices.Clone(list[:maxNames])
			list[maxNames-1].Name += " " + rest
		}
		return list
	}
	c.Missing = cut(slices.DeleteFunc(slices.Clone(c.Missing), func(m report.Commune) bool { return c.ByCommune[m.Code] != coverage.NotJoined || c.OnPaper(m.Code) }))
	c.Unconfirmed = cut(c.Unconfirmed)
	return c
}

// bordersChangedSince reports whether communes have merged or split between the month end and today.
func (v *view) bordersChangedSince(end population.Period) bool {
	return slices.ContainsFunc(v.land.BorderChanges, func(d population.Date) bool {
		return population.PeriodOf(d) > end && d.Days() <= v.land.Today.Days()
	})
}

// partMissingNotes says which of the selected communes have absorbed one that has no book.
func (v *view) partMissingNotes() ([]string, error) {
	const maxNames = 5
	if v.land.PartMissing == nil || len(v.land.BorderChanges) == 0 {
		return nil, nil
	}
	codes, err := v.land.PartMissing(v.months)
	var names []string
	for _, code := range codes {
		if p, ok := v.land.Find(code); ok && !v.cover.OnPaper(code) && (v.place.Code == "" || v.place.Code == code) {
			names = append(names, p.Name)
		}
	}
	if names == nil {
		return nil, err
	}
	if len(names) > maxNames {
		names = append(names[:maxNames], "…")
	}
	return []string{v.Text("atlas.part_missing", "names", strings.Join(names, ", "))}, err
}

// extentNotes says which months and events the figures leave out.
func (v *view) extentNotes(e indicator.Extent) (notes []string) {
	if len(v.place.Books) == 1 && v.place.NumBooks() == 1 && !v.land.Level.OfProvinces() {
		span := v.place.Books[0].Span
		if e.Late > 0 {
			notes = append(notes, v.Text("atlas.begun", "month", span.First().Vi()))
		}
		switch {
		case e.Books > 0 && span.Last < span.First():
			notes = append(notes, v.Text("atlas.never_reported"))
		case e.Silent > 0 && span.Last < v.end():
			notes = append(notes, v.Text("atlas.silent_since", "month", span.Last.Vi()))
		}
		if gaps := span.GapsIn(v.months.From, v.months.To); gaps != nil {
			notes = append(notes, v.Text("atlas.gaps", "n", len(gaps), "month", gaps[0].Vi()))
		}
	} else {
		if e.Late > 0 {
			notes = append(notes, v.Text("atlas.late_books", "n", e.Late))
		}
		if e.Silent > 0 {
			notes = append(notes, v.Text("atlas.silent_books", "n", e.Silent, "of", e.Books, "persons", v.disclosed("", e.SilentPersons).Text))
		}
		if e.WithGaps > 0 {
			notes = append(notes, v.Text("atlas.gap_books", "n", e.WithGaps, "of", e.Books))
		}
	}
	if e.Backlog > 0 {
		notes = append(notes, v.Text("atlas.backlog", "n", v.disclosed("", e.Backlog).Text))
	}
	return notes
}

// coverageLink returns the link from the banner to the list of communes, if there is one.
func (v *view) coverageLink() link {
	if v.hamlets || v.cover.Communes == 0 {
		return link{}
	}
	return v.link("atlas.coverage_list", CoveragePath, "ky", v.months.String(), "noi", "", "chi-so", "")
}

// noneClosed reports whether the selected place has books, but no closed month in m and so no rates.
func (v *view) noneClosed(m report.Months) bool {
	s := v.sum(v.place, m)
	return s.Extent.Books > 0 && s.ClosedMonths == 0 && !v.rate(named("birth_rate"), v.place, m).Known
}

// stateOf returns the label of p's coverage state, or "" if p has closed the selected months. At a district
// it also says whether the province has yet to confirm them.
func (v *view) stateOf(p indicator.Place) string {
	state := cmp.Or(v.cover.ByCommune[p.Code], v.cover.States.State())
	if v.hamlets && v.sum(p, v.months).Extent.Partial() {
		state = coverage.Partial
	}
	var labels []string
	switch paper := v.cover.OnPaper(p.Code) || p.Code == "" && v.cover.States.Paper > 0; {
	case paper && v.lacksPart(p, v.months):
		labels = append(labels, v.land.Level.Label(coverage.Partial).In(v.Lang), v.Text("atlas.on_paper"))
	case paper:
		labels = append(labels, v.Text("atlas.on_paper"))
	case state != coverage.Closed:
		labels = append(labels, v.land.Level.Label(state).In(v.Lang))
	}
	if v.cover.IsUnconfirmed(p.Code) {
		labels = append(labels, v.Text("atlas.unconfirmed"))
	}
	return strings.Join(labels, "; ")
}
