package review

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/registrar"
)

// ErrNumbers is returned when the new household numbers of an area are incomplete or not unique.
var ErrNumbers = errors.New("every household needs a unique number")

// Assignment pairs a household with its new number.
type Assignment struct {
	Household population.ID
	Number    population.HouseholdNumber
}

// ProposeNumbers numbers the households sequentially from 1, in the given order. Those in fixed get the
// numbers given there, which the others skip. Households that share a number stay together: 100 and
// 100.1 become 97 and 97.1.
func ProposeNumbers(homes []*population.Household, fixed map[population.ID]population.HouseholdNumber) []Assignment {
	taken := make(map[population.HouseholdNumber]bool)
	for _, n := range fixed {
		taken[n] = true
	}
	out := make([]Assignment, len(homes))
	var n population.HouseholdNumber
	var group uint32 // the current number of the households that get n
	for i, h := range homes {
		if at, ok := fixed[h.ID]; ok {
			out[i] = Assignment{h.ID, at}
			continue
		}
		if n.Number > 0 && h.Number.Number == group && n.Sheet < 255 {
			n.Sheet++
		} else {
			for n = at(n.Number + 1); taken[n]; n.Number++ {
			}
			group = h.Number.Number
		}
		out[i] = Assignment{h.ID, n}
	}
	return out
}

func at(n uint32) population.HouseholdNumber { return population.HouseholdNumber{Number: n} }

// Renumber assigns new numbers to the households of an area. wanted must list all of homes. If
// Renumber is interrupted, old and new numbers are mixed but still unique, and it must be
// called again.
func (r *Review) Renumber(ctx context.Context, to *registrar.Registrar, actor uint32, homes []*population.Household, wanted []Assignment, today population.Date) error {
	steps, err := orderChanges(homes, wanted)
	if err != nil {
		return err
	}
	for chunk := range slices.Chunk(steps, registrar.MaxEntries) {
		es := make([]population.Entry, len(chunk))
		for i, p := range chunk {
			es[i] = population.HouseholdChanged{Household: p.Household, Number: p.Number, Date: today}
		}
		a, err := to.Record(ctx, actor, r.command(es...))
		if err != nil {
			return err
		}
		if a.Status != registrar.StatusRecorded {
			return fmt.Errorf("%w: %v", ErrNumbers, a.Findings)
		}
	}
	return nil
}

// orderChanges orders the changes so that each number is free when it is assigned. It breaks a
// cycle by giving one household a temporary number.
func orderChanges(homes []*population.Household, wanted []Assignment) ([]Assignment, error) {
	now := make(map[population.ID]population.HouseholdNumber)
	holds := make(map[population.HouseholdNumber]population.ID)
	var last uint32
	for _, h := range homes {
		now[h.ID], holds[h.Number] = h.Number, h.ID
		last = max(last, h.Number.Number)
	}
	wants := make(map[population.HouseholdNumber]population.ID)
	for _, p := range wanted {
		if _, here := now[p.Household]; !here || p.Number.Number == 0 || wants[p.Number] != 0 {
			return nil, ErrNumbers
		}
		wants[p.Number] = p.Household
		last = max(last, p.Number.Number)
	}
	if len(wanted) != len(homes) {
		return nil, ErrNumbers
	}
	var steps []Assignment
	give := func(id population.ID, n population.HouseholdNumber) (left population.HouseholdNumber) {
		left = now[id]
		delete(holds, left)
		now[id], holds[n] = n, id
		steps = append(steps, Assignment{id, n})
		return left
	}
	settle := func(p Assignment) { // also assigns each number that this frees
		for p.Household != 0 && now[p.Household] != p.Number && holds[p.Number] == 0 {
			free := give(p.Household, p.Number)
			p = Assignment{wants[free], free}
		}
	}
	for _, p := range wanted {
		settle(p)
	}
	for _, p := range wanted { // only cycles remain
		if now[p.Household] != p.Number {
			free := give(p.Household, at(last+1))
			settle(Assignment{wants[free], free})
		}
	}
	return steps, nil
}
