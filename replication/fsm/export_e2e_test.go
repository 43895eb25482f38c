//go:build e2e

package fsm

// VerifyTables verifies the tables of the closed database in dir.
func TablesRead(dir string) error { return tablesRead(dir, Options{}.withDefaults()) }
