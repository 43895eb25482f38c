package match

import (
	"cmp"
	"slices"
)

// Pairs returns the pairs of persons whose similarity reaches [DuplicateThreshold], likeliest first.
func (x *Index) Pairs() []Pair {
	return slices.DeleteFunc(x.AllPairs(), func(p Pair) bool { return p.Similarity < DuplicateThreshold })
}

// AllPairs is like [Index.Pairs] but includes the pairs down to [PossibleThreshold].
func (x *Index) AllPairs() []Pair { return newSearch(x, nil).findPairs(rounds) }

// findPairs returns the pairs after some rounds of learning. With none, it uses the model's learned weights.
func (s *search) findPairs(rounds int) []Pair {
	s.collect()
	s.joinHouseholds()
	for range rounds {
		s.score()
		s.learn()
		s.Learned = s.weights
	}
	s.weights = s.Learned
	s.score()
	var out []Pair
	for i := range s.pairs {
		if c := &s.pairs[i]; c.similarity >= PossibleThreshold {
			out = append(out, Pair{A: int(c.i), B: int(c.j), Similarity: c.similarity, Reasons: s.reasons(c)})
		}
	}
	sortPairs(out)
	return out
}

func sortPairs(list []Pair) {
	slices.SortFunc(list, func(p, q Pair) int {
		return cmp.Or(cmp.Compare(q.Similarity, p.Similarity), cmp.Compare(p.A, q.A), cmp.Compare(p.B, q.B))
	})
}

// related reports whether one person is the father, mother or spouse of the other.
func related(i, j int, a, b *record) bool {
	of := func(r *record, at int) bool { return r.mother.at == at+1 || r.father.at == at+1 || r.spouse.at == at+1 }
	return of(a, j) || of(b, i)
}

// Search returns the indexed persons who may be p, likeliest first, each as Pair.A; Pair.B is 0.
func (x *Index) Search(p Person) []Pair {
	r := x.externalRecord(&p)
	var near []int32
	for _, k := range r.keys(nil) {
		near = x.appendCandidates(near, k, &r)
	}
	slices.Sort(near)
	before := listPriors(len(x.list))
	var out []Pair
	for _, at := range slices.Compact(near) {
		if v := weigh(&x.list[at], &r, before); probability(v.bits) >= MatchThreshold {
			out = append(out, Pair{A: int(at), Similarity: probability(v.bits), Reasons: v.reasons})
		}
	}
	sortPairs(out)
	return out
}

func (x *Index) externalRecord(p *Person) record {
	r := newRecord(p, nil)
	r.readPlaceholder(p.Name, x.newest)
	x.freq.weigh(&r)
	r.mother, r.father, r.spouse = x.named(p.Mother.Name), x.named(p.Father.Name), x.named(p.Spouse.Name)
	return r
}

// appendCandidates appends the positions of the persons who have the given blocking key. If there are
// many, it appends only those that sort nearest to r.
func (x *Index) appendCandidates(out []int32, key uint64, r *record) []int32 {
	keys, byKey := x.keys(), func(k keyed, key uint64) int { return cmp.Compare(k.key, key) }
	from, _ := slices.BinarySearchFunc(keys, key, byKey)
	to, _ := slices.BinarySearchFunc(keys, key+1, byKey)
	run := keys[from:to]
	if len(run) > 2*window {
		at, _ := slices.BinarySearchFunc(run, r, func(k keyed, r *record) int { return x.list[k.at].order(r) })
		run = run[max(at-window, 0):min(at+window, len(run))]
	}
	for _, k := range run {
		out = append(out, k.at)
	}
	return out
}

// SearchAll calls [Index.Search] for each row of an external list. In each pair, A is a
// position in the index and B a position in list. A row may occur in no pair or in several. The
// relatives of a row are compared by name.
func (x *Index) SearchAll(list []Person) []Pair {
	var out []Pair
	for i := range list {
		for _, p := range x.Search(list[i]) {
			p.B = i
			out = append(out, p)
		}
	}
	sortPairs(out)
	return out
}
