package forms

import (
	"errors"
	"maps"

	"tramxa/appliance/population"
)

// perEntry is the maximum number of persons that one entry moves. It leaves room for the
// households within population.MaxEntities.
const perEntry = 400

// maxLeaving is the maximum number of persons that one command moves, leaving room for a change of
// head. The message with the locale key fault.too_many quotes this number.
const maxLeaving = (population.MaxCommandEntries - 1) * perEntry

var errTooMany = errors.New("too many persons for one command")

// splitLarge splits an entry that moves more than perEntry persons, such as a dormitory, into
// several entries of one command. The last entry keeps the fields about the household as a
// whole.
func (rd *Parser) splitLarge() error {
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
