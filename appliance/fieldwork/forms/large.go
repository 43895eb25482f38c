package forms

import (
	"errors"
	"maps"

	"tramxa/appliance/population"
)

// perEntry is how many persons one entry of a large household takes along;
// population.MaxEntities leaves room for the households.
const perEntry = 400

// maxLeaving is the most persons that one command takes along, beside a change of head.
// The text of fault.too_many names it.
const maxLeaving = (population.MaxTogether - 1) * perEntry

var errTooMany = errors.New("too many persons for one command")

// apart cuts an entry that takes along more persons than one may into several of
// the same command: a dormitory leaves as one act. The last keeps what the form
// says of the household as a whole.
func (rd *Reading) apart() error {
	list, _ := rd.tree["persons"].([]any)
	if rd.target != 0 {
		return nil
	}
	first := maps.Clone(rd.tree)
	switch rd.form.Kind {
	case population.KindDeparture, population.KindMoveInside:
		delete(first, "whole")
	case population.KindHouseholdJoined:
		first["kind"] = population.KindMoveInside.String()
	default:
		return nil
	}
	if len(list) > maxLeaving {
		rd.fail("persons", "fault.too_many")
		return errTooMany
	}
	for len(list) > perEntry {
		first["persons"] = list[:perEntry]
		e, err := rd.entry(first)
		if err != nil {
			return err
		}
		rd.before, rd.names = append(rd.before, e), append(rd.names, rd.alias)
		list = list[perEntry:]
		rd.tree["persons"] = list
	}
	return nil
}
