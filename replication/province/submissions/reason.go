package submissions

import (
	"time"

	"tramxa/replication/hub"
	"tramxa/replication/link"
)

// Reason is why a month may not come. An open month without one waits for people alone.
type Reason string

// The reasons.
const (
	NoStation  Reason = "no_station"    // the commune has none
	NotStarted Reason = "not_started"   // its book has nobody in that month
	Stopped    Reason = "stopped"       // it may not send until somebody acts
	Other      Reason = "other_machine" // another PC wants to be this station, and is refused
	Disk       Reason = "disk"          // full or failing: nothing can be written
	DeadClock  Reason = "clock"         // a day or more wrong
	NoLine     Reason = "no_line"       // it sends by courier, or its records do not get through
	Silent     Reason = "silent"        // not heard of for silentDays whole working days
	Outside    Reason = "quarantined"   // the hub cannot count some of its records
)

const (
	silentDays = 2
	stuck      = time.Hour      // records that were announced so long ago do not get through
	otherFor   = 48 * time.Hour // another machine that is silent so long is forgotten
)

func (r reading) reasons(k keeper, w hub.Word) []Reason {
	list := []Reason{}
	add := func(why Reason, is bool) {
		if is {
			list = append(list, why)
		}
	}
	contact := time.Unix(k.Contact, 0)
	stopped := k.Fenced || w.Stopped != ""
	moved := contact // hellos may get through where batches do not
	if w.Mark == k.Lane[0].Seq {
		moved = w.Since
	}
	noLine := w.Carried || w.Head > k.Lane[0].Seq && r.now.Sub(moved) > stuck
	add(Stopped, stopped)
	add(Other, r.now.Sub(w.Other) < otherFor)
	add(Disk, w.Ails&(link.AilDiskFull|link.AilDiskFailed) != 0)
	add(DeadClock, w.Clock)
	add(NoLine, !stopped && noLine)
	add(Silent, !stopped && !noLine && k.Contact > 0 && r.Today.Days() > r.calendar.After(DayOf(contact), silentDays).Days())
	add(NotStarted, !k.begun(r.Month))
	add(Outside, k.Quarantined > 0)
	return list
}
