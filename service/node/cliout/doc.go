// Package cliout is how every verb answers: exit codes, hints, JSON lines, progress,
// the log, and which program this is. It refuses to know a station or a hub.
package cliout
