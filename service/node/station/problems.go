package station

import (
	"tramxa/replication/link"
)

// problems returns the conditions that keep the station from writing, for display at the hub.
func (n *Node) problems() (a link.Problems) {
	st := n.Store().Status()
	if st.Full {
		a |= link.ProblemDiskFull
	}
	if st.Failed != nil {
		a |= link.ProblemDiskFailed
	}
	// The change reopens the link, which brings the hub's time. A metered link is never open.
	if _, trusted := n.Clock().Now(); !trusted && !n.Metered() {
		a |= link.ProblemClock
	}
	return a
}
