package facts

import (
	"slices"

	"tramxa/appliance/register"
)

// verifiedAtOnce is the number of persons whose rows matches derives at a time.
const verifiedAtOnce = 2048

// matches reports whether f equals the result of Derive. It compares a few persons at a time, because a ward's
// station has no memory for a second copy of its facts.
func (f *Facts) matches(v *register.View) (bool, error) {
	if f.Opening != v.Opening() || !f.valid() || !f.canonical() {
		return false, v.Err()
	}
	defer v.EndBulk()
	ids, men, err := loadAll(v)
	if err != nil {
		return false, err
	}
	d, compared := newDeriver(v, men), 0
	var recorded Recorded
	for part := range slices.Chunk(ids, verifiedAtOnce) {
		if err := d.addPersons(part); err != nil {
			return false, err
		}
		set := make([]bool, len(f.Persons))
		for _, id := range part {
			set[f.PersonIndex(id)] = true
		}
		stored := f.rowsOf(set, empty(), new(positions))
		fresh := merge(empty(), d.takeRows(), nil)
		if !fresh.Equal(merge(empty(), stored, nil)) {
			return false, nil
		}
		compared += fresh.numRows()
		recorded |= fresh.Recorded
	}
	return compared == f.numRows() && recorded == f.Recorded, nil
}

func (f *Facts) numRows() int {
	n := len(f.Residents) + len(f.Visitors) + len(f.Events) + len(f.recorded) + len(f.revisions)
	for _, links := range f.links {
		n += len(links)
	}
	return n
}

// canonical reports whether f, which must be valid, has what the rows of single persons do not show: sorted
// rows, tables without unused values, and the right counts.
func (f *Facts) canonical() bool {
	used := newIndexMaps(f)
	used.markUsed(f, make([]bool, len(f.Persons)))
	for _, marks := range [][]uint32{used.persons, used.households, used.areas, used.details} {
		if slices.Contains(marks[1:], 0) {
			return false
		}
	}
	counts := make([]int32, len(f.Persons))
	f.countRows(counts, 1)
	return (f.rowCounts == nil || slices.Equal(f.rowCounts, counts)) &&
		isSorted(f.Residents) && isSorted(f.Visitors) && isSorted(f.Events) &&
		slices.IsSorted(f.Persons) && slices.IsSorted(f.Households) && slices.IsSorted(f.Areas)
}

func isSorted[S ~[]T, T any, P row[T]](rows S) bool {
	var last sortKey
	for i := range rows {
		major, person := P(&rows[i]).key()
		if major < last.major || major == last.major && person < last.person {
			return false
		}
		last = sortKey{major: major, person: person}
	}
	return true
}
