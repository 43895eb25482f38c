package population

// HouseholdVerified records a visit at which a household was compared with the register, as
// part of a full review (the yearly review, or the change of books every five years). Any
// corrections are separate entries.
type HouseholdVerified struct {
	Common
	Household ID
	Round     uint64 // operation id of the review
	Date      Date
	Found     Code
}

func (e *HouseholdVerified) visit(v visitor) {
	e.Household = v.id("household", TypeHousehold, e.Household)
	e.Round = v.num("round", e.Round, maxSeq)
	e.Date = v.date("date", e.Date)
	e.Found = v.code("found", "verified", e.Found)
	e.Common.visit(v)
}

func (HouseholdVerified) Kind() Kind      { return KindHouseholdVerified }
func (e HouseholdVerified) When() Date    { return e.Date }
func (HouseholdVerified) Counted() Period { return 0 }
func (e HouseholdVerified) Refs() []Ref   { return refs(nil).add(TypeUpkeep, e.Household) }

// UnitChanged assigns households to another administrative unit from Date on, after a merger or
// a split of the commune. No person moves.
type UnitChanged struct {
	Common
	Households []ID
	FromUnit   uint32 // unit codes as numbers; 0 unknown
	Unit       uint32
	Date       Date
}

func (e *UnitChanged) visit(v visitor) {
	e.Date = v.date("date", e.Date)
	e.FromUnit = visitUint32(v, "from_unit", e.FromUnit)
	e.Unit = visitUint32(v, "unit", e.Unit)
	e.Households = visitIDs(v, "households", TypeHousehold, e.Households, 0, MaxEntities)
	e.Common.visit(v)
}

func (UnitChanged) Kind() Kind      { return KindUnitChanged }
func (e UnitChanged) When() Date    { return e.Date }
func (UnitChanged) Counted() Period { return 0 }

func (e UnitChanged) Refs() []Ref {
	rs := make(refs, 0, len(e.Households))
	for _, id := range e.Households {
		rs = rs.add(TypeUpkeep, id)
	}
	return rs
}

// HandoverGiven records that persons leaving for another commune received a handover slip, from
// which that commune can register them without retyping. The move itself is a separate
// Departure.
type HandoverGiven struct {
	Common
	ID        ID // printed on the slip; the check letter catches typing errors
	Household ID
	Persons   []ID
	ToUnit    uint32 // unit code as a number, 0 unknown
	Digest    []byte // SHA-256 of the slip as it was signed
	Date      Date
}

func (e *HandoverGiven) visit(v visitor) {
	e.ID = v.id("id", TypeHandover, e.ID)
	e.Household = v.id("household", TypeHousehold, e.Household)
	e.Persons = visitIDs(v, "persons", TypePerson, e.Persons, e.Household, MaxEntities)
	e.Date = v.date("date", e.Date)
	e.ToUnit = visitUint32(v, "to_unit", e.ToUnit)
	e.Digest = v.hash("digest", e.Digest)
	e.Common.visit(v)
}

func (HandoverGiven) Kind() Kind      { return KindHandoverGiven }
func (e HandoverGiven) When() Date    { return e.Date }
func (HandoverGiven) Counted() Period { return 0 }
func (e HandoverGiven) Refs() []Ref   { return refs(nil).add(TypeHandover, e.ID) }

// HandoverTaken records that persons were registered from another commune's handover slip. Each
// of them also has an Arrival. The province pairs it with the HandoverGiven by the handover id.
type HandoverTaken struct {
	Common
	Handover  ID
	Household ID // the household in this register
	Persons   []ID
	FromUnit  uint32 // unit code as a number, 0 unknown
	Digest    []byte // SHA-256 of the signed slip; empty if the id was typed in
	Date      Date
}

func (e *HandoverTaken) visit(v visitor) {
	e.Handover = v.id("handover", TypeHandover, e.Handover)
	e.Household = v.id("household", TypeHousehold, e.Household)
	e.Persons = visitIDs(v, "persons", TypePerson, e.Persons, e.Household, MaxEntities)
	e.Date = v.date("date", e.Date)
	e.FromUnit = visitUint32(v, "from_unit", e.FromUnit)
	e.Digest = v.hash("digest", e.Digest)
	e.Common.visit(v)
}

func (HandoverTaken) Kind() Kind      { return KindHandoverTaken }
func (e HandoverTaken) When() Date    { return e.Date }
func (HandoverTaken) Counted() Period { return 0 }
func (e HandoverTaken) Refs() []Ref   { return refs(nil).add(TypeHandover, e.Handover) }
