package station

import (
	"context"
	"net/http"
	"time"

	"tramxa/service/node/cliout"
)

// welcomeTimeout is how long 'station sync' waits for the hub's time.
const welcomeTimeout = 5 * time.Second

func (n *Node) now() time.Time { return n.Clock().Status().Time }

func (n *Node) handleClock(w http.ResponseWriter, r *http.Request) error {
	if err := cliout.ConfirmClock(r, n.Clock().Status().Wall, n.ConfirmClock); err != nil {
		return err
	}
	return cliout.WriteJSON(w, cliout.NewClockStatus(n.Clock().Status()))
}

// refreshTime reconnects to the hub if the station's clock is untrusted or differs from the hub's. It
// waits for the welcome, the only message that carries the hub's time.
func (n *Node) refreshTime(ctx context.Context) {
	old := n.Spoke.Load()
	if c := n.Clock().Status(); old == nil || !old.Status().Connected || c.Doubt == "" && c.Hub.IsZero() {
		return
	}
	n.conn.reconnect()
	ctx, cancel := context.WithTimeout(ctx, welcomeTimeout)
	defer cancel()
	for ctx.Err() == nil {
		if sp := n.Spoke.Load(); sp != old && (!sp.Status().LastAck.IsZero() || sp.Status().LastError != nil) {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
}
