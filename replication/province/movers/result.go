package movers

import (
	"cmp"
	"maps"
	"slices"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/match"
	"tramxa/appliance/population"
	"tramxa/replication/province/borders"
)

// Result holds the province's moves and population balance at one raft index. It is immutable
// and contains no names of persons.
type Result struct {
	Index   uint64 // of the last command that changed it, or a later one
	Map     *borders.Map
	Missing []string // communes that have sent no register
	Balance Balance
	Moved   []Case // matched moves; all lists are newest first
	Waiting []Case // unmatched moves
	Doubts  []Case // persons who are not counted exactly once: Duplicate, Death, DeathTwice and Lost
	Abroad  []Case // open cases with other provinces, from the nation; Balance does not depend on them
	Surplus Surplus

	flows map[route]int
}

// Balance counts the province's population in two ways: Total from the persons in the
// registers, and ByEvents from births, deaths and migration. A move within the province changes
// neither.
type Balance struct {
	Communes int `json:"communes"`   // persons in all books
	OnTheWay int `json:"on_the_way"` // left for a commune that has not recorded their arrival
	NotLetGo int `json:"not_let_go"` // arrived from a commune that has not recorded their departure
	Untraced int `json:"untraced"`   // arrived, but not found in the origin's register; included in In
	Total    int `json:"total"`      // Communes + OnTheWay − NotLetGo

	Entered  int `json:"entered"` // first registrations and corrections
	Births   int `json:"births"`
	Deaths   int `json:"deaths"`
	In       int `json:"in"`      // from outside the province, or from an unknown place
	Out      int `json:"out"`     // to outside the province, or to an unknown place
	Settled  int `json:"settled"` // arrivals minus departures whose counterpart is a registration or a correction
	ByEvents int `json:"by_events"`
}

// A Kind says whether a Case is a matched move, an unmatched departure or arrival, or another
// disagreement between two registers.
type Kind string

// The values of Kind.
const (
	Move       Kind = "move"
	Departure  Kind = "departure" // without an arrival
	Arrival    Kind = "arrival"   // without a departure
	Duplicate  Kind = "double"
	Death      Kind = "death"       // recorded by From, while the person is in the register of To
	DeathTwice Kind = "death_twice" // counted by both
	Lost       Kind = "lost"        // From has let the person go, and no register counts the person
	Slip       Kind = "slip"        // a moving slip that From issued and To accepted; only in a [Finding]
)

// Evidence is the basis on which persons in two registers were matched.
type Evidence string

// The values of Evidence, strongest first.
const (
	ByID         Evidence = "id"
	BySlip       Evidence = "slip"     // between provinces, where an id proves nothing
	ByHandover   Evidence = "handover" // likewise, but relayed without a printed slip
	ByNumber     Evidence = "number"
	BySimilarity Evidence = "likeness"
)

// A Side is one of the two communes in a move or duplicate. PersonRef is zero if it lacks the person.
type Side struct {
	Commune string `json:"commune"`
	PersonRef
	Said population.Code `json:"said,omitempty"` // the station's answer; see package unmatched
	// TwoPersons reports that the station answered "two persons" while both records have one personal number.
	// Said is then 0, because older releases take any answer in an open case for "lives here".
	TwoPersons bool `json:"two_persons,omitempty"`

	// Province and Place are set only by the nation. A hub has them only for the side in another province.
	Province int    `json:"province,omitempty"`
	Place    string `json:"place,omitempty"` // the names of commune and province
}

// Case is a move or suspected duplicate of one person between two communes. The sides of a
// duplicate are unordered.
type Case struct {
	Kind    Kind            `json:"kind"`
	From    Side            `json:"from"`
	To      Side            `json:"to"`
	Date    population.Date `json:"date,omitzero"`
	By      Evidence        `json:"by,omitempty"`
	Reasons []match.Reason  `json:"reasons,omitempty"`
	// Both reports, for Lost, that To has let the person go too.
	Both bool `json:"both,omitempty"`
	// Unreported reports, for Death, that no report counts the death, because it is a visitor's.
	Unreported bool `json:"unreported,omitempty"`

	number  uint64 // item number in the stations' lists; shared by the persons of one departure
	seq     uint64 // of the unmatched entry
	arrival uint64 // of a matched move: its entry in the register of To
	year    int    // in which a move counts

	far *Finding // the source of a case in Result.Abroad
}

// asksTo reports whether the commune To is told about c. One that denied an arrival must not retain the
// persons' data.
func (c *Case) asksTo() bool { return c.To.Said != unmatched.Denied && (c.Kind != Lost || c.Both) }

