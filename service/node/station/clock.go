package station

import (
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/clock"
)

func (n *Node) now() time.Time { return n.Clock().Status().Time }

// ClockStatus implements clockctl.Node.
func (n *Node) ClockStatus() (clock.Status, string) { return n.Clock().Status(), "" }

// ConfirmClockAtConsole implements clockctl.Node.
func (n *Node) ConfirmClockAtConsole(t time.Time) error { return n.ConfirmClock(access.Console, t) }
