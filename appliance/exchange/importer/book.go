package importer

import (
	"crypto/sha256"
	"errors"
	"io"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
)

// Household is the lines of one household, the head first.
type Household struct {
	Area      int // index in Book.Areas
	Number    population.HouseholdNumber
	Renumber  bool // the number is ours: the file has it twice, or none
	Type      population.HouseholdKind
	Address   string
	Members   []population.Member // without ids
	Lines     []int               // of the members
	Lost      []Lost              // values of the members that are not taken
	Named     []Named             // of the members whose lines say more about their kin
	id        population.ID       // reserved for it; 0: the registrar chooses
	succeeded bool                // its head is left out, and the relations are derived
	unlinked  bool                // the rules refuse the links that the lines name
	moved     bool                // to the area its hamlet usually has
	unmarried bool                // the rules do not let head and spouse be linked
}

// Lost is a value of a line that is not taken. It can be filled in later.
type Lost struct {
	Line    int
	Column  columnmap.Column
	Written string
	Reason  Reason
	Finding string // the rule that refused it, "" none
}

// Area is an area the file speaks of.
type Area struct {
	Number     uint32 // 0: the file has hamlets only
	Hamlet     string
	Households int
	Persons    int
}

// Book is a file as it will stand in the register. It holds nothing of the table
// it was made from.
type Book struct {
	columnmap.Lines                   // where a line stands
	Digest          [sha256.Size]byte // of the file
	Count           int               // lines of persons, refused ones included
	Areas           []Area
	Households      []Household // in the order of the file
	Refused         []Refusal   // lines that cannot be taken, by line
	options         columnmap.Options
	marked          []markedRow // the lines that are left out as gone
	named           []Named     // the lines that name a relative
	health          []healthRow // by line
	packed          [][]byte    // Households, while and after they are written
}

// Persons counts the lines that can be taken.
func (b *Book) Persons() int {
	n := 0
	for _, h := range b.Households {
		n += len(h.Members)
	}
	return n
}

// Lost lists the values that cannot be read, by line.
func (b *Book) Lost() []Lost {
	var out []Lost
	for _, h := range b.Households {
		out = append(out, h.Lost...)
	}
	sortLost(out)
	return out
}

// ErrFile is wrapped by errors about the file as a whole.
var ErrFile = errors.New("file cannot be read")

// ReadOptions say how to read a file.
type ReadOptions struct {
	Mapping columnmap.Mapping
	Today   population.Date // nobody is born after it; zero: not checked
	Date    population.Date // the day the book states; zero: not stated
}

// Read is the steps up to Assemble in one. The plan may have questions; who does
// not look at them takes what is assumed.
func Read(r io.Reader, o ReadOptions) (*Book, error) {
	t, err := tablereader.Read(r)
	if err != nil {
		return nil, err
	}
	options := columnmap.Options{Today: o.Today, Date: o.Date, House: true}
	p, err := columnmap.Understand(t, o.Mapping, options)
	if err != nil {
		return nil, err
	}
	return Assemble(p, options), nil
}
