package pgfeed

import "fmt"

// SharedSchema returns the part of Schema that is the same for all provinces.
func SharedSchema() string { return commonSchema }

// LockSchema returns a statement that waits for the running transactions of all feeds, and blocks new
// ones until its own transaction ends. The owner of a database runs it before changing tables.
func LockSchema() string { return fmt.Sprintf("SELECT pg_advisory_xact_lock(%d, 0);\n", locks) }
