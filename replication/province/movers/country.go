package movers

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"unique"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/journal"
	"tramxa/appliance/match"
	"tramxa/appliance/population"
)

// A Country applies a hub's matching rules to the registers of all provinces. Its caller selects the
// candidate pairs and passes them in batches, so that no batch needs the whole population in memory.
//
// Station numbers and ids are unique only within a province. So in the arguments of a Country, a
// journal.Station is a key of Books.
type Country struct {
	Books    map[journal.Station]*CountryBook // the keys must be in order of province and station
	Communes map[string]*CountryCommune       // by current or former code
}

// A CountryBook is a current register.
type CountryBook struct {
	Province int
	Place    string                     // the province's name
	Station  journal.Station            // its number in the province
	Communes []string                   // current codes
	Opened   population.Date            // zero if unknown; its commune is then not asked about unmatched moves
	From     population.Period          // the first month in which it counts, if it replaced another book
	Answers  map[uint64]population.Code // by question number
}

// A CountryCommune is a current commune.
type CountryCommune struct {
	Code     string
	Province int
	Place    string // the names of commune and province
	Books    []journal.Station
}

// A Record is what the nation has of one person in one register.
type Record struct {
	unmatched.Person
	Commune                            string
	MotherName, FatherName, SpouseName string
	Resident                           bool    // present, and not a visitor
	Merged                             bool    // a duplicate within its own register
	Events                             []Event // in order of time
	Slips                              []SlipUse
	Stays                              []population.Stay // as a usual resident, in order; without households and entries
}

// An Event is a person's departure, arrival or death.
type Event struct {
	Kind   Kind
	Seq    uint64
	Date   population.Date
	Period population.Period
	Unit   uint32 // the other commune; 0 if unknown
}

// A SlipUse is a moving slip or handover that lists a person.
type SlipUse struct {
	Given  bool
	Seq    uint64
	Slip   population.ID // 0 if nothing was printed
	Digest []byte
	Unit   uint32
}

// Match returns p in the form that package match compares.
func (p *Record) Match() match.Person {
	return match.Person{Name: p.Name, Sex: p.Sex, Born: p.Born, Number: p.Number,
		Mother: match.Kin{Name: p.MotherName}, Father: match.Kin{Name: p.FatherName}, Spouse: match.Kin{Name: p.SpouseName}}
}

// Settle returns the moves and open cases between provinces among records, and the duplicates and deaths
// within a province that have an equal number. It also counts the surplus records. Every candidate for a
// person in records must be in records too.
func (c *Country) Settle(records map[PersonRef]*Record, candidates [][2]PersonRef) ([]Finding, Surplus) {
	in := countryScope{c, records}
	s := settlement{
		scope:  in,
		Result: &Result{},
		books:  in.books(),
		pairs:  make(map[pair]match.PairEvidence),
		// Among a hundred million persons, similarity counts only where one side names the other's commune.
		amongMovers: math.Inf(1),
		amongAll:    math.Inf(1),
	}
	for _, p := range candidates {
		if p := pairOf(p[0], p[1]); p[0].Station != p[1].Station && records[p[0]] != nil && records[p[1]] != nil {
			s.pairs[p] = weighPair(records[p[0]].Match(), records[p[1]].Match())
		}
	}
	s.run()
	var list []Finding
	for _, m := range slices.Concat(s.Moved, s.Waiting, s.Doubts) {
		f := in.finding(m)
		within := f.From.Province == f.To.Province
		if within && f.Kind == Arrival { // the hub asks about it; here it only counts twice
			f.Kind = Duplicate
			f.Number = numberOf(nationPrefix, Duplicate, uint64(f.To.Person), f.Number, fmt.Sprint(f.To.Province))
		} else if within {
			f.Number = numberOf(nationPrefix, Duplicate, 0, f.Number, fmt.Sprint(f.To.Province))
		}
		// Within a province, the batch may lack a mover's other record.
		certain := (f.Kind == Duplicate || f.Kind == Death) && slices.Contains(f.Reasons, match.NumberSame)
		if !areStrangers(f.Reasons) && (!within || certain) {
			list = append(list, f)
		}
	}
	return list, s.Surplus
}

