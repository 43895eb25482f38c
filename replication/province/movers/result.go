package movers

import (
	"cmp"
	"maps"
	"slices"

	"tramxa/appliance/match"
	"tramxa/appliance/population"
	"tramxa/replication/province/borders"
)

// Result is the province at one raft index. Nobody changes it, and it holds no name of a person.
type Result struct {
	Index   uint64 // of the last command that changed it, or a later one
	Map     *borders.Map
	Missing []string // communes that have sent no book
	Balance Balance
	Moved   []Case // both sides are written; the newest first, as in the others
	Waiting []Case // the suspense list
	Doubts  []Case

	flows map[route]int
}

// Balance counts the province in two ways: Total by who is in the books, ByEvents by what
// changes the number of its people. A move inside the province changes neither.
type Balance struct {
	Communes int `json:"communes"`   // persons in all books
	OnTheWay int `json:"on_the_way"` // left for a commune that has not written them
	NotLetGo int `json:"not_let_go"` // came from a commune whose book still has them
	Untraced int `json:"untraced"`   // wait too, but were not found in that book: they count as In
	Total    int `json:"total"`      // Communes + OnTheWay − NotLetGo

	Entered  int `json:"entered"` // first registrations and corrections
	Births   int `json:"births"`
	Deaths   int `json:"deaths"`
	In       int `json:"in"`      // from outside the province, or from an unknown place
	Out      int `json:"out"`     // to there
	Settled  int `json:"settled"` // arrivals less departures whose other side is a registration or a correction
	ByEvents int `json:"by_events"`
}

// Kind says what a case is.
type Kind string

// The kinds.
const (
	Move      Kind = "move"
	Departure Kind = "departure" // without an arrival
	Arrival   Kind = "arrival"   // without a departure
	Double    Kind = "double"
)

// Proof says by what two lines were found to be one person, the strongest first.
type Proof string

// The proofs.
const (
	ByID       Proof = "id"
	ByNumber   Proof = "number"
	ByLikeness Proof = "likeness"
)

// End is one commune of a case. Its Line is zero when its books do not have the person.
type End struct {
	Commune string `json:"commune"`
	Line
	Said population.Code `json:"said,omitempty"` // an answer of package suspense
}

// Case is one person between two communes. The ends of a double are in no order.
type Case struct {
	Kind    Kind            `json:"kind"`
	From    End             `json:"from"`
	To      End             `json:"to"`
	Date    population.Date `json:"date,omitzero"`
	By      Proof           `json:"by,omitempty"`
	Reasons []match.Reason  `json:"reasons,omitempty"`

	number uint64 // of the stations' item; those of one departure share it
	seq    uint64 // of the entry that waits
}

func newestFirst(a, b Case) int {
	if x, y := a.Date, b.Date; x != y {
		return cmp.Or(cmp.Compare(y.Year, x.Year), cmp.Compare(y.Month, x.Month), cmp.Compare(y.Day, x.Day))
	}
	return cmp.Or(a.From.compare(b.From.Line), a.To.compare(b.To.Line), cmp.Compare(a.seq, b.seq))
}

// Lists names the lists of a result.
func Lists() []string { return []string{"waiting", "doubts", "moved"} }

// List returns the cases of one of Lists that concern a commune; "": all.
func (r *Result) List(name, commune string) (list []Case, ok bool) {
	cases, ok := map[string][]Case{"waiting": r.Waiting, "doubts": r.Doubts, "moved": r.Moved}[name]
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

// Sending counts the communes that have sent a book.
func (r *Result) Sending() int { return len(r.Map.Communes) - len(r.Missing) }

// Tally counts the persons about whom a commune has not answered.
type Tally struct {
	Commune, Name           string
	Coming, Claimed, Doubts int
}

func (t Tally) all() int { return t.Coming + t.Claimed + t.Doubts }

// Tallies lists the communes that have something to answer, those with most first.
func (r *Result) Tallies() (list []Tally) {
	open := map[Kind]map[string]int{Departure: {}, Arrival: {}, Double: {}}
	for _, c := range slices.Concat(r.Waiting, r.Doubts) {
		if c.Kind != Arrival && c.To.Said == 0 {
			open[c.Kind][c.To.Commune]++
		}
		if c.Kind != Departure && c.From.Said == 0 {
			open[c.Kind][c.From.Commune]++
		}
	}
	for _, c := range r.Map.Communes {
		if t := (Tally{c.Code, c.Title(), open[Departure][c.Code], open[Arrival][c.Code], open[Double][c.Code]}); t.all() > 0 {
			list = append(list, t)
		}
	}
	slices.SortStableFunc(list, func(a, b Tally) int { return b.all() - a.all() })
	return list
}

type route struct {
	from, to string
	year     int
}

// Flow is a cell of the table of origins and destinations. A code of "" is outside the province,
// or unknown. A move counts once, in the year of its departure if that is written.
type Flow struct {
	From    string `json:"from"`
	To      string `json:"to"`
	Persons int    `json:"persons"`
}

// Flows returns the cells of a year that are not empty, the largest first; 0: of all years.
func (r *Result) Flows(year int) []Flow {
	sums := make(map[route]int)
	for k, n := range r.flows {
		if year == 0 || k.year == year {
			sums[route{from: k.from, to: k.to}] += n
		}
	}
	list := make([]Flow, 0, len(sums))
	for k, n := range sums {
		list = append(list, Flow{k.from, k.to, n})
	}
	slices.SortFunc(list, func(a, b Flow) int {
		return cmp.Or(b.Persons-a.Persons, cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To))
	})
	return list
}

// Years lists the years in which somebody moved.
func (r *Result) Years() []int {
	years := make(map[int]bool)
	for k := range r.flows {
		years[k.year] = true
	}
	return slices.Sorted(maps.Keys(years))
}

// Title names a commune.
func (r *Result) Title(code string) string {
	c, _ := r.Map.Commune(code)
	c.Code = code
	return c.Title()
}
