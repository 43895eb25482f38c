package importer

import (
	"context"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/rules"
)

// change updates an existing person from a row. It overwrites a non-empty field only if no user has
// edited the person.
func (r *run) change(ctx context.Context, id population.ID, m population.Member, line int, lost []DroppedValue) error {
	var p *population.Person
	ours := false
	err := r.o.Store.View(ctx, func(v *register.View) error {
		p, ours = v.Person(id), r.onlyImports(v, id)
		return v.Err()
	})
	if err != nil {
		return err
	}
	if !p.Active() {
		r.refuse([]int{line}, Refusal{Reason: LeftBook})
		return nil
	}
	e := population.InformationChanged{Person: id, Date: r.book.options.Date}
	e.Changed, lost = differences(p, &m, ours, line, lost)
	for len(e.Changed) > 0 {
		e.To, e.Relation = only(m, e.Changed)
		ans, err := r.submit(ctx, uint64(line), e)
		if err != nil {
			return err
		}
		fs := ans.Findings
		if !rules.AnyHard(fs) {
			break
		}
		before := m
		if !r.dropRejectedValue(&m, line, fs, &lost) {
			return nil
		}
		e.Changed = slices.DeleteFunc(e.Changed, func(f population.Field) bool { return emptied(&before, &m, f) })
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.res.Known++
	if r.book.followsUp() {
		r.ids[line] = id
	}
	if len(e.Changed) > 0 {
		r.markChanged(line)
	}
	r.res.Lost = append(r.res.Lost, lost...)
	return nil
}

// onlyImports reports whether all entries about a person come from imports. When a file is
// imported again, only its own earlier imports count, so that it cannot revert a later file.
func (r *run) onlyImports(v *register.View, id population.ID) bool {
	for _, l := range v.LiveEntries(population.Ref{Type: population.TypePerson, ID: id}) {
		meta, ok := v.Meta(l.Seq)
		if !ok || meta.Envelope.Op == 0 || len(r.before) > 0 && !slices.Contains(r.before, meta.Envelope.Op) {
			return false
		}
	}
	return true
}

// differences returns the fields to update from a row. A value that conflicts with a manual
// edit is appended to lost instead.
func differences(p *population.Person, m *population.Member, ours bool, line int, lost []DroppedValue) ([]population.Field, []DroppedValue) {
	var out []population.Field
	have := population.Member{Relation: p.Relation, Facts: p.Facts}
	if ours && population.StrictNameKey(m.Name) != population.StrictNameKey(p.Name) {
		out = append(out, population.FieldName)
	}
	for _, f := range fields {
		is, was := f.text(m), f.text(&have)
		switch {
		case is == "" || is == was:
		case f.number == population.FieldRelation && (m.Relation == population.RelHead || m.Relation == population.RelOther || p.Relation == population.RelHead):
		case was == "" || ours:
			out = append(out, f.number)
		default:
			lost = append(lost, DroppedValue{Line: line, Column: f.column, Written: is, Reason: BookDiffers})
		}
	}
	slices.Sort(out)
	return out, lost
}

// only returns the listed fields of m, split into the facts and relation of an InformationChanged entry.
func only(m population.Member, list []population.Field) (population.Facts, population.Code) {
	var out population.Member
	for _, f := range fields {
		if slices.Contains(list, f.number) {
			f.copy(&out, &m)
		}
	}
	if slices.Contains(list, population.FieldName) {
		out.Name = m.Name
	}
	return out.Facts, out.Relation
}

func emptied(before, after *population.Member, number population.Field) bool {
	for _, f := range fields {
		if f.number == number {
			return f.text(before) != f.text(after)
		}
	}
	return false
}