// countryScope is the scope of one batch of a Country.
type countryScope struct {
	*Country
	records map[PersonRef]*Record
}

// books returns a summary of every register, with the persons of the batch.
func (c countryScope) books() map[journal.Station]*book {
	books := make(map[journal.Station]*book, len(c.Books))
	for key, b := range c.Books {
		books[key] = &book{station: key, opened: dayOf(b.Opened), from: b.From, answers: b.Answers}
	}
	for x, p := range c.records {
		b, l := books[x.Station], line{id: x.Person}
		for i, e := range p.Events {
			l.until = dayOf(e.Date)
			if e.Kind == Death {
				l.marks |= died
				continue
			}
			out := e.Kind == Departure
			if !out { // unless the person is resident or leaves again, a correction removed the person
				l.until = 0
			}
			b.legs = append(b.legs, leg{id: x.Person, seq: e.Seq, place: unique.Make(place{unit: e.Unit}), day: dayOf(e.Date), period: e.Period,
				out: out, over: out && (i+1 < len(p.Events) || p.Resident || p.Merged)})
		}
		for _, stay := range p.Stays {
			if stay.In != population.CauseArrival && stay.In != population.CauseMoved {
				l.entered++
			}
		}
		n := len(p.Stays)
		if p.Resident {
			l.until = stillHere
		} else if n > 0 && p.Stays[n-1].Out == population.CauseOut && !l.dead() {
			l.until = 0
		} else if n > 0 && p.Stays[n-1].Out == population.CauseMoved { // to another station of the commune, which is no event
			l.until = dayOf(p.Stays[n-1].To)
		}
		b.lines = append(b.lines, l)
	}
	for _, b := range books {
		b.lines = replace(nil, b.lines, nil, func(l line) population.ID { return l.id })
		b.legs = replace(nil, b.legs, nil, func(l leg) population.ID { return l.id })
	}
	return books
}

func (c countryScope) stays(x PersonRef) []population.Stay { return c.records[x].Stays }

func (c countryScope) death(x PersonRef) (population.Date, uint64) {
	events := c.records[x].Events
	e := events[slices.IndexFunc(events, func(e Event) bool { return e.Kind == Death })]
	return e.Date, e.Seq
}

// finding returns m with its persons' details, and with the stations' numbers in their provinces.
func (c countryScope) finding(m Case) Finding {
	f := Finding{DetailedCase: DetailedCase{Case: m}, Number: m.number, Seq: m.seq, Year: m.year}
	f.From, f.To = c.Locate(m.From), c.Locate(m.To)
	if f.By == ByID {
		f.By = ByHandover
		if c.shareSlip(m.From.PersonRef, m.To.PersonRef) {
			f.By = BySlip
		}
	}
	if p := c.records[m.To.PersonRef]; p != nil && m.Kind != Move {
		f.AtTo = brief(p.Person)
	}
	switch p := c.records[m.From.PersonRef]; {
	case p == nil, m.Kind == Move:
	case m.Kind != Departure:
		f.AtFrom = brief(p.Person)
	default:
		f.AtFrom = p.Person
		for _, use := range p.Slips {
			if use.Given && use.Seq > m.seq {
				f.Slip, f.Digest = use.Slip, use.Digest
			}
		}
	}
	return f
}

// shareSlip reports whether one of two persons is on a printed slip from which the other was registered.
func (c countryScope) shareSlip(a, b PersonRef) bool {
	x, y := c.records[a], c.records[b]
	return x != nil && y != nil && slices.ContainsFunc(x.Slips, func(u SlipUse) bool {
		return u.Slip != 0 && slices.ContainsFunc(y.Slips, func(v SlipUse) bool { return v.Slip == u.Slip && v.Given != u.Given })
	})
}

