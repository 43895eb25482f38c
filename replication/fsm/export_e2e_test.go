//go:build e2e

package fsm

// VerifyTables verifies the tables of the closed database in dir.
func VerifyTables(dir string) error { return verifyTables(dir, Options{}.withDefaults()) }
