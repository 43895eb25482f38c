package population

import "time"

// Date is a Gregorian date whose month or day may be unknown. The zero Date is completely
// unknown. Years range from 1800 to 2199.
type Date struct {
	Year  uint16
	Month uint8 // 0 if unknown; then Day is 0 too
	Day   uint8 // 0 if unknown
}

// The range of years of a Date.
const (
	MinYear = 1800
	MaxYear = 2199
)

// TriState is a three-valued boolean: Yes, No or Maybe (unknown).
type TriState int8

// The values of a TriState. The zero value is Maybe.
const (
	No    TriState = -1
	Maybe TriState = 0
	Yes   TriState = 1
)

// NewDate returns the given date. ok is false if the day does not exist or the year is out of range.
func NewDate(year, month, day int) (d Date, ok bool) {
	if year < MinYear || year > MaxYear || month < 1 || month > 12 || day < 1 || day > monthDays(year, month) {
		return Date{}, false
	}
	return Date{uint16(year), uint8(month), uint8(day)}, true
}

// DateOf returns the date of t in t's location, or the zero Date if the year is out of range.
func DateOf(t time.Time) Date {
	y, m, day := t.Date()
	d, _ := NewDate(y, int(m), day)
	return d
}

// IsZero reports whether the date is completely unknown.
func (d Date) IsZero() bool { return d == Date{} }

// Exact reports whether the day is known.
func (d Date) Exact() bool { return d.Day != 0 }

// Valid reports whether d is an existing full or partial date in range. The zero Date is valid.
func (d Date) Valid() bool {
	switch {
	case d.IsZero():
		return true
	case d.Year < MinYear || d.Year > MaxYear || d.Month > 12:
		return false
	case d.Month == 0:
		return d.Day == 0
	}
	return int(d.Day) <= monthDays(int(d.Year), int(d.Month))
}

// First returns the earliest day that d can be. For the zero Date it returns 1 January of MinYear.
func (d Date) First() Date {
	if d.Year == 0 {
		d.Year = MinYear
	}
	if d.Month == 0 {
		d.Month, d.Day = 1, 0
	}
	if d.Day == 0 {
		d.Day = 1
	}
	return d
}

// Last returns the latest day that d can be. For the zero Date it returns 31 December of MaxYear.
func (d Date) Last() Date {
	if d.Year == 0 {
		d.Year = MaxYear
	}
	if d.Month == 0 {
		d.Month, d.Day = 12, 0
	}
	if d.Day == 0 {
		d.Day = uint8(monthDays(int(d.Year), int(d.Month)))
	}
	return d
}

// Before reports whether d is earlier than o. It returns Maybe if the result depends on unknown
// parts of the dates.
func (d Date) Before(o Date) TriState {
	switch {
	case d.Last().less(o.First()):
		return Yes
	case !d.First().less(o.Last()):
		return No
	}
	return Maybe
}

// After reports whether d is later than o, like [Date.Before].
func (d Date) After(o Date) TriState { return o.Before(d) }

func (d Date) less(o Date) bool {
	if d.Year != o.Year {
		return d.Year < o.Year
	}
	if d.Month != o.Month {
		return d.Month < o.Month
	}
	return d.Day < o.Day
}

// Days returns the number of days from 1970-01-01 to d.First(). It is negative for earlier dates.
func (d Date) Days() int {
	d = d.First()
	// Years counted from March, so that the leap day is the last of its year.
	y, m := int(d.Year), int(d.Month)
	if m <= 2 {
		y, m = y-1, m+12
	}
	return 365*y + y/4 - y/100 + y/400 + (153*(m-3)+2)/5 + int(d.Day) - 1 - 719468
}

// DateOfDays returns the date n days after 1970-01-01, or the zero Date if that is out of range.
func DateOfDays(n int) Date {
	if n < firstDay || n > lastDay {
		return Date{}
	}
	n += 719468
	era := n / 146097
	doe := n % 146097
	yoe := (doe - doe/1460 + doe/36524 - doe/146096) / 365
	doy := doe - (365*yoe + yoe/4 - yoe/100)
	mp := (5*doy + 2) / 153
	y, m, day := yoe+era*400, mp+3, doy-(153*mp+2)/5+1
	if m > 12 {
		y, m = y+1, m-12
	}
	return Date{uint16(y), uint8(m), uint8(day)}
}

// The days of 1800-01-01 and 2199-12-31, counted from 1970-01-01.
const (
	firstDay = -62091
	lastDay  = 84005
)

// AddDays returns the date n days after d.First(), or the zero Date if that is out of range.
func (d Date) AddDays(n int) Date { return DateOfDays(d.Days() + n) }

// AddWorkingDays returns the date n working days after d. It skips Saturdays and Sundays, but
// not holidays.
func (d Date) AddWorkingDays(n int) Date {
	const saturday, sunday = 2, 3 // Days modulo 7; 1970 began on a Thursday
	day := d.Days()
	for n > 0 {
		if day++; (day%7+7)%7 != saturday && (day%7+7)%7 != sunday {
			n--
		}
	}
	return DateOfDays(day)
}

// AgeOn returns the minimum and maximum age, in completed years, of a person born on d at the
// given day. The age is negative before birth. An unknown date spans MinYear to MaxYear. A
// person born on 29 February has a birthday on 1 March in common years.
func (d Date) AgeOn(day Date) (min, max int) {
	return age(d.Last(), day.First()), age(d.First(), day.Last())
}

func age(born, day Date) int {
	years := int(day.Year) - int(born.Year)
	if day.Month < born.Month || day.Month == born.Month && day.Day < born.Day {
		years--
	}
	return years
}

func monthDays(year, month int) int {
	switch month {
	case 4, 6, 9, 11:
		return 30
	case 2:
		if year%4 == 0 && (year%100 != 0 || year%400 == 0) {
			return 29
		}
		return 28
	}
	return 31
}
