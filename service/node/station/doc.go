// Package station is the station as a running process: its first start, pages, care of
// the machine, updates, the practice commune, and what it answers the verbs. It refuses to
// know flags.
package station
