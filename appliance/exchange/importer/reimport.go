package importer

import (
	"context"
	"slices"
	"strings"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/registrar"
)

// A file may be imported again: an earlier release may have skipped some of its rows and
// columns, or its unmatched rows may have answers now. Only new data is written.

var errAlreadyImported = hint.Wrap(ErrAlreadyImported, "undo that import first")

func (r *Result) hasChanges() bool { return r.Taken+r.Changed > 0 }

// requireChanges returns ErrAlreadyImported if the file was imported before and adds nothing.
func (r *run) requireChanges(ctx context.Context) error {
	if len(r.before) == 0 {
		return nil
	}
	trial := newRun(r.book, r.o)
	trial.dry, trial.before = true, r.before
	if err := trial.all(ctx); err != nil || trial.res.hasChanges() {
		return err
	}
	r.res.Refused = trial.res.Refused
	return errAlreadyImported
}

// importedBefore returns, for each member of h, the person that an earlier import of the file
// created, or 0. Later edits to the person do not affect the match.
func (r *run) importedBefore(v *register.View, h *Household) []population.ID {
	var made []population.Member
	for _, op := range r.before {
		for _, line := range h.Lines {
			key := registrar.OperationKey(op, uint64(line))
			seqs, seen := v.LookupKey(key.Device, key.Seq)
			if !seen {
				continue
			}
			switch e := v.OriginalEntry(seqs[0]).(type) {
			case population.HouseholdOpened:
				made = append(made, e.Members...)
			case population.PersonRegistered:
				made = append(made, e.Member)
			}
		}
	}
	ids := make([]population.ID, len(h.Members))
	for _, same := range []func(was, is population.Member) bool{
		func(was, is population.Member) bool { return was.Name == is.Name && overlap(was.Born, is.Born) },
		func(was, is population.Member) bool {
			return strings.HasPrefix(is.Name+" ", was.Name+" ") && overlap(was.Born, is.Born)
		},
		func(was, is population.Member) bool { return was.Name == is.Name },
	} {
		for i, m := range h.Members {
			if j := slices.IndexFunc(made, func(was population.Member) bool { return same(was, m) }); j >= 0 && ids[i] == 0 && v.Person(made[j].ID) != nil {
				ids[i] = timeline.CanonicalID(v, made[j].ID)
				made = slices.Delete(made, j, j+1)
			}
		}
	}
	return ids
}

// markedRow is a row that is skipped because it is struck out, hidden, or marked as dead or departed.
type markedRow struct {
	line  int
	name  string
	born  population.Date
	house population.HouseholdNumber
}

// findMarked flags the skipped rows whose person is still in the register. An import removes no person.
func (r *run) findMarked(ctx context.Context) error {
	return r.o.Store.View(ctx, func(v *register.View) error {
		present := make(map[int]population.ID)
		for _, m := range r.book.marked {
			if id := m.find(v); id != 0 && !r.book.keeps(m) {
				present[m.line] = id
			}
		}
		for i, x := range r.res.Refused {
			if id := present[x.Line]; id != 0 {
				r.res.Refused[i].Reason, r.res.Refused[i].Person = StillInBook, id
			}
		}
		return v.Err()
	})
}

// find returns the resident with the row's name and birth date, or 0. If the dates are not equal but
// compatible, the household number must match too.
func (m markedRow) find(v *register.View) (found population.ID) {
	for _, id := range v.PersonsByName(population.PlainNameKey(m.name)) {
		p := v.Person(id)
		if p == nil || !p.Active() || population.StrictNameKey(p.Name) != population.StrictNameKey(m.name) {
			continue
		}
		h := v.Household(p.Household())
		if h != nil && h.Number == m.house && (p.Born.IsZero() || m.born.IsZero() || overlap(p.Born, m.born)) {
			return id
		}
		if !m.born.IsZero() && p.Born == m.born {
			found = id
		}
	}
	return found
}

// keeps reports whether the person of the skipped row m is also in an imported row, as after a move.
func (b *Book) keeps(m markedRow) bool {
	return slices.ContainsFunc(b.Households, func(h Household) bool {
		return slices.ContainsFunc(h.Members, func(x population.Member) bool {
			return x.Born == m.born && population.StrictNameKey(x.Name) == population.StrictNameKey(m.name)
		})
	})
}

// StillInBook returns the rows that were skipped as dead or departed but whose persons are still residents.
func (r *Result) StillInBook() []Refusal {
	return slices.DeleteFunc(slices.Clone(r.Refused), func(x Refusal) bool { return x.Reason != StillInBook })
}
