package rules

import "tramxa/appliance/population"

// View gives rules read access to the register within one transaction. Methods return nil, 0 or
// an empty slice for anything missing. Rules do not modify the results, which need to stay
// valid only until the next entry is folded. The implementation records storage errors, and the
// caller of this package checks them afterwards.
type View interface {
	Person(id population.ID) *population.Person
	Household(id population.ID) *population.Household
	Area(id population.ID) *population.Area
	User(number uint32) *population.User // numbers run 1, 2, 3 …
	// Members returns the current members of a household, in A0 order.
	Members(household population.ID) []population.ID
	// Children returns the persons who have the given mother.
	Children(mother population.ID) []population.ID
	// Duplicates returns the records that were merged directly into a person.
	Duplicates(id population.ID) []population.ID
	// WithKin returns p with the inferred mother and spouse filled in.
	WithKin(p *population.Person) *population.Person
	// ByPersonalNumber returns the active and former persons with a personal number, normalized by
	// population.NormalizePersonalNumber.
	ByPersonalNumber(norm string) []population.ID
	// ByInsurance returns the active and former persons with an insurance number, reduced by
	// population.InsuranceCore.
	ByInsurance(core string) []population.ID
	// PersonsByBirthDate returns the active and former persons with a date of birth.
	PersonsByBirthDate(day population.Date) []population.ID
	// PersonsByName returns the active and former persons whose name has the given population.PlainNameKey.
	PersonsByName(key2 string) []population.ID
	// HouseholdAt returns the open household with number n in an area.
	HouseholdAt(area population.ID, n population.HouseholdNumber) population.ID
	// HouseholdsOf returns the open households of an area.
	HouseholdsOf(area population.ID) []*population.Household
	AreaByNumber(n uint32) population.ID
	// Entry returns the entry at seq with amendments applied, and reports whether it is live
	// (not annulled). It returns nil if seq is not in the journal.
	Entry(seq uint64) (e population.Entry, live bool)
	// LiveEntries returns the live entries that refer to an entity, with amendments applied, in any order.
	LiveEntries(ref population.Ref) []population.LiveEntry
	PeriodClosed(p population.Period) bool
	LastClosed() population.Period
}
