// Package setuppages serves the setup wizard that runs before a station exists. Its nine steps
// can be resumed after a restart. The caller stores the state, which never contains a password
// or the recovery code. The package never opens a register.
package setuppages
