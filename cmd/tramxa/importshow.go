package main

import (
	"fmt"

	"tramxa/service/node/cliout"
	"tramxa/service/node/station"
)

func (s *importShow) undone(u *station.UndoOutcome) error {
	if len(u.Findings) > 0 {
		return cliout.Refusedf("the operation cannot be undone: %s", u.Findings[0].Text)
	}
	if !s.asJSON {
		fmt.Fprintf(s.out, "taken back: %d entries, %.1f s\nhint: 'tramxa station import undo %d' does it again\n", u.Entries, u.Seconds, u.Operation)
	}
	return nil
}
