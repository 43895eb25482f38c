package query

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/facts"
)

// A Source provides the registers of a station or a province.
type Source struct {
	Today population.Date
	// Load returns the communes and books for the months [from, to], within the borders at the end of to.
	Load func(ctx context.Context, from, to population.Period) (*Region, error)

	register *register.View // of a station; its limits apply to the counts
}

// Limited reports whether s counts only a collaborator's households and persons; see [register.View.Within].
func (s Source) Limited() bool { return s.register != nil && s.register.OnlyAreas() != nil }

// A Region is a province with its communes, or a station's single commune.
type Region struct {
	AtHub    bool
	Province string // name; "" if unknown
	Communes []Commune
	Books    []Book
	// OldBorders is the date of the borders of Communes if they differ from today's, and otherwise zero.
	OldBorders population.Date
}

// A Commune is a part of a Region. It may have any number of books.
type Commune struct {
	Code  string
	Name  string // such as "Xã Ia Grai"
	Kind  string // as in codelist.Unit; "" if unknown
	State coverage.State
}

// A Book is one station's register.
type Book struct {
	Station   uint32
	Facts     *facts.Facts
	Territory *territory.Map
	Span      coverage.Span
	// The book counts in the months [From, To] if it replaced another book or was replaced. A zero
	// bound is an open end.
	From, To population.Period
	Communes []string // codes
	// CommuneOf assigns households to Communes. It is needed only if there are several.
	CommuneOf func(household, area population.ID) string
}

// months returns the part of [from, to] in which the book counts. It is empty if first > last.
func (b *Book) months(from, to population.Period) (first, last population.Period) {
	if b.Span.First() == 0 {
		return 1, 0
	}
	return max(from, b.From, b.Span.First()), min(to, cmp.Or(b.To, to))
}

// StationSource returns the Source for a station's register. It has the limits of v, and is valid as long as v is. code
// is the commune's code and name is the name of the station.
func StationSource(v *register.View, today population.Date, code, name string) Source {
	return stationSource(v, today, code, name, facts.Of)
}

func stationSource(v *register.View, today population.Date, code, name string, factsOf func(*register.View) (*facts.Facts, error)) Source {
	return Source{Today: today, register: v, Load: func(_ context.Context, from, to population.Period) (*Region, error) {
		f, err := factsOf(v)
		if err != nil {
			return nil, err
		}
		span, err := coverage.SpanOf(v.Whole(), today)
		return &Region{
			Communes: []Commune{{code, name, kindIn(name), span.State(from, to)}},
			Books:    []Book{{Facts: f, Territory: v.Territory(), Span: span, Communes: []string{code}}},
		}, err
	}}
}

// kindIn returns the kind of commune that a name such as "Trạm y tế phường Pleiku" mentions first, or "".
func kindIn(name string) string {
	words := strings.Fields(strings.ToLower(name))
	for i, word := range words {
		switch {
		case word == "xã" && (i == 0 || words[i-1] != "thị"):
			return "xa"
		case word == "phường":
			return "phuong"
		case slices.Equal(words[i:min(i+2, len(words))], []string{"đặc", "khu"}):
			return "dac-khu"
		}
	}
	return ""
}
