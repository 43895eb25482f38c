package movers

import (
	"cmp"
	"context"
	"maps"

	"tramxa/appliance/journal"
	"tramxa/appliance/match"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/replication/fsm"
)

// PersonRef identifies a person in a station's register.
type PersonRef struct {
	Station journal.Station `json:"station,omitempty"`
	Person  population.ID   `json:"person,omitempty"`
}

func (l PersonRef) compare(o PersonRef) int {
	return cmp.Or(cmp.Compare(l.Station, o.Station), cmp.Compare(l.Person, o.Person))
}

// A pair is two persons of different stations, ordered by station number.
type pair [2]PersonRef

func pairOf(a, b PersonRef) pair {
	if a.Station > b.Station {
		return pair{b, a}
	}
	return pair{a, b}
}

// registers caches each station's register view within one snapshot of the hub's state.
type registers struct {
	view *fsm.View
	open map[journal.Station]*register.View
}

func registersOf(v *fsm.View) registers {
	return registers{v, make(map[journal.Station]*register.View)}
}

func (r registers) of(s journal.Station) *register.View {
	if r.open[s] == nil {
		r.open[s] = r.view.Register(s)
	}
	return r.open[s]
}

func (r registers) err() (err error) {
	for _, book := range r.open {
		err = cmp.Or(err, book.Err())
	}
	return err
}

// maxPerKey limits the persons compared for one match hash, so that a placeholder identification number
// entered for everybody does not cause quadratic work.
const maxPerKey = 32

// A sieve indexes persons by match hash, with a bitmap that rejects most absent hashes quickly.
type sieve struct {
	bits   [1 << 15]uint64
	places map[uint32][]int
	met    map[uint32]int
}

func newSieve() *sieve { return &sieve{places: make(map[uint32][]int), met: make(map[uint32]int)} }

func (s *sieve) put(key uint32, place int) {
	if key != 0 && len(s.places[key]) < maxPerKey {
		s.bits[key>>17] |= 1 << (key & 63)
		s.places[key] = append(s.places[key], place)
	}
}

func (s *sieve) has(key uint32) bool { return s.bits[key>>17]&(1<<(key&63)) != 0 }

// NearDays is the longest gap at which a departure and an arrival are compared on loose criteria.
const NearDays = 92

// candidates pairs the persons in fresh with those in other registers who share a match hash. It scans
// all persons, because an index would use too much memory.
func (l *Matcher) candidates(fresh *book) map[pair]bool {
	found, lines, legs := make(map[pair]bool), newSieve(), newSieve()
	for i := range fresh.lines {
		for _, key := range fresh.lines[i].allKeys() {
			lines.put(key, i)
		}
	}
	for i, g := range fresh.legs {
		legs.put(g.keys[0], i)
		legs.put(g.keys[1], i)
	}
	for _, other := range l.inOrder() {
		if other.station != fresh.station {
			add := func(a, b population.ID) {
				found[pairOf(PersonRef{fresh.station, a}, PersonRef{other.station, b})] = true
			}
			lines.siftLines(fresh.lines, other.lines, add)
			legs.siftLegs(fresh.legs, other.legs, add)
		}
	}
	return found
}

// siftLines calls add for each person in fresh and each in others who share a key, at most maxPerKey times for a key.
func (s *sieve) siftLines(fresh, others []line, add func(a, b population.ID)) {
	for i := range others {
		for _, key := range others[i].allKeys() {
			if !s.has(key) {
				continue
			}
			for _, at := range s.places[key] {
				if s.met[key]++; s.met[key] <= maxPerKey {
					add(fresh[at].id, others[i].id)
				}
			}
		}
	}
}

// siftLegs calls add for each departure and arrival, one in fresh and one in others, that share a key and are
// at most NearDays apart.
func (s *sieve) siftLegs(fresh, others []leg, add func(a, b population.ID)) {
	for i := range others {
		o := &others[i]
		for _, key := range o.keys {
			if !s.has(key) {
				continue
			}
			for _, at := range s.places[key] {
				if g := fresh[at]; g.out != o.out && g.day.apart(o.day) <= NearDays {
					add(g.id, o.id)
				}
			}
		}
	}
}

// forget drops the possible matches of a station's changed persons, or of all if changed is nil.
func (l *Matcher) forget(s journal.Station, changed map[population.ID]bool) {
	is := func(x PersonRef) bool { return x.Station == s && (changed == nil || changed[x.Person]) }
	maps.DeleteFunc(l.pairs, func(p pair, _ match.PairEvidence) bool { return is(p[0]) || is(p[1]) })
}

// weigh compares the candidate pairs and stores those that could be one person, given the best prior odds.
func (l *Matcher) weigh(ctx context.Context, r registers, candidates map[pair]bool) error {
	for p := range candidates {
		if err := ctx.Err(); err != nil {
			return err
		}
		a, b := r.of(p[0].Station), r.of(p[1].Station)
		x, y := a.Person(p[0].Person), b.Person(p[1].Person)
		if x == nil || y == nil {
			continue // its book is read later in this pass
		}
		if w := weighPair(withKin(a, x), withKin(b, y)); x.ID == y.ID || w.Has(match.NumberSame) || w.Similarity(amongNamed) >= match.MatchThreshold {
			l.pairs[p] = w
		}
	}
	return nil
}

// weighPair is like match.WeighPair, but reads 1 January as a year alone, because offices write it for an unknown day.
// Two men called Nguyễn Văn Hùng, both written as born on 1 January 1950, share no more than a name and a year.
func weighPair(a, b match.Person) match.PairEvidence {
	for _, p := range []*match.Person{&a, &b} {
		if p.Born.Month == 1 && p.Born.Day == 1 {
			p.Born = population.Date{Year: p.Born.Year}
		}
	}
	return match.WeighPair(a, b)
}

func withKin(book *register.View, p *population.Person) match.Person {
	m := match.NewPerson(p, 0)
	for _, k := range []*match.Kin{&m.Mother, &m.Father, &m.Spouse} {
		if k.Ref == 0 {
			continue
		}
		if q := book.Person(population.ID(k.Ref)); q != nil {
			k.Name = q.Name
		}
	}
	return m
}
