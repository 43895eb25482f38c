//go:build e2e

package update

// LateAfter exports lateAfter for the launcher tests.
const LateAfter = lateAfter
