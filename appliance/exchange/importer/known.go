package importer

import (
	"context"
	"errors"
	"slices"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/rules"
)

// known records which members of a household in the file are already in the register.
type known struct {
	some  bool
	house population.ID   // where new members go
	ids   []population.ID // by member; 0: new
}

// lookUpMembers searches the register for a household's members: by personal or insurance
// number, by name within the household of the same number, and by name and full date of birth
// within the area. A renumbered household with no known member gets a number that is free in
// the register.
func (r *run) lookUpMembers(ctx context.Context, h *Household) (known, error) {
	k := known{ids: make([]population.ID, len(h.Members))}
	err := r.o.Store.View(ctx, func(v *register.View) error {
		area := r.areas[h.Area]
		at := population.ID(0)
		if area != 0 {
			at = v.HouseholdAt(area, h.Number)
		}
		if at != 0 && h.Renumber {
			at = 0
		}
		votes := make(map[population.ID]int)
		before := r.importedBefore(v, h)
		for i := range h.Members {
			id := before[i]
			if id == 0 {
				id = find(v, &h.Members[i], at, area)
			}
			if id == 0 {
				continue
			}
			k.ids[i], k.some = id, true
			if home := v.Person(id).Household(); home != 0 {
				votes[home]++
				if votes[home] > votes[k.house] || home == at {
					k.house = home
				}
			}
		}
		if votes[at] > 0 {
			k.house = at
		}
		for !k.some && h.Renumber && area != 0 && v.HouseholdAt(area, h.Number) != 0 {
			h.Number.Number++
		}
		return v.Err()
	})
	return k, err
}

// find returns the ID of m in the register, or 0.
func find(v *register.View, m *population.Member, at, area population.ID) population.ID {
	for _, ids := range [][]population.ID{v.ByPersonalNumber(m.Number), v.ByInsurance(population.InsuranceCore(m.Insurance))} {
		for _, id := range ids {
			if p := v.Person(id); p != nil && p.Same == 0 && alike(p, m) {
				return id
			}
		}
	}
	if at != 0 {
		found := population.ID(0)
		for _, id := range v.Members(at) {
			if p := v.Person(id); population.LooseNameKey(p.Name) == population.LooseNameKey(m.Name) && p.Sex|m.Sex != population.Male|population.Female &&
				(p.Relation == m.Relation || p.Born == m.Born) {
				if found != 0 && p.Born != m.Born {
					continue
				}
				found = id
			}
		}
		if found != 0 {
			return found
		}
	}
	if m.Born.Day == 0 || area == 0 {
		return 0
	}
	for _, id := range v.PersonsByName(population.PlainNameKey(m.Name)) {
		p := v.Person(id)
		if p == nil || p.Same != 0 || p.Born != m.Born || p.Sex != m.Sex || population.StrictNameKey(p.Name) != population.StrictNameKey(m.Name) {
			continue
		}
		if h := v.Household(p.Household()); h != nil && h.Area == area {
			return id
		}
	}
	return 0
}

// alike reports whether p and m, who share a personal or insurance number, agree in name or birth date.
func alike(p *population.Person, m *population.Member) bool {
	a, b := population.LooseNameKey(p.Name), population.LooseNameKey(m.Name)
	return a == b || p.Born == m.Born && !m.Born.IsZero() || strings.HasPrefix(a, b) || strings.HasPrefix(b, a)
}

// join imports the members of a household that is already in the register.
func (r *run) join(ctx context.Context, h Household, k known) error {
	if k.house == 0 { // all known members have left, so the others form a new household
		gone := make(map[int]bool)
		for i, id := range k.ids {
			if id != 0 {
				gone[i] = true
				r.refuse(h.Lines[i:i+1], Refusal{Reason: LeftBook})
			}
		}
		h = h.drop(gone)
		if len(h.Members) > 0 && h.Members[0].Relation != population.RelHead {
			r.refuse(h.Lines, Refusal{Column: columnmap.ColRelation, Reason: NoHead})
			return nil
		}
		if len(h.Members) == 0 {
			return nil
		}
		return r.open(ctx, registrar.OperationKey(r.op, uint64(h.Lines[0])), h)
	}
	for i := range h.Members {
		lost := h.of(h.Lines[i])
		if h.succeeded && k.ids[i] != 0 { // the book has the relations to its own head
			h.Members[i].Relation = 0
			lost = slices.DeleteFunc(lost, func(l DroppedValue) bool { return l.Column == columnmap.ColRelation })
		}
		var err error
		if k.ids[i] == 0 {
			err = r.register(ctx, k.house, h.Members[i], h.Lines[i], lost)
		} else {
			err = r.change(ctx, k.ids[i], h.Members[i], h.Lines[i], lost)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (h Household) of(line int) []DroppedValue {
	var out []DroppedValue
	for _, l := range h.Lost {
		if l.Line == line {
			out = append(out, l)
		}
	}
	return out
}

// register adds a person to a household of the book.
func (r *run) register(ctx context.Context, house population.ID, m population.Member, line int, lost []DroppedValue) error {
	if m.Relation == population.RelHead {
		m.Relation = population.RelOther // the household already has a head
		lost = append(lost, DroppedValue{Line: line, Column: columnmap.ColRelation, Written: "Chủ hộ", Reason: RuleRefused, Finding: "H01"})
	}
	for {
		e := population.PersonRegistered{Household: house, Member: m, Date: r.book.options.Date}
		e.Note = note(Household{Lines: []int{line}, Lost: lost})
		ans, err := r.submit(ctx, uint64(line), e)
		if err != nil {
			return err
		}
		fs := ans.Findings
		if !rules.AnyHard(fs) {
			r.mu.Lock()
			r.markTaken(line, append(ans.IDs, 0)[0])
			r.res.Lost = append(r.res.Lost, lost...)
			r.countFindings([]int{line}, fs)
			r.mu.Unlock()
			return nil
		}
		if !r.dropRejectedValue(&m, line, fs, &lost) {
			return nil
		}
	}
}

// submit writes the entries as the n-th command of the import. A malformed command yields a
// hard finding, not an error.
func (r *run) submit(ctx context.Context, n uint64, entries ...population.Entry) (registrar.Result, error) {
	for {
		ans, err := r.write(ctx, registrar.Command{Key: registrar.OperationKey(r.op, n), Entries: entries})
		if errors.Is(err, registrar.ErrBadCommand) {
			return registrar.Result{Findings: []rules.Finding{{Rule: "G06", Hard: true}}}, nil
		}
		if !errors.Is(err, registrar.ErrConflict) {
			return ans, err
		}
	}
}

// dropRejectedValue clears a value that a hard rule rejects. If the value is required, it
// rejects the row and returns false.
func (r *run) dropRejectedValue(m *population.Member, line int, fs []rules.Finding, lost *[]DroppedValue) bool {
	for _, f := range fs {
		if !f.Hard {
			continue
		}
		name := f.Field[strings.LastIndexByte(f.Field, '.')+1:]
		c, written, ok := without(m, name)
		if !ok {
			r.refuse([]int{line}, Refusal{Column: c, Reason: RuleRefused, Finding: &f})
			return false
		}
		*lost = append(*lost, DroppedValue{Line: line, Column: c, Written: written, Reason: RuleRefused, Finding: f.Rule})
		return true
	}
	return false
}