// Locate returns e with its province and place, and with the station's number in the province.
func (c *Country) Locate(e Side) Side {
	if commune := c.Communes[e.Commune]; commune != nil {
		e.Province, e.Place = commune.Province, commune.Place
	}
	if b := c.Books[e.Station]; b != nil {
		e.Station = b.Station
		if e.Province != b.Province { // two hubs claim the commune
			e.Province, e.Place = b.Province, b.Place
		}
	}
	return e
}

func (c countryScope) commune(h unique.Handle[place]) string { return c.current(h.Value().unit) }

// current returns the current code of a commune, or "" if no hub has it.
func (c *Country) current(unit uint32) string {
	if commune := c.Communes[fmt.Sprintf("%05d", unit)]; commune != nil {
		return commune.Code
	}
	return ""
}

func (c countryScope) communesOf(s journal.Station) []string { return c.Books[s].Communes }

func (c countryScope) stationsOf(e Side) []journal.Station {
	if e.Station != 0 {
		return []journal.Station{e.Station}
	}
	if commune := c.Communes[e.Commune]; commune != nil {
		return commune.Books
	}
	return nil
}

func (c countryScope) end(x PersonRef) Side { return Side{Commune: c.records[x].Commune, PersonRef: x} }

// sameID accepts equal ids within a province. Between provinces it requires a slip or handover that
// lists both persons. The receiving station replaces an id that it already uses, so their data may stand
// in for the id.
func (c countryScope) sameID(a, b PersonRef) bool {
	if c.Books[a.Station].Province == c.Books[b.Station].Province && a.Person == b.Person {
		return true
	}
	x, y := c.records[a], c.records[b]
	facts := func(p *Record) population.Facts {
		return population.Facts{Name: p.Name, Sex: p.Sex, Born: p.Born, Number: p.Number}
	}
	return (c.handedOver(a, b) || c.handedOver(b, a)) && (a.Person == b.Person || match.IsSamePerson(facts(x), facts(y)))
}

// handedOver reports whether the person to was registered from a slip that lists the person from, or
// from the handover that the nation relayed for a departure of that person.
func (c countryScope) handedOver(from, to PersonRef) bool {
	names := func(unit uint32, x PersonRef) bool { return slices.Contains(c.communesOf(x.Station), c.current(unit)) }
	for _, taken := range c.records[to].Slips {
		switch {
		case taken.Given:
		case len(taken.Digest) > 0:
			if slices.ContainsFunc(c.records[from].Slips, func(g SlipUse) bool { return g.Given && bytes.Equal(g.Digest, taken.Digest) }) {
				return true
			}
		case names(taken.Unit, from):
			if slices.ContainsFunc(c.records[from].Slips, func(g SlipUse) bool { return g.Given && g.Slip == taken.Slip }) ||
				slices.ContainsFunc(c.records[from].Events, func(e Event) bool { return e.Kind == Departure && names(e.Unit, to) }) {
				return true
			}
		}
	}
	return false
}

// legNumber and pairNumber return the hub's numbers for cases within a province, so that the answers to
// the hub's questions count here too.
func (c countryScope) legNumber(kind Kind, at journal.Station, seq uint64, commune string) uint64 {
	b := c.Books[at]
	if c.Communes[commune].Province == b.Province {
		return provinceScope{}.legNumber(kind, b.Station, seq, commune)
	}
	return numberOf(nationPrefix, kind, uint64(b.Station), seq, fmt.Sprintf("%d %s", b.Province, commune))
}

func (c countryScope) pairNumber(kind Kind, p pair) uint64 {
	a, b := c.Books[p[0].Station], c.Books[p[1].Station]
	if a.Province == b.Province {
		return provinceScope{}.pairNumber(kind, pair{{a.Station, p[0].Person}, {b.Station, p[1].Person}})
	}
	return numberOf(nationPrefix, kind, uint64(p[0].Person), uint64(p[1].Person), fmt.Sprintf("%d %d %d %d", a.Province, a.Station, b.Province, b.Station))
}

func (countryScope) answer(b *book, number uint64) population.Code { return b.answers[number] }
