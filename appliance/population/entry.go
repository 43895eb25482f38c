package population

// Common holds the fields that all entries have.
type Common struct {
	Note      string         // free text, at most 500 bytes
	Confirmed []Confirmation // soft findings that the user confirmed
}

// Confirmation records that the user confirmed a soft finding. It holds the rule id and the
// user's reason.
type Confirmation struct {
	Rule   string
	Reason string
}

// Entry is one change to the register, stored as the body of a journal record. There is one
// concrete type for each Kind, plus [Unknown]. An Entry is a value: no method modifies it.
type Entry interface {
	Kind() Kind
	// Refs returns the entities whose state the entry changes, without duplicates and in a
	// fixed order. There are at most MaxEntities. Amendment and Annulment return none; the
	// register adds those of their targets. OperationBegun returns only the operation it
	// undoes, if any; the register adds the new operation, whose id is the entry's sequence
	// number.
	Refs() []Ref
	// When returns the date of the event, which may be partial. It returns the zero Date for
	// kinds without a date.
	When() Date
	// Counted returns the month whose report counts the entry, or 0 for kinds that are not
	// counted. The registrar sets it, never the user: a late event keeps its true date and
	// counts in the first month that is still open.
	Counted() Period
	// CommonFields returns the entry's Common fields.
	CommonFields() Common
}

// MaxEntities is the maximum number of persons, households and other entities that one entry can change.
const MaxEntities = 500

// MaxCommandEntries is the maximum number of entries in one command. They are committed atomically.
const MaxCommandEntries = 16

// HouseholdOpened adds a household and its members at first registration (đăng ký ban đầu, đổi
// sổ, import).
type HouseholdOpened struct {
	Common
	ID      ID
	Type    HouseholdKind
	Area    ID
	Number  HouseholdNumber
	Address string
	Date    Date
	Period  Period
	Members []Member // the head first
}

// PersonRegistered adds one person to a household at first registration.
type PersonRegistered struct {
	Common
	Household ID
	Member    Member
	Date      Date
	Period    Period
}

// Birth records a birth (table 1 of form P0/CTV). Its date is Child.Born.
type Birth struct {
	Common
	Household  ID
	Child      Member // includes Mother and Father
	MotherName string // set if the mother is not in the register
	Order      uint8  // con thứ mấy: live births of this mother, this one included; 0 unknown
	Place      Code   // nơi đẻ
	Weight     uint16 // grams; 0 unknown
	Period     Period
}

// Death records a death (table 3 of form P0/CTV).
type Death struct {
	Common
	Person ID
	Date   Date
	Place  Code
	Period Period
}

// Arrival records that a person moved in from another commune (table 4 of form P0/CTV).
type Arrival struct {
	Common
	Household ID
	Member    Member
	FromUnit  uint32 // unit code as a number, 0 unknown or abroad
	From      string // place as written
	Reason    Code
	Date      Date
	Period    Period
}

// Departure records that members of one household moved out of the commune (table 5 of form P0/CTV).
type Departure struct {
	Common
	Persons   []ID
	Household ID     // the household they leave
	Whole     bool   // the whole household leaves and is closed
	ToUnit    uint32 // unit code as a number, 0 unknown or abroad
	To        string
	Reason    Code
	Date      Date
	Period    Period
}

// MoveInside moves persons to another household of the commune; it is not
// counted as departure and arrival.
type MoveInside struct {
	Common
	From    ID
	Into    ID
	Persons []MemberRelation
	Date    Date
	Period  Period
}

// Marriage records the marriage of one or two registered persons.
type Marriage struct {
	Common
	A, B       ID     // B is 0 when the spouse is not in the register
	OtherName  string // the spouse's name, if B is 0
	Kin        bool   // reported as consanguineous (cận huyết thống; Luật HN&GĐ 2014, Điều 3.18)
	Counselled bool   // tư vấn, khám sức khỏe trước khi kết hôn
	Date       Date
	Period     Period
}

// Divorce records the divorce of one or two registered persons.
type Divorce struct {
	Common
	A, B   ID
	Date   Date
	Period Period
}

// Field identifies a value that InformationChanged can change: a field of Facts, or the
// relation to the head of the household. The numbers are part of the format.
type Field uint8

// The values of Field.
const (
	FieldName      Field = 1
	FieldSex       Field = 2
	FieldBorn      Field = 3
	FieldEthnicity Field = 4
	FieldNumber    Field = 5
	FieldInsurance Field = 6
	FieldEducation Field = 7
	FieldMarital   Field = 8
	FieldResidence Field = 9
	FieldMother    Field = 10
	FieldFather    Field = 11
	FieldSpouse    Field = 12
	FieldRelation  Field = 13
)

// InformationChanged records a change to a person's details (table 6 of form P0/CTV). The
// fields listed in Changed take their values from To and Relation.
type InformationChanged struct {
	Common
	Person   ID
	Changed  []Field // ascending, no duplicates
	To       Facts   // fields not listed in Changed are zero
	Relation Code
	Date     Date
	Period   Period
}

