package forms

import (
	"strconv"
	"strings"

	"tramxa/appliance/population"
)

// WhichHousehold is the locale key of the fault about a number that names several households.
const WhichHousehold = "household.which"

// numberHistory has the register's methods that know the numbers of merged areas. A phone's offline book lacks them.
type numberHistory interface {
	HouseholdsNamed(area uint32, n population.HouseholdNumber) []population.ID
	HouseholdsNamedIn(area population.ID, n population.HouseholdNumber) []population.ID
}

// HouseholdsNamed returns the open households that text may mean: a household number in the given area,
// or an area and household number such as 3-12. The number's holder comes first.
func HouseholdsNamed(v Book, area population.ID, text string) []population.ID {
	prefix, number, both := strings.Cut(text, "-")
	if !both {
		number = prefix
	}
	n, err := population.ParseHouseholdNumber(number)
	if err != nil || n.IsZero() {
		return nil
	}
	areaNumber, err := strconv.ParseUint(prefix, 10, 32)
	switch history, ok := v.(numberHistory); {
	case both && err != nil:
		return nil
	case both && ok:
		return history.HouseholdsNamed(uint32(areaNumber), n)
	case ok:
		return history.HouseholdsNamedIn(area, n)
	case both:
		area = v.AreaByNumber(uint32(areaNumber))
	}
	if id := v.HouseholdAt(area, n); id != 0 {
		return []population.ID{id}
	}
	return nil
}

// FindHouseholds returns the households that an ID or a number may mean; see [HouseholdsNamed].
// The head's name after the number chooses among several.
func FindHouseholds(v Book, area population.ID, text string) []population.ID {
	words := strings.Fields(text)
	if len(words) == 0 {
		return nil
	}
	if id, err := population.ParseID(words[0]); err == nil && v.Household(id) != nil {
		return []population.ID{id}
	}
	ids, name := HouseholdsNamed(v, area, words[0]), population.PlainNameKey(strings.Join(words[1:], " "))
	for _, id := range ids {
		if head := v.Person(v.Household(id).Head); name != "" && head != nil && population.PlainNameKey(head.Name) == name {
			return []population.ID{id}
		}
	}
	return ids
}

// FindHouseholds calls [FindHouseholds] with the subject's area.
func (s *Subject) FindHouseholds(text string) []population.ID {
	if s.Area == nil {
		return FindHouseholds(s.V, 0, text)
	}
	return FindHouseholds(s.V, s.Area.ID, text)
}
