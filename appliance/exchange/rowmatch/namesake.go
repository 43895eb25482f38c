package rowmatch

import (
	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
)

// A Doubt says why a row may describe a namesake of the person whom it fits.
type Doubt uint8

// The values of Doubt.
const (
	NameOnly       Doubt = iota + 1 // the name agrees with at most a year or an age, or is merely similar
	OtherNumber                     // the personal or insurance numbers differ
	OtherCommune                    // the row's address is in another commune
	UnknownCommune                  // the station cannot tell whether the row's commune is its own
)

// A Scope says whom a list may name.
type Scope uint8

// The values of Scope.
const (
	Anyone            Scope = iota // as in the list of a clinic or another office
	MostlyResidents                // as in the station's own lists; a name suffices where a namesake is improbable
	PresumedResidents              // as in a script, which cannot ask; a name with a year or an age also suffices if nearly all rows are found
	OnlyResidents                  // as the user has confirmed; a name suffices
)

// A Commune tells the addresses of the register's commune from those of others. The zero value knows only
// the former communes that the register names.
type Commune struct {
	Places *territory.Commune          // a match adds the names that its list proves
	UnitOf func(address string) uint32 // returns the code of an address's commune, or 0; may be nil
}

// CommuneOf returns the commune of station s, whose register is v.
func CommuneOf(v *register.View, s access.Station) Commune {
	c := Commune{v.Territory().Commune(s.Unit), s.UnitOf}
	c.Places.Learn(s.Place)
	return c
}

func (c Commune) isOwn(address string) population.TriState {
	var code uint32
	if address != "" && c.UnitOf != nil {
		code = c.UnitOf(address)
	}
	return c.Places.IsOwn(address, code)
}

// A tally counts the rows whose address names one commune.
type tally struct {
	rows, found int // without Optional rows
	proven      int // found by more than name, year of birth and hamlet
}

func (t tally) mostlyFound() bool { return 2*t.found > t.rows }

// learnCommunes takes a commune's name for one of the register's if most rows with that name are about its
// persons, and two of them beyond doubt. Lists often use the names of former communes.
func (m *matching) learnCommunes(rows []int) map[string]tally {
	tallies, addresses := make(map[string]tally), make(map[string]string)
	proven := make(map[population.ID]bool) // a list may have one person twice
	for _, i := range rows {
		r, e, person := m.row(i), m.chosen[i], m.out[i].Person
		name := territory.CommuneIn(r.Address)
		t := tallies[name]
		if !r.Optional {
			t.rows++
			t.found += count(person != 0)
		}
		if m.out[i].Verdict == Sure && m.rulesOutNamesake(r, e) && !proven[person] {
			t.proven++
			proven[person] = true
		}
		tallies[name] = t
		addresses[name] = r.Address
	}
	for name, t := range tallies {
		if t.proven >= 2 && t.mostlyFound() {
			m.Commune.Places.Learn(addresses[name])
		}
	}
	return tallies
}

// rulesOutNamesake reports whether more than name, year of birth and hamlet agree. A stranger from another
// commune can share those three.
func (m *matching) rulesOutNamesake(r Row, e evidence) bool {
	if e.number == agrees || e.day == agrees {
		return true
	}

	sameHome := e.house == agrees && e.place == agrees
	sameFamily := e.kin == agrees && m.hasNamedRelative(r, e.at)
	return sameHome || sameFamily
}

// doubtNamesakes gives the final verdict on rows without a household. Until then, a verdict says only that
// no other person of the register fits as well.
func (m *matching) doubtNamesakes(rows []int) {
	tallies := m.learnCommunes(rows)
	list := m.takeCensus(rows)
	for _, i := range rows {
		if r := &m.out[i]; r.Person != 0 {
			if r.Doubt = m.doubt(i, m.Scope, tallies, list); r.Doubt != 0 {
				r.Verdict = Likely
				m.offer(i, m.chosen[i].at)
			} else if m.Scope == PresumedResidents {
				r.Presumed = m.doubt(i, Anyone, tallies, list) != 0
			}
		}
	}
}

// doubt returns why row i may describe a namesake of its person, or 0.
func (m *matching) doubt(i int, scope Scope, tallies map[string]tally, list census) Doubt {
	r, e := m.row(i), m.chosen[i]
	own := m.Commune.isOwn(r.Address)
	switch {
	case e.number == agrees:
		return 0
	case e.number == against || e.card == against:
		return OtherNumber
	case own == population.No:
		return OtherCommune
	case e.kin == agrees && m.hasNamedRelative(r, e.at):
		return 0
	}

	// Find out whether the row's commune is this one. A list of residents names their commune in more than a few of its rows.
	commune := territory.CommuneIn(r.Address)
	rows := list.parts[part{commune: commune}].rows
	residents := scope == OnlyResidents || scope == PresumedResidents && list.listsResidents()
	presumed := residents && (rows > fewRows || rows == list.rows)
	unknown := own == population.Maybe && commune != "" && scope != OnlyResidents && !presumed

	// Do the same for its hamlet. A namesake may be the only row of her commune, so finding her does not show that
	// the commune is this one.
	t, unlikely := tallies[commune], list.namesakeUnlikely()
	located := own == population.Yes || commune == "" && r.Area != 0 || list.confirmsHamlet(r)
	shownByOthers := t.proven >= 2 || 2*t.found >= t.rows && (e.supported() || unlikely && 2*rows >= list.rows)
	inHamlet := e.place == agrees && (!unknown || located || shownByOthers)

	// Each area has a household 7, so that number without a place also needs the year of birth.
	sameYear := e.born == agrees || r.Aged && e.plausible
	numberSuffices := r.Hamlet == "" && !unknown && (sameYear || len(m.addressed(&r, silent)) == 1)
	byHousehold := e.house == agrees && (inHamlet || numberSuffices)
	byHamlet := inHamlet && !r.WeakHamlet && m.out[i].Verdict == Sure && (located || unlikely)
	byName := scope == OnlyResidents || residents && sameYear || scope != Anyone && unlikely
	switch {
	case byHousehold:
		return 0
	case unknown && !inHamlet:
		return UnknownCommune
	case e.day == agrees && e.name, byHamlet, byName:
		return 0
	}
	return NameOnly
}