// HouseholdChanged changes a household's area, number, kind or address.
type HouseholdChanged struct {
	Common
	Household ID
	Area      ID              // 0: unchanged
	Number    HouseholdNumber // zero: unchanged
	Type      HouseholdKind   // 0: unchanged
	Address   string          // "": unchanged
	Closed    bool            // the empty household is closed
	Date      Date
	Period    Period
}

// HeadChanged names a new head and the members' relations to the new head.
type HeadChanged struct {
	Common
	Household ID
	Head      ID
	Relations []MemberRelation // every other member whose relation changes
	Date      Date
	Period    Period
}

// HouseholdSplit (tách hộ) opens a household with members of another.
type HouseholdSplit struct {
	Common
	From    ID
	New     ID
	Type    HouseholdKind
	Area    ID
	Number  HouseholdNumber
	Address string
	Persons []MemberRelation // the new head first
	Date    Date
	Period  Period
}

// HouseholdJoined (nhập hộ) puts all members of From into Into and closes From.
type HouseholdJoined struct {
	Common
	From    ID
	Into    ID
	Persons []MemberRelation
	Date    Date
	Period  Period
}

// ScopeErrorKind says whether a ScopeCorrection concerns a missed, duplicate or wrongly included person.
type ScopeErrorKind uint8

// The values of ScopeErrorKind. The numbers are stored in the journal.
const (
	ScopeMissed    ScopeErrorKind = 1 // a person living here was not in the book (+1)
	ScopeDuplicate ScopeErrorKind = 2 // the person is registered twice (−1)
	ScopeOut       ScopeErrorKind = 3 // the person does not belong in this register (−1)
)

// ScopeCorrection adds or removes a person because a review found a registration error. It is a
// separate kind so that the population balance can account for the change.
type ScopeCorrection struct {
	Common
	Scope     ScopeErrorKind
	Person    ID     // ScopeDuplicate, ScopeOut: the person removed
	Canonical ID     // ScopeDuplicate: the record that remains
	Household ID     // ScopeMissed: the household joined; otherwise the household left, if given
	Member    Member // ScopeMissed: the person added
	Date      Date   // when found
	Period    Period
}

// Amendment (đính chính) replaces the body of an earlier entry with another of the same kind.
// The amended entry keeps its sequence number.
type Amendment struct {
	Common
	Target uint64 // sequence number of the amended entry
	By     Entry  // same kind as the target
}

// Annulment (hủy) cancels the entries First through Last of this journal that are not yet
// annulled. Annulling an annulment restores its targets.
type Annulment struct {
	Common
	First, Last uint64
}

// SamePerson merges the duplicate person Other into Canonical, the one that remains: the active one, or
// else the one the user chose. From then on Other is not counted (CauseSame).
type SamePerson struct {
	Common
	Canonical, Other ID
	Date             Date // when found
	Period           Period
}

// SamePersonUndone reverses a SamePerson merge, as if the merge had never happened.
type SamePersonUndone struct {
	Common
	Canonical, Other ID
	Date             Date
	Period           Period
}

// AreaDefined creates or changes a collaborator's area (địa bàn).
type AreaDefined struct {
	Common
	ID           ID
	Number       uint32 // địa bàn số, unique in the station
	Unit         uint32 // commune code as a number (five digits)
	Hamlet       string // thôn, làng, buôn, tổ dân phố
	Collaborator uint32 // user number, 0 none yet
	Closed       bool
	Date         Date
}

// UserCreated adds a user. It never contains a secret. Number counts the station's users from 1.
type UserCreated struct {
	Common
	Number uint32
	Login  string
	Name   string
	Role   Role
	Areas  []ID // the areas of a collaborator
}

// UserChanged replaces a user's name, role, areas and disabled flag.
type UserChanged struct {
	Common
	Number   uint32
	Name     string
	Role     Role
	Areas    []ID
	Disabled bool
}

// OperationBegun starts an operation: a series of entries, such as an import or its undo. Its
// sequence number is the operation's id, which the envelopes of the series carry.
type OperationBegun struct {
	Common
	What   string // "import", "undo" …
	Source string // file name without its folder, or the like
	Digest []byte // SHA-256 of the source, to recognize it when resuming
	Rows   uint32 // expected number of rows
	Undoes uint64 // the operation this one undoes, when What is "undo"; else 0
}

// OperationEnded ends an operation and records how many rows were accepted and rejected.
type OperationEnded struct {
	Common
	Operation uint64
	Taken     uint32
	Refused   uint32
	Broken    bool // the operation was aborted
}

// PeriodClosed (khóa sổ) closes a month. Events of that month that are entered later count in
// the next open month.
type PeriodClosed struct {
	Common
	Period Period
}

// Unknown is an entry of a kind or version that this release does not support. It is stored and
// replicated unchanged.
type Unknown struct {
	Of      Kind
	Version uint8
	Body    []byte
}
