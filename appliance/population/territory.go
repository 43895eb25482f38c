package population

// TerritoryRef is the entity that all entries about hamlets, collaborators and assignments refer to.
var TerritoryRef = Ref{TypeTerritory, 1}

// FirstCollaborator is the lowest number of a collaborator who was defined without a
// login. A collaborator who was first entered as a user has her user number.
const FirstCollaborator = 10001

// HamletDefined assigns areas to the hamlet called Name from Date on. Assigning all open areas
// of a hamlet to a new name renames the hamlet, and assigning some splits it. Using an existing
// name, or areas of several hamlets, merges them. See package territory.
type HamletDefined struct {
	Common
	Name  string
	Areas []ID
	Date  Date
}

func (e *HamletDefined) visit(v visitor) {
	e.Name = v.text("name", e.Name, maxHamlet)
	e.Areas = visitIDs(v, "areas", TypeArea, e.Areas, 0, maxAreas)
	e.Date = v.date("date", e.Date)
	e.Common.visit(v)
}

func (HamletDefined) Kind() Kind      { return KindHamletDefined }
func (e HamletDefined) When() Date    { return e.Date }
func (HamletDefined) Counted() Period { return 0 }
func (HamletDefined) Refs() []Ref     { return []Ref{TerritoryRef} }

// CollaboratorDefined adds a collaborator or replaces all her details.
type CollaboratorDefined struct {
	Common
	Number       uint32 // a user number, or FirstCollaborator and above
	Name         string
	User         uint32   // her login; 0 if she works on paper only
	Joined       Date     // when she became a collaborator; zero if unknown
	HealthWorker TriState // she is also the hamlet's health worker (nhân viên y tế thôn, bản)
	FamilyWorker TriState // she is a collaborator for population, family and children
	Date         Date     // the date from which HealthWorker and FamilyWorker apply
}

func (e *CollaboratorDefined) visit(v visitor) {
	e.Number = visitUint32(v, "number", e.Number)
	e.Name = v.name("name", e.Name)
	e.Date = v.date("date", e.Date)
	e.User = visitUint32(v, "user", e.User)
	e.Joined = v.date("joined", e.Joined)
	e.HealthWorker = visitTri(v, "health_worker", e.HealthWorker)
	e.FamilyWorker = visitTri(v, "family_worker", e.FamilyWorker)
	e.Common.visit(v)
}

var triWords = []string{"", "yes", "no"}

func visitTri(v visitor, name string, t TriState) TriState {
	n := uint8(t)
	if t == No {
		n = 2
	}
	if n = v.word(name, n, triWords); n == 2 {
		return No
	}
	return TriState(n)
}

func (CollaboratorDefined) Kind() Kind      { return KindCollaboratorDefined }
func (e CollaboratorDefined) When() Date    { return e.Date }
func (CollaboratorDefined) Counted() Period { return 0 }
func (CollaboratorDefined) Refs() []Ref     { return []Ref{TerritoryRef} }

// AreasAssigned gives areas to a collaborator from Date on.
type AreasAssigned struct {
	Common
	Collaborator uint32 // 0 leaves the areas without one
	Areas        []ID
	Date         Date
}

func (e *AreasAssigned) visit(v visitor) {
	e.Collaborator = visitUint32(v, "collaborator", e.Collaborator)
	e.Areas = visitIDs(v, "areas", TypeArea, e.Areas, 0, maxAreas)
	e.Date = v.date("date", e.Date)
	e.Common.visit(v)
}

func (AreasAssigned) Kind() Kind      { return KindAreasAssigned }
func (e AreasAssigned) When() Date    { return e.Date }
func (AreasAssigned) Counted() Period { return 0 }
func (AreasAssigned) Refs() []Ref     { return []Ref{TerritoryRef} }

// OriginsRef is the entity that all AreaOriginSet entries refer to.
var OriginsRef = Ref{TypeTerritory, 2}

// MaxFormer is the maximum length of AreaOriginSet.Former in bytes.
const MaxFormer = 120

// AreaOriginSet names the former commune that an area belonged to before the mergers of 2025. The
// area's latest live entry applies, on all dates.
type AreaOriginSet struct {
	Common
	Area        ID
	Former      string // the former commune's name; "" if there is none
	PaperNumber uint32 // the area's number in that commune's paper books; 0 if it is the area's number
}

func (e *AreaOriginSet) visit(v visitor) {
	e.Area = v.id("area", TypeArea, e.Area)
	e.Former = v.text("former", e.Former, MaxFormer)
	e.PaperNumber = visitUint32(v, "paper_number", e.PaperNumber)
	e.Common.visit(v)
}

func (AreaOriginSet) Kind() Kind      { return KindAreaOriginSet }
func (AreaOriginSet) When() Date      { return Date{} }
func (AreaOriginSet) Counted() Period { return 0 }
func (AreaOriginSet) Refs() []Ref     { return []Ref{OriginsRef} }
