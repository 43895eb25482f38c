package disclosure

import (
	"context"
	"errors"
	"iter"
	"math/big"
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"
)

// groupsOf returns the groups for counts, each of which has a bit for each group that it includes.
func groupsOf(sizes []int, counts []uint) iter.Seq2[int, []int] {
	return func(yield func(int, []int) bool) {
		for g, size := range sizes {
			var list []int
			for i, count := range counts {
				if count>>g&1 != 0 {
					list = append(list, i)
				}
			}
			if !yield(size, list) {
				return
			}
		}
	}
}

// rank returns the rank of the counts over the rationals.
func rank(counts []uint) int {
	var basis [][16]big.Rat
	for _, count := range counts {
		var row [16]big.Rat
		for g := range row {
			row[g].SetInt64(int64(count >> g & 1))
		}
		isNonzero := func(r big.Rat) bool { return r.Sign() != 0 }
		for _, b := range basis {
			pivot := slices.IndexFunc(b[:], isNonzero)
			factor := new(big.Rat).Quo(&row[pivot], &b[pivot])
			for g := range row {
				row[g].Sub(&row[g], new(big.Rat).Mul(factor, &b[g]))
			}
		}
		if slices.ContainsFunc(row[:], isNonzero) {
			basis = append(basis, row)
		}
	}
	return len(basis)
}

func TestAuditLeavesNoNewSmallCount(t *testing.T) {
	hiding := 0
	for seed := range uint64(150) {
		r := rand.New(rand.NewPCG(seed, 0))
		sizes := make([]int, 4+r.IntN(5))
		for g := range sizes {
			sizes[g] = 1 + r.IntN(7)
		}
		counts, isNew := make([]uint, 2+r.IntN(6)), []bool(nil)
		for i := range counts {
			counts[i], isNew = r.UintN(1<<len(sizes)), append(isNew, r.IntN(2) == 0)
		}
		hide, err := Audit(t.Context(), isNew, groupsOf(sizes, counts))
		if err != nil {
			t.Fatal(err)
		}
		var old, shown []uint
		for i, count := range counts {
			if !isNew[i] {
				old = append(old, count)
			}
			if !slices.Contains(hide, i) {
				shown = append(shown, count)
			} else if hiding++; !isNew[i] {
				t.Errorf("seed %d: got the old count %d hidden, want only new ones", seed, i)
			}
		}
		follows := func(set uint, from []uint) bool { return rank(append(slices.Clip(from), set)) == rank(from) }
		for set := range uint(1) << len(sizes) {
			n := 0
			for rest := set; rest != 0; rest &= rest - 1 {
				n += sizes[bits.TrailingZeros(rest)]
			}
			if Small(n) && follows(set, shown) && !follows(set, old) {
				t.Errorf("seed %d: got counts that reveal the %d persons of the groups %b, want them hidden", seed, n, set)
			}
		}
	}
	if hiding < 30 {
		t.Errorf("got %d hidden counts, want at least 30", hiding)
	}
}

func TestAuditHidesLittle(t *testing.T) {
	for name, c := range map[string]struct {
		sizes  []int
		counts []uint // the last is new
		hidden bool
	}{
		"difference of 4":       {[]int{50, 4}, []uint{0b11, 0b01}, true},
		"difference of 5":       {[]int{50, 3, 2}, []uint{0b111, 0b001}, false},
		"half of three sums":    {[]int{2, 30, 40}, []uint{0b011, 0b110, 0b101}, true},
		"small cell in a cross": {[]int{1, 9, 9, 9}, []uint{0b0011, 0b1100, 0b0101}, false},
		"already revealed":      {[]int{50, 2, 9}, []uint{0b011, 0b001, 0b101}, false},
	} {
		isNew := append(make([]bool, len(c.counts)-1), true)
		if hide, err := Audit(t.Context(), isNew, groupsOf(c.sizes, c.counts)); err != nil || (hide != nil) != c.hidden {
			t.Errorf("%s: got %v, %v, want hidden %t", name, hide, err, c.hidden)
		}
	}
}

func TestAuditStops(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Audit(ctx, []bool{true}, groupsOf([]int{1}, []uint{1})); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}
}
