package a0

import "tramxa/appliance/population"

// Place is a household's location and collaborator. Empty fields are printed as blanks to fill
// in by hand.
type Place struct {
	Commune      string
	Hamlet       string
	Area         string // địa bàn số
	Collaborator string
}

// Household is the content of a household's sheets. The zero Household is a blank sheet.
type Household struct {
	Place
	Number        population.HouseholdNumber
	LastUsedSheet uint8  // sheet suffixes up to this one belong to other households with the same number
	OldNumber     string // number in the previous register
	Address       string
	Closed        bool // the whole household has left; the sheet is struck through
	People        []Person
	Wives         []Wife
	Births        []Birth
	Changes       []Change
}

// Person is a row of a household sheet's list of members (part I).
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
	New       bool // changed since Options.Since
}

// Wife is a married woman whose contraception is tracked in part II of a household sheet, one per sheet.
type Wife struct {
	Name  string
	Born  string // year
	Since string // month and year in which the method began
	// Methods holds the method code for each year and month of the book's five years. Empty
	// codes are left blank.
	Methods [years][12]string
}

// Birth is a row of a household sheet's table of births (part III).
type Birth struct {
	Name     string
	Born     string
	Place    string
	Order    string // birth order
	Screened string // day of the newborn screening
	New      bool
}

// Change is a row of a household sheet's table of other changes (part III).
type Change struct {
	Date string
	What string
	New  bool
}

// years is the number of years that a printed A0 book covers.
const years = 5

// FirstYear returns the first year of the five-year book that covers year. Books start in 2021,
// 2026, 2031 and so on.
func FirstYear(year int) int { return year - (year-1)%years }
