package station

import (
	"net/http"
	"time"

	"tramxa/service/node/cliout"
)

func (n *Node) now() time.Time { return n.Clock().Status().Time }

func (n *Node) handleClock(w http.ResponseWriter, r *http.Request) error {
	if err := cliout.ConfirmClock(r, n.Clock().Status().Wall, n.ConfirmClock); err != nil {
		return err
	}
	return cliout.WriteJSON(w, cliout.NewClockStatus(n.Clock().Status()))
}
