package population

// ChildrenReported records how many living children a woman has on a date (số con hiện có), whether or not they are in the book.
// A Total of 0 means that she has none. Sons and Daughters may add up to less than Total: the sex of the others is unknown.
type ChildrenReported struct {
	Common
	Person    ID
	Date      Date
	Total     uint8
	Sons      uint8
	Daughters uint8
	Period    Period
}

func (e *ChildrenReported) visit(v visitor) {
	e.Person = v.id("person", TypePerson, e.Person)
	e.Date = v.date("date", e.Date)
	e.Total = uint8(v.num("total", uint64(e.Total), 255))
	e.Sons = uint8(v.num("sons", uint64(e.Sons), 255))
	e.Daughters = uint8(v.num("daughters", uint64(e.Daughters), 255))
	e.Period = v.period("period", e.Period, e.Date)
	e.Common.visitRuleIDs(v)
}

func (ChildrenReported) Kind() Kind        { return KindChildrenReported }
func (e ChildrenReported) When() Date      { return e.Date }
func (e ChildrenReported) Counted() Period { return e.Period }
func (e ChildrenReported) Refs() []Ref     { return refs(nil).add(TypeChildren, e.Person) }

// ForPhone returns the part of e that a phone may hold.
func (e ChildrenReported) ForPhone() Entry {
	return ChildrenReported{Person: e.Person, Date: e.Date, Total: e.Total, Sons: e.Sons, Daughters: e.Daughters, Period: e.Period}
}
