package a0

import "tramxa/appliance/population"

// Place is where a household belongs; what is empty is left open for the pen.
type Place struct {
	Commune      string
	Hamlet       string
	Area         string // địa bàn số
	Collaborator string
}

// Household is what stands on its sheets. The zero Household is a blank sheet.
type Household struct {
	Place
	Number  population.HouseholdNumber
	Taken   uint8  // sheets up to this one with the same number are other households'
	Old     string // the number in the book before
	Address string
	Closed  bool // it has left as a whole: a stroke goes over the sheet
	People  []Person
	Wives   []Wife
	Births  []Birth
	Changes []Change
}

// Person is a line of part I.
type Person struct {
	Line      int    // column 1; 0 means the position in Household.People
	Number    string // column 2: mã đối tượng
	Name      string
	Relation  string
	Sex       string
	Born      string
	Ethnicity string
	Education string
	Marital   string
	Residence string
	Left      bool // has left or died: the line is struck through
	New       bool // changed since the day asked for
}

// Wife is a woman of whom part II keeps the methods; each has a sheet.
type Wife struct {
	Name  string
	Born  string // year
	Since string // month and year in which the method began
	// Methods has the code of each month of the book's five years, January of the
	// first year first. What is empty is left open for the pen.
	Methods [years][12]string
}

// Birth is a line of the children born, in part III.
type Birth struct {
	Name     string
	Born     string
	Place    string
	Order    string // con thứ mấy
	Screened string // day of the newborn screening
	New      bool
}

// Change is a line of what else changed, in part III.
type Change struct {
	Date string
	What string
	New  bool
}

// years is how long a book lasts.
const years = 5

// FirstYear is the first year of the book in which a year stands: books begin in
// 2021, 2026, 2031 …
func FirstYear(year int) int { return year - (year-1)%years }
