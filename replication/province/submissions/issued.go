package submissions

import (
	"fmt"

	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/docstore"
)

// IssuedReports holds the editions of the server's own reports under their [IssuedKey]. Package editions
// writes them, and never changes one.
const IssuedReports docstore.Collection[summary.Issued] = "report-edition"

// IssuedPrefix returns the prefix of the keys of all editions of m. Keys sort by the period's last month.
func IssuedPrefix(m report.Months) string { return m.To.String() + "/" + m.From.String() + "/" }

// IssuedKey returns the key of an edition in [IssuedReports].
func IssuedKey(m report.Months, number int) string {
	return fmt.Sprintf("%s%04d", IssuedPrefix(m), number)
}
