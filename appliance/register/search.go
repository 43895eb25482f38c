package register

import (
	"cmp"
	"slices"

	"tramxa/appliance/population"
)

// Query holds the parameters of a search. Zero fields do not filter.
type Query struct {
	// Text is the user's input: words or word prefixes of a name, with or without tones; a date
	// or year of birth (05/03/1980, 1980), which also matches partial dates; a household number
	// (12, hộ 12, 12.1), optionally with its area (3-12); or a personal identification or
	// insurance number. A name may be combined with a year.
	Text   string
	Active bool // only persons who are currently registered
	Limit  int  // maximum number of hits; 0 means 50
	Offset int  // number of hits to skip
}

// Rank is the quality of a match. Lower is better.
type Rank uint8

// The values of Rank, best match first.
const (
	RankNumber    Rank = 0 // identification or insurance number
	RankHousehold Rank = 1 // household number
	RankExact     Rank = 2 // full name, with tones
	RankTones     Rank = 3 // all words with their tones
	RankFolded    Rank = 4 // all words without tones
	RankVariant   Rank = 5 // after merging i/y and the prefixes of highland names
	RankBirth     Rank = 6 // birth date only
	RankYear      Rank = 7 // birth date only, recorded less precisely than in the query
)

// Hit is one person in the results of a search.
type Hit struct {
	Person    *population.Person
	Household *population.Household // the current one, nil when there is none
	Rank      Rank
}

// Limits of a search.
const (
	defaultHits = 50
	maxHits     = 300   // matches ranked; the first in index order are used
	maxSeen     = 5000  // candidates examined
	maxWord     = 50000 // index rows read for a one-word query
	maxQuery    = 200   // bytes of text
	maxWords    = 8
)

// Search returns the persons that match q, ordered by rank, active persons first, then by given
// name, full name and id. Members of a household found by number are in sheet order. more
// reports whether further hits exist. Full-name matches are found however many names match only
// by prefix.
func (v *View) Search(q Query) (hits []Hit, more bool, err error) {
	t := parseText(q.Text)
	found, cut, err := v.find(t)
	if err != nil {
		return nil, false, err
	}
	for _, f := range found {
		h := Hit{Person: v.Person(f.id), Rank: f.rank}
		if h.Person == nil || !t.matches(&h) || q.Active && !h.Person.Active() {
			continue
		}
		if len(hits) >= maxHits && !f.whole {
			cut = true
			break
		}
		hits = append(hits, h)
	}
	hits, rest := page(rankHits(hits), q)
	for i := range hits {
		v.loadHousehold(&hits[i])
	}
	return hits, cut || rest, v.Err()
}

// FindPersons returns up to limit persons that Search finds for text.
func (v *View) FindPersons(text string, active bool, limit int) (list []*population.Person, err error) {
	hits, _, err := v.Search(Query{Text: text, Active: active, Limit: limit})
	for _, h := range hits {
		list = append(list, h.Person)
	}
	return list, err
}

// HouseholdsByNumber returns the households that match s, which has the syntax of
// [ParseHouseholdQuery].
func (v *View) HouseholdsByNumber(s string) ([]population.ID, error) {
	area, n, ok := ParseHouseholdQuery(s)
	if !ok {
		return nil, v.Err()
	}
	ids, err := v.sheets(area, n)
	if err != nil {
		return nil, err
	}
	return ids, v.Err()
}

// ParseHouseholdQuery parses search text that consists only of a household number: 12, hộ 12,
// 12.1 or 3-12. area is 0 if s has no area number. ok is false for a number that could be a
// year of birth.
func ParseHouseholdQuery(s string) (area uint32, n population.HouseholdNumber, ok bool) {
	t := parseText(s)
	return t.area, t.sheet, t.sheet.Number != 0 && t.born.Year == 0 && len(t.words) == 0
}

func (v *View) loadHousehold(h *Hit) {
	if at := h.Person.Household(); at != 0 && h.Household == nil {
		h.Household = v.Household(at)
	}
}

func rankHits(hits []Hit) []Hit {
	type keyed struct {
		hit              Hit
		out, at          int
		given, all, full string
	}
	list := make([]keyed, len(hits))
	for i, h := range hits {
		k := keyed{hit: h, given: population.PlainNameKey(population.GivenName(h.Person.Name)),
			all: population.PlainNameKey(h.Person.Name), full: population.StrictNameKey(h.Person.Name)}
		if !h.Person.Active() {
			k.out = 1
		}
		if h.Rank == RankHousehold {
			k.at = i + 1 // keep the order of the sheet
		}
		list[i] = k
	}
	slices.SortFunc(list, func(a, b keyed) int {
		return cmp.Or(cmp.Compare(a.hit.Rank, b.hit.Rank), cmp.Compare(a.out, b.out), cmp.Compare(a.at, b.at),
			cmp.Compare(a.given, b.given), cmp.Compare(a.all, b.all), cmp.Compare(a.full, b.full),
			cmp.Compare(a.hit.Person.ID, b.hit.Person.ID))
	})
	for i := range list {
		hits[i] = list[i].hit
	}
	return hits
}

func page(hits []Hit, q Query) (out []Hit, rest bool) {
	limit := q.Limit
	if limit <= 0 {
		limit = defaultHits
	}
	if q.Offset > 0 {
		hits = hits[min(q.Offset, len(hits)):]
	}
	if len(hits) > limit {
		return hits[:limit], true
	}
	return hits, false
}
