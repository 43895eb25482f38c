// Package station runs a station as a process. It serves the pages and the control API, syncs
// with the hub, and manages backups, updates and the practice commune. It defines no flags.
package station
