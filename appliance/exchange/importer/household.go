package importer

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/rules"
)

// maxMembers is the most members that fit in one HouseholdOpened entry, beside the household itself.
const maxMembers = population.MaxEntities - 1

func (r *run) household(ctx context.Context, h Household) error {
	lines := len(h.Lines)
	defer func() {
		r.mu.Lock()
		r.done += lines
		r.mu.Unlock()
	}()
	h.Members, h.Lost = slices.Clone(h.Members), slices.Clone(h.Lost)
	key := registrar.OperationKey(r.op, uint64(h.Lines[0]))
	if r.res.Resumed {
		if in, err := r.alreadyRecorded(ctx, key, h); in || err != nil {
			return err
		}
	}
	if r.people {
		k, err := r.lookUpMembers(ctx, &h)
		if err != nil {
			return err
		}
		if k.some {
			return r.join(ctx, h, k)
		}
	}
	return r.open(ctx, key, h)
}

// open records a household that is not in the book.
func (r *run) open(ctx context.Context, key registrar.Key, h Household) error {
	rest := h
	rest.Members, rest.Lines = h.Members[min(len(h.Members), maxMembers):], h.Lines[min(len(h.Lines), maxMembers):]
	h.Members, h.Lines = h.Members[:len(h.Members)-len(rest.Members)], h.Lines[:len(h.Lines)-len(rest.Lines)]
	for len(h.Members) > 0 {
		entries, first := r.opening(h)
		ans, err := r.write(ctx, registrar.Command{Key: key, Entries: entries})
		switch {
		case errors.Is(err, registrar.ErrConflict):
			continue
		case errors.Is(err, registrar.ErrBadCommand):
			r.refuse(h.Lines, Refusal{Reason: NotUnderstood})
			return nil
		case err != nil:
			return err
		case ans.Status == registrar.StatusRecorded || ans.Status == registrar.StatusPassed:
			r.taken(h, ans.IDs[min(first, len(ans.IDs)):], ans.Findings)
			if len(rest.Members) > 0 && len(ans.IDs) >= first {
				return r.join(ctx, rest, known{house: ans.IDs[first-1], ids: make([]population.ID, len(rest.Members))})
			}
			return nil
		}
		if h = r.removeRejected(h, ans.Findings); len(h.Members) > 0 && h.Members[0].Relation != population.RelHead {
			r.refuse(h.Lines, Refusal{Column: columnmap.ColRelation, Reason: NoHead})
			return nil
		}
	}
	return nil
}

// write records a command of the import. In a preview it only checks the command.
func (r *run) write(ctx context.Context, cmd registrar.Command) (registrar.Result, error) {
	cmd.ConfirmAll, cmd.Reserved = reason, true
	if r.dry {
		cmd.Key = registrar.Key{}
		return r.o.Registrar.DryRun(ctx, r.o.Actor, cmd)
	}
	cmd.Op = r.op
	return r.o.Registrar.Record(ctx, r.o.Actor, cmd)
}

// opening returns the entries that create a household, preceded in a preview by the entry for its new
// area. first is the household's position among the command's new IDs. A head with exactly one spouse
// is linked to that spouse; other relatives are linked only if a row names them.
func (r *run) opening(h Household) (entries []population.Entry, first int) {
	e := population.HouseholdOpened{
		ID: h.id, Type: h.Type, Area: r.areas[h.Area], Number: h.Number, Address: h.Address, Date: r.book.options.Date, Members: slices.Clone(h.Members),
	}
	e.Note = note(h)
	first = 1
	if e.Area == 0 {
		entries, e.Area, first = append(entries, r.making[h.Area]), registrar.PlaceholderID(1), 2
	}
	if spouse := spouseOf(e.Members); spouse > 0 && !h.unmarried {
		e.Members[0].Spouse, e.Members[spouse].Spouse = registrar.PlaceholderID(first+1+spouse), registrar.PlaceholderID(first+1)
	}
	stops := stateKin(&e, h, first)
	return append(append(entries, e), stops...), first
}

// spouseOf returns the index of the head's only spouse, or 0.
func spouseOf(members []population.Member) (spouse int) {
	for i, m := range members {
		if m.Relation == population.RelSpouse {
			if spouse != 0 {
				return 0
			}
			spouse = i
		}
	}
	if !married(members[0]) || !married(members[spouse]) {
		return 0
	}
	return spouse
}

func married(m population.Member) bool { return m.Marital == 0 || m.Marital == population.Married }

