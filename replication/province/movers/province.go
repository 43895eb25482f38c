package movers

import (
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
)

// provinceScope is the scope of a hub's own registers.
type provinceScope struct {
	*gazetteer
	result *Result
	regs   registers
	books  map[journal.Station]*book
}

func (p provinceScope) communesOf(s journal.Station) []string { return p.result.Map.Of(s).Communes }
func (p provinceScope) stationsOf(e Side) []journal.Station   { return p.result.stations(e) }
func (provinceScope) sameID(a, b PersonRef) bool              { return a.Person == b.Person }

func (p provinceScope) end(x PersonRef) Side {
	share := p.result.Map.Of(x.Station)
	if share.Commune != "" {
		return Side{Commune: share.Commune, PersonRef: x}
	}
	var home population.ID
	if p := p.regs.of(x.Station).Person(x.Person); p != nil && p.Exists() {
		home = p.Stays[len(p.Stays)-1].Household
	}
	return Side{Commune: share.Household(home), PersonRef: x}
}

func (provinceScope) legNumber(kind Kind, at journal.Station, seq uint64, commune string) uint64 {
	return numberOf(hubPrefix, kind, uint64(at), seq, commune)
}

func (provinceScope) pairNumber(kind Kind, p pair) uint64 {
	return numberOf(hubPrefix, kind, uint64(p[0].Person), uint64(p[1].Person), fmt.Sprintf("%d %d", p[0].Station, p[1].Station))
}

func (p provinceScope) answer(b *book, number uint64) population.Code {
	return b.answer(p.regs.of(b.station), number)
}

func (p provinceScope) stays(x PersonRef) []population.Stay {
	return p.books[x.Station].staysOf(p.regs.of(x.Station), x.Person)
}

func (p provinceScope) death(x PersonRef) (population.Date, uint64) {
	if p := p.regs.of(x.Station).Person(x.Person); p != nil && p.Exists() {
		return p.Died, p.Stays[len(p.Stays)-1].ToSeq
	}
	return population.Date{}, 0
}
