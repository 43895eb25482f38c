package population

// Sex is a person's sex (column 5 of the A0 book).
type Sex uint8

// The values of Sex. The numbers are stored in the journal.
const (
	SexUnknown Sex = 0
	Male       Sex = 1
	Female     Sex = 2
)

// Code is a value from a dated code list; see package codelist. 0 means unknown ("không biết
// thì không điền").
type Code uint8

// CodeList is the name of a list in package codelist.
type CodeList string

// Codes that this package and the rules refer to by name. Package codelist marks the lists that
// are provisional.
const (
	RelHead       Code = 1 // chủ hộ
	RelSpouse     Code = 2 // vợ/chồng
	RelChild      Code = 3 // con đẻ
	RelInLaw      Code = 4 // con nuôi/dâu/rể
	RelParent     Code = 5 // bố/mẹ
	RelGrandchild Code = 6 // cháu
	RelSibling    Code = 7 // anh/chị/em
	RelOther      Code = 8 // khác

	NeverMarried Code = 1
	Married      Code = 2
	Divorced     Code = 3
	Widowed      Code = 4
	Separated    Code = 5

	ResPresent   Code = 1 // thường trú có mặt
	ResAway      Code = 2 // thường trú tạm vắng, counted at home
	ResTemporary Code = 3 // tạm trú, not counted

	NobodyHome Code = 3 // in list "verified": the household must be visited again
)

// HouseholdKind is the kind of a household.
type HouseholdKind uint8

// The values of HouseholdKind. The numbers are stored in the journal.
const (
	KindFamily     HouseholdKind = 1 // hộ gia đình
	KindCollective HouseholdKind = 2 // hộ tập thể
)

// HouseholdNumber is a household's number (hộ số), unique within its area, and its continuation
// sheet in the A0 book. The first sheet is 0; "100.1" is number 100, sheet 1.
type HouseholdNumber struct {
	Number uint32
	Sheet  uint8
}

// Facts holds a person's details: the columns of section I of the A0 book. Every field but Name
// may be zero, which means unknown.
type Facts struct {
	Name      string // NFC as written (see CleanName); "Trai"/"Gái" for a newborn without a name
	Sex       Sex
	Born      Date
	Ethnicity Code   // 1–54, 55 foreigner, 99 unknown; QĐ 121-TCTK/PPCĐ
	Number    string // số định danh cá nhân: 12 digits; CMND of 9 accepted; "" when none yet
	Insurance string // BHYT: 15 characters, 10 digits or 12 digits; "" none
	Education Code
	Marital   Code
	Residence Code
	Mother    ID // set if she is or was in the register
	Father    ID
	Spouse    ID
}

// Member describes a person whom an entry adds to a household: id, relation to the head, and details.
type Member struct {
	ID       ID
	Relation Code
	Facts
}

// MemberRelation pairs a registered person with a new relation to the head of a household.
type MemberRelation struct {
	Person   ID
	Relation Code
}

// Role is the role of a station user.
type Role uint8

// The values of Role. The numbers are stored in the journal.
const (
	RoleCollaborator Role = 1 // CTV, own areas
	RoleOfficer      Role = 2 // viên chức dân số xã
	RoleHead         Role = 3 // trưởng trạm
	RoleTechnician   Role = 4 // no personal data
	RoleAuditor      Role = 5 // read-only access
)
