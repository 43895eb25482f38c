// Package hubpages serves the web pages of a hub node: stations, monthly reports, statistics,
// movers, data sharing, releases, accounts and servers. [NewTier] serves the accounts, the audit log and
// the figures among them for a district or the nation.
//
// These pages require a login and a right of the operator's role; only the CA certificate page
// is public. Most show counts only. The movers lists, the persons behind a signed report and
// the export of a closed station's register show personal data such as names and birth dates.
// They require the right staff.SeePersons, and show nothing unless the access was first written
// to the audit log.
package hubpages
