package report

import (
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
)

// The figures about collaborators, as codelist.Figure numbers them.
const (
	figureCollaborators  population.Code = 14
	figureNew            population.Code = 15
	figureHealthWorkers  population.Code = 16
	figureFamilyWorkers  population.Code = 17
	figureHamletsWithout population.Code = 18
)

// assigned returns a figure about collaborators as the assignments give it; complete is
// false if it leaves out collaborators of whom the book cannot tell. ok is false if the
// figure is of another kind, the assignments say nothing, or a typed figure takes precedence:
// one typed for these months, or an older one while the assignments have gaps.
func (o *office) assigned(from, to population.Period, f formula) (n int, complete, ok bool) {
	if f.figure < figureCollaborators || f.figure > figureHamletsWithout {
		return 0, false, false
	}
	m := o.v.Territory()
	staff := m.Staff(from.First(), to.Last(), func(id population.ID) bool {
		return o.whole || m.Area(id, to.Last()).Hamlet == o.hamlet
	})
	c := [...]territory.Count{{N: staff.Collaborators}, staff.New, staff.HealthWorkers, staff.FamilyWorkers, {N: staff.HamletsWithout}}[f.figure-figureCollaborators]
	if !staff.Known || c.Unknown > 0 && c.Unknown == staff.Collaborators {
		return 0, false, false
	}
	// An older book names only the collaborators who have a login.
	complete = c.Unknown == 0 && (staff.Complete || staff.Listed)
	if f.last {
		if _, at := o.last(to, f.figure); at != 0 && (at >= max(from, QuarterOf(to).From) || !complete) {
			return 0, false, false
		}
	} else if _, typed := o.sum(from, to, f.figure); typed {
		return 0, false, false
	}
	return c.N, complete, true
}
