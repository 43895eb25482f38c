package staff

import "slices"

// Role is what somebody is at the hub.
type Role string

// The roles.
const (
	Operator Role = "operator" // runs the hub; the only one who sees persons or changes anything
	Analyst  Role = "analyst"  // works with figures
	Auditor  Role = "auditor"  // reads the trail
	Agency   Role = "agency"   // of another office; reads figures
)

// Roles lists them all.
var Roles = []Role{Operator, Analyst, Auditor, Agency}

// Right is what a page asks of a role.
type Right int

// The rights.
const (
	SeeFigures Right = iota // counts of communes and of the province
	SeeWork                 // stations, servers, boards
	SeePersons              // names; every look is recorded
	Manage                  // change anything
	Audit                   // the trail
)

var rights = map[Role][]Right{
	Operator: {SeeFigures, SeeWork, SeePersons, Manage, Audit},
	Analyst:  {SeeFigures, SeeWork},
	Auditor:  {SeeFigures, SeeWork, Audit},
	Agency:   {SeeFigures},
}

// May reports whether the role has a right. A role of a later program has none.
func (r Role) May(right Right) bool { return slices.Contains(rights[r], right) }