func newestFirst(a, b Case) int {
	if x, y := a.Date, b.Date; x != y {
		return cmp.Or(cmp.Compare(y.Year, x.Year), cmp.Compare(y.Month, x.Month), cmp.Compare(y.Day, x.Day))
	}
	return cmp.Or(a.From.compare(b.From.PersonRef), a.To.compare(b.To.PersonRef), cmp.Compare(a.seq, b.seq))
}

// ListNames returns the list names that [Result.List] accepts.
func ListNames() []string { return []string{"waiting", "doubts", "miscounted", "moved", "abroad"} }

// List returns the moves or duplicates in the named list (see ListNames) that involve
// a commune, or all of them if commune is "". The list "miscounted" is r.Doubts, and "doubts" has only
// its cases of kind Duplicate. ok is false for an unknown name.
func (r *Result) List(name, commune string) (list []Case, ok bool) {
	cases, ok := map[string][]Case{"waiting": r.Waiting, "doubts": r.Doubts, "miscounted": r.Doubts, "moved": r.Moved, "abroad": r.Abroad}[name]
	if name == "doubts" {
		cases = slices.DeleteFunc(slices.Clone(cases), func(c Case) bool { return c.Kind != Duplicate })
	}
	if commune == "" {
		return cases, ok
	}
	for _, c := range cases {
		if c.From.Commune == commune || c.To.Commune == commune {
			list = append(list, c)
		}
	}
	return list, ok
}

// Sending returns the number of communes that have sent a register.
func (r *Result) Sending() int { return len(r.Map.Communes) - len(r.Missing) }

// An UnansweredCount counts the questions about moves and duplicates that a commune has not answered.
type UnansweredCount struct {
	Commune, Name           string
	Coming, Claimed, Doubts int
}

func (t UnansweredCount) all() int { return t.Coming + t.Claimed + t.Doubts }

// UnansweredCounts returns the communes with unanswered questions, those with the most first.
func (r *Result) UnansweredCounts() (list []UnansweredCount) {
	open := map[Kind]map[string]int{Departure: {}, Arrival: {}, Duplicate: {}}
	for _, c := range slices.Concat(r.Waiting, r.Doubts) {
		kind := c.Kind
		if open[kind] == nil {
			kind = Duplicate
		}
		if c.Kind != Arrival && c.asksTo() && c.To.Said == 0 {
			open[kind][c.To.Commune]++
		}
		if c.Kind != Departure && c.From.Said == 0 {
			open[kind][c.From.Commune]++
		}
	}
	for _, c := range r.Map.Communes {
		if t := (UnansweredCount{c.Code, c.Title(), open[Departure][c.Code], open[Arrival][c.Code], open[Duplicate][c.Code]}); t.all() > 0 {
			list = append(list, t)
		}
	}
	smallsort.StableFunc(list, func(a, b UnansweredCount) int { return b.all() - a.all() })
	return list
}

type route struct {
	from, to string
	year     int
}

// Flow is one cell of the origin-destination table. An empty code means outside the province or
// unknown. A move counts once, in the year of its departure if that is recorded.
type Flow struct {
	From    string `json:"from"`
	To      string `json:"to"`
	Persons int    `json:"persons"`
}

// Flows returns the number of movers between communes in a year, or in all years if it is 0, largest first.
func (r *Result) Flows(year int) []Flow {
	sums := make(map[route]int)
	for k, n := range r.flows {
		if (year == 0 || k.year == year) && k.from != k.to {
			sums[route{from: k.from, to: k.to}] += n
		}
	}
	list := make([]Flow, 0, len(sums))
	for k, n := range sums {
		list = append(list, Flow{k.from, k.to, n})
	}
	SortFlows(list)
	return list
}

// SortFlows sorts flows, largest first.
func SortFlows(list []Flow) {
	smallsort.Func(list, func(a, b Flow) int {
		return cmp.Or(b.Persons-a.Persons, cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To))
	})
}

// Years returns the years that have moves, in ascending order.
func (r *Result) Years() []int {
	years := make(map[int]bool)
	for k := range r.flows {
		years[k.year] = true
	}
	return slices.Sorted(maps.Keys(years))
}

// Title returns the display name of a commune.
func (r *Result) Title(code string) string {
	c, _ := r.Map.Commune(code)
	c.Code = code
	return c.Title()
}

// PlaceOf returns the display name of a side's commune, with its province if that is another.
func (r *Result) PlaceOf(e Side) string {
	if e.Province != 0 {
		return e.Place
	}
	return r.Title(e.Commune)
}
