package station

import "tramxa/replication/link"

// ails says what keeps the station from writing, for the province's board.
func (n *Node) ails() (a link.Ails) {
	st := n.Store().Status()
	if st.Full {
		a |= link.AilDiskFull
	}
	if st.Failed != nil {
		a |= link.AilDiskFailed
	}
	return a
}
