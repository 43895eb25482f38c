package station

import (
	"net/http"
	"time"

	"tramxa/appliance/access"
	"tramxa/service/node/cliout"
)

func (n *Node) now() time.Time { return n.Clock().Status().Time }

func (n *Node) handleClock(w http.ResponseWriter, r *http.Request) error {
	confirm := func(t time.Time) error { return n.ConfirmClock(access.Console, t) }
	if err := cliout.ConfirmClock(r, n.Clock().Status().Wall, confirm); err != nil {
		return err
	}
	return cliout.WriteJSON(w, cliout.NewClockStatus(n.Clock().Status()))
}
