package population

import (
	"errors"
	"strconv"
	"strings"
)

// Mint is the id prefix that the hub grants to one epoch of one station. The station numbers
// its persons, households and areas under this prefix.
type Mint uint32

// ID permanently identifies a person, household or area. It consists of a mint and a serial
// number. The three types share one series of serials, so an ID is unique across them. The zero
// ID means none.
type ID uint64

// NewID returns the ID (mint, serial). Both must be above 0.
func NewID(m Mint, serial uint32) ID { return ID(m)<<32 | ID(serial) }

// PlaceholderID returns a placeholder for the n-th id (from 1) that the enclosing command will allocate.
func PlaceholderID(n int) ID { return ID(n) }

// Mint returns the mint number of the id.
func (id ID) Mint() Mint { return Mint(id >> 32) }

// Serial returns the id's serial number, which is unique among the ids with the same mint.
func (id ID) Serial() uint32 { return uint32(id) }

// Valid reports whether the id can denote a person, household or area.
func (id ID) Valid() bool { return id.Mint() != 0 && id.Serial() != 0 }

// ErrID is returned for a text that is not an id.
var ErrID = errors.New("not an id: write it as printed, like 12-3456-W")

// checkLetters is the alphabet without I, L and O, which look like digits. checkLetter relies
// on its length being prime.
const checkLetters = "ABCDEFGHJKMNPQRSTUVWXYZ"

// checkLetter returns the check letter of "mint-serial": the text read as a number in radix 5,
// with the hyphen as the digit 10, modulo 23. Because 23 is prime and 5 is a primitive root of
// it, any single wrong character and any swap of two characters changes the letter, in texts of
// up to 22 characters. The longest id has 21.
func checkLetter(text string) byte {
	sum := 0
	for i := range len(text) {
		digit := 10
		if text[i] != '-' {
			digit = int(text[i] - '0')
		}
		sum = (sum*5 + digit) % len(checkLetters)
	}
	return checkLetters[sum]
}

// String returns the id in the form "mint-serial-check" (12-3456-W), or "" for the zero ID. An
// id without a mint, such as that of a user or operation, is formatted as a plain number.
func (id ID) String() string {
	if id == 0 {
		return ""
	}
	if id.Mint() == 0 {
		return strconv.FormatUint(uint64(id), 10)
	}
	b := make([]byte, 0, 24)
	b = strconv.AppendUint(b, uint64(id.Mint()), 10)
	b = append(b, '-')
	b = strconv.AppendUint(b, uint64(id.Serial()), 10)
	return string(append(b, '-', checkLetter(string(b))))
}

// ParseID parses the format of [ID.String] and verifies the check letter, which may be in lower case.
func ParseID(s string) (ID, error) {
	for _, w := range [...]string{"-Ư", "-ư"} { // what Telex makes of the check letter W
		if number, ok := strings.CutSuffix(s, w); ok {
			s = number + "-W"
		}
	}
	i := strings.LastIndexByte(s, '-')
	if i < 0 || i != len(s)-2 {
		return 0, ErrID
	}
	mint, serial, ok := strings.Cut(s[:i], "-")
	if !ok {
		return 0, ErrID
	}
	m, ok1 := parseDecimal(mint)
	n, ok2 := parseDecimal(serial)
	if !ok1 || !ok2 || checkLetter(s[:i]) != s[i+1]&^0x20 {
		return 0, ErrID
	}
	return NewID(Mint(m), n), nil
}

// parseDecimal parses a number from 1 to 2^32−1 without a sign or leading zeros.
func parseDecimal(s string) (uint32, bool) {
	if s == "" || s[0] < '1' || s[0] > '9' {
		return 0, false
	}
	n, err := strconv.ParseUint(s, 10, 32)
	return uint32(n), err == nil
}

func (id ID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler] using [ParseID]. It parses "" as the zero ID.
func (id *ID) UnmarshalText(b []byte) error {
	if len(b) == 0 {
		*id = 0
		return nil
	}
	v, err := ParseID(string(b))
	if err == nil {
		*id = v
	}
	return err
}

// EntityType is the type of an entity, such as a person or a household.
type EntityType uint8

// The values of EntityType. The numbers are stored in the view's keys.
const (
	TypePerson    EntityType = 1
	TypeHousehold EntityType = 2
	TypeArea      EntityType = 3
	TypeUser      EntityType = 4 // ID is the user number, without a mint
	TypeOperation EntityType = 5 // ID is the sequence of its begin record, without a mint

	// Types added in data level 2. Their entries do not change the state of the person or
	// household they concern.
	TypeHealth   EntityType = 6  // ID is the person's
	TypeUpkeep   EntityType = 7  // ID is the household's: its verification visits and units
	TypeHandover EntityType = 8  // minted like persons, households and areas
	TypeMonth    EntityType = 9  // ID is the Period: its figures and signed reports
	TypeLayouts  EntityType = 10 // ID is 1: all adopted layouts
	TypeNotice   EntityType = 11 // ID is its number, without a mint
	TypePhone    EntityType = 12 // ID is its number, without a mint
	TypeCase     EntityType = 13 // ID is its number, without a mint

	// Types added in data level 5.
	TypeChildren  EntityType = 14 // ID is the woman's: the numbers of children she reported
	TypeOpening   EntityType = 15 // ID is OpeningDate or OpeningTotals
	TypeTerritory EntityType = 16 // see TerritoryRef, OriginsRef and PostsRef
	TypeSettings  EntityType = 17 // ID is 1: all settings of the station

	// Types added in data level 6.
	TypeComparisons EntityType = 18 // ID is 1: all comparisons with lists of events

	// Types added in data level 7.
	TypeRounds  EntityType = 19 // ID is 1: the openings and closings of all rounds
	TypeAnswers EntityType = 20 // ID is the person's or household's: its answers in all rounds
)

// Ref identifies an entity whose state an entry changes.
type Ref struct {
	Type EntityType
	ID   ID
}
