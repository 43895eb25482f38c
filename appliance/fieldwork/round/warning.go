package round

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// A Warning says why the officer should review an answer that counts. The zero value means no reason.
type Warning struct {
	Replaces bool            // the answer changes or removes a value of the previous one
	Died     population.Date // the subject's death, if the answer has a later day, which may be that of the typing
}

// Preview returns the warning that recording a would give. It is zero unless a is a valid answer that would count.
func (r *Roll) Preview(v *register.View, a Answer, today population.Date) Warning {
	e, _ := r.check(v, a, nil, today)
	if e.State != Answered {
		return Warning{}
	}
	h := r.history(v, canonical(v, a.Subject))
	if _, counts := r.effects(v, h, e); !counts {
		return Warning{}
	}
	return r.warning(v, h, e)
}

func (r *Round) warning(v *register.View, h history, e population.RoundAnswered) (w Warning) {
	w.Replaces = r.state(h) == Answered && slices.ContainsFunc(h.newest().Values, func(x population.RoundValue) bool { return !slices.Contains(e.Values, x) })
	if e.State != Answered || r.Households {
		return w
	}
	day := e.Date
	for _, x := range e.Values {
		if r.CheckYear != 0 && x.Question == ExaminedOn { // a clinic's list may arrive long after the check
			day, _ = population.ParseDate(x.Value)
		}
	}
	if p := v.Person(e.Person); p != nil && p.Dead && day.After(p.Died) == population.Yes {
		w.Died = p.Died
	}
	return w
}
