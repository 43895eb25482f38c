package staff

import "slices"

// Role determines a hub user's permissions.
type Role string

// The values of Role.
const (
	Operator Role = "operator" // runs the hub; the only role that sees persons or changes settings
	Analyst  Role = "analyst"  // works with figures
	Auditor  Role = "auditor"  // reads the audit log
	Agency   Role = "agency"   // of another office; reads figures
)

// Roles lists all roles.
var Roles = []Role{Operator, Analyst, Auditor, Agency}

// Permission is a capability that a page requires.
type Permission int

// The values of Permission.
const (
	SeeFigures    Permission = iota // counts of communes and of the province
	SeeOperations                   // stations, servers, boards
	SeePersons                      // personal data; every access is audited
	Manage                          // change anything
	Audit                           // read the audit log
	Analyze                         // ask free questions about sensitive data, and save questions
	EnterReports                    // enter, correct and withdraw the reports of communes on paper
	SignReports                     // sign the reports of the province or the nation
)

var rights = map[Role][]Permission{
	Operator: {SeeFigures, SeeOperations, SeePersons, Manage, Audit, Analyze, EnterReports, SignReports},
	Analyst:  {SeeFigures, SeeOperations, Analyze, EnterReports, SignReports},
	Auditor:  {SeeFigures, SeeOperations, Audit},
	Agency:   {SeeFigures},
}

// May reports whether the role has a permission. An unknown role has none.
func (r Role) May(right Permission) bool { return slices.Contains(rights[r], right) }
