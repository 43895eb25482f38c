package importer

import (
	"crypto/sha256"
	"io"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
)

// Household holds the rows of one household, the head first if it has one.
type Household struct {
	Area     int // index in Book.Areas
	Number   population.HouseholdNumber
	Renumber bool // the file's number is missing or duplicate, so the importer assigns one
	Type     population.HouseholdKind
	Address  string
	Members  []population.Member // without IDs
	Lines    []int               // line of each member
	Lost     []DroppedValue      // dropped values of the members
	Named    []NamedRelatives    // relatives named in the members' rows
	HeadName string              // the head whom the rows name, if she has no row
	// Unplaced is the reason why the file does not show the rows' household, or "". They open no household, but
	// may join the one that the known persons among them have in the register.
	Unplaced Reason
	headGone bool // the row of its head is left out
	moved    bool // moved to its hamlet's usual area
}

// DroppedValue is a cell value that was not imported. A user can fill it in later.
type DroppedValue struct {
	Line    int
	Column  columnmap.Column
	Written string
	Reason  Reason
	Finding string // the rule that rejected it, or ""
}

// Area is an area that occurs in the file.
type Area struct {
	Number     uint32 // 0 if the file has only hamlets
	Hamlet     string
	Former     string // the former commune, if a column gives it
	Households int
	Persons    int
}

// Book holds the contents of a file, grouped into areas and households and ready to be
// imported. It holds no reference to the source table.
type Book struct {
	columnmap.Lines                   // resolves row positions
	Digest          [sha256.Size]byte // of the file
	Count           int               // number of person rows, including rejected ones
	Areas           []Area
	Households      []Household // in the order of the file
	Refused         []Refusal   // rejected rows, ordered by line
	options         columnmap.Options
	answers         map[string]string // to the questions about the file
	unattended      bool              // a command reads the file, so nobody can be asked
	derived         bool              // the file has no column of relations, so it replaces only "Khác"
	inferred        bool              // the members' marital status follows from their relations, so it only fills an empty one
	partial         bool              // some rows are held, so a household may have more members than Households shows
	marked          []markedRow       // the lines that are left out as gone
	health          []healthRow       // by line
	reserved        bool              // see reserveMemory
	packed          [][]byte          // Households, encoded, during and after Run
}

// ReadOptions configures Read.
type ReadOptions struct {
	Mapping columnmap.Mapping
	Today   population.Date // later birth dates are dropped; zero disables the check
	Date    population.Date // the date that the file describes; zero if unknown
}

// Read decodes, analyzes and assembles a file in one call. It ignores the plan's questions and
// uses the assumed formats.
func Read(r io.Reader, o ReadOptions) (*Book, error) {
	t, err := tablereader.Read(r)
	if err != nil {
		return nil, err
	}
	options := columnmap.Options{Today: o.Today, Date: o.Date, House: true}
	p, err := columnmap.Analyze(t, o.Mapping, options)
	if err != nil {
		return nil, err
	}
	return Assemble(p, options), nil
}