// taken adds a newly imported household to the Result. ids are its members' IDs, and empty in a preview.
func (r *run) taken(h Household, ids []population.ID, fs []rules.Finding) {
	r.mu.Lock()
	defer r.mu.Unlock()
	ids = append(ids, make([]population.ID, len(h.Lines))...)
	for i, line := range h.Lines {
		r.markTaken(line, ids[i])
	}
	r.res.Households++
	r.res.Lost = append(r.res.Lost, h.Lost...)
	r.countFindings(h.Lines, fs)
}

// removeRejected removes the values that hard findings name, or the whole row if the value is
// required. A finding about the household itself rejects all its rows.
func (r *run) removeRejected(h Household, fs []rules.Finding) Household {
	bad := make(map[int]bool)
	changed := false
	for _, f := range fs {
		if !f.Hard {
			continue
		}
		i, name, ok := memberOf(f.Field)
		if len(h.Named) > 0 && !h.unlinked && (!ok && householdColumn(f.Field) == "" || name == "mother" || name == "father") {
			h.unlinked = true // the links that can be made are made one by one later
			return h
		}
		if !ok || i >= len(h.Members) {
			r.refuse(h.Lines, Refusal{Column: householdColumn(f.Field), Reason: RuleRefused, Finding: &f})
			return Household{}
		}
		if name == "spouse" && !h.unmarried {
			h.unmarried, changed = true, true
			continue
		}
		c, written, ok := without(&h.Members[i], name)
		if ok {
			h.Lost = append(h.Lost, DroppedValue{Line: h.Lines[i], Column: c, Written: written, Reason: RuleRefused, Finding: f.Rule})
			changed = true
		} else if !bad[i] && !changed {
			bad[i] = true
			r.refuse(h.Lines[i:i+1], Refusal{Column: c, Reason: RuleRefused, Finding: &f})
		}
	}
	if len(bad) == 0 && !changed { // unreachable: a rejection always has a hard finding
		r.refuse(h.Lines, Refusal{Reason: NotUnderstood})
		return Household{}
	}
	return h.drop(bad)
}

func (h Household) drop(bad map[int]bool) Household {
	if len(bad) == 0 {
		return h
	}
	rest := h
	rest.Members, rest.Lines = nil, nil
	gone := make(map[int]bool)
	for i := range h.Members {
		if bad[i] {
			gone[h.Lines[i]] = true
			continue
		}
		rest.Members = append(rest.Members, h.Members[i])
		rest.Lines = append(rest.Lines, h.Lines[i])
	}
	rest.Lost = slices.DeleteFunc(slices.Clone(h.Lost), func(l DroppedValue) bool { return gone[l.Line] })
	return rest
}

// memberOf parses a field path such as "members[3].number" or "entries[1].members[3].number".
func memberOf(path string) (i int, name string, ok bool) {
	_, rest, ok := strings.Cut(path, "members[")
	if !ok {
		return 0, "", false
	}
	num, name, ok := strings.Cut(rest, "]")
	i, err := strconv.Atoi(num)
	if !ok || err != nil || i < 0 {
		return 0, "", false
	}
	return i, strings.TrimPrefix(name, "."), true
}

func householdColumn(path string) columnmap.Column {
	if i := strings.LastIndexByte(path, '.'); i >= 0 {
		path = path[i+1:]
	}
	switch path {
	case "number", "area", "address", "type":
		return columnmap.Column(path)
	}
	return ""
}

// alreadyRecorded reports whether the household was recorded before the import was interrupted,
// and if so counts its rows.
func (r *run) alreadyRecorded(ctx context.Context, key registrar.Key, h Household) (bool, error) {
	var was population.Entry
	err := r.o.Store.View(ctx, func(v *register.View) error {
		if seqs, seen := v.LookupKey(key.Device, key.Seq); seen {
			was = v.OriginalEntry(seqs[0])
		}
		return nil
	})
	o, in := was.(population.HouseholdOpened)
	if err != nil || !in {
		return false, err
	}
	bad := make(map[int]bool)
	left := slices.Clone(o.Members)
	var ids []population.ID
	for i, m := range h.Members {
		j := slices.IndexFunc(left, func(x population.Member) bool { return x.Name == m.Name })
		if j < 0 {
			bad[i] = true
			r.refuse(h.Lines[i:i+1], Refusal{Reason: RefusedEarlier})
			continue
		}
		ids = append(ids, left[j].ID)
		left = slices.Delete(left, j, j+1)
	}
	r.taken(h.drop(bad), ids, nil)
	return true, nil
}
