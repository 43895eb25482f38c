package station

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"tramxa/appliance/lib/cryptfile"
	"tramxa/replication/spoke"
	"tramxa/service/node/config"
)

// deliveryFile is the name of the encrypted file that holds the spoke.State.
const deliveryFile = "delivery"

var errForgotten = errors.New("tỉnh không còn dữ liệu của trạm này / the hub no longer knows this station; it may have been restored from an older backup")

// rejoinHint returns instructions for registering a station again that the hub has lost.
func (n *Node) rejoinHint() string {
	g := n.Store().Genesis()
	return fmt.Sprintf("the book here is complete; at the hub run 'tramxa hub invite --station %d --unit %s' and here 'tramxa station join CODE', "+
		"or 'tramxa hub stations add' with this station's %s; then send again", g.Origin.Station, g.Unit, config.RegistrationFile)
}

// delivery returns the spoke's persistent state, which network sync and courier files share.
func (n *Node) delivery() *spoke.State {
	s := &n.conn.state
	n.conn.loadState.Do(func() {
		s.Save = func(data []byte) error { return n.writeConnectionFile(deliveryFile, data) }
		if err := n.loadConnectionFile(deliveryFile, s.Load); err != nil {
			n.log.Info("the delivery state starts empty", "error", err)
		}
	})
	return s
}

// loadConnectionFile passes the content of a file of connection state to load, if the file exists.
func (n *Node) loadConnectionFile(name string, load func([]byte) error) error {
	if _, err := os.Stat(filepath.Join(n.Dir, lineDir)); errors.Is(err, fs.ErrNotExist) {
		return nil // reading the status must not create the folder
	}
	data, err := n.readConnectionFile(name)
	if errors.Is(err, cryptfile.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	return load(data)
}

// directStatus returns the status of the connection to the hub. It is zero if there is none.
func (n *Node) directStatus() spoke.Status {
	if sp := n.Spoke.Load(); sp != nil {
		return sp.Status()
	}
	return spoke.Status{}
}

// hubRefuses reports whether the hub rejects the station, so that background requests would
// waste metered traffic.
func (n *Node) hubRefuses() bool {
	return n.directStatus().AllNodesRefused()
}

// hubLost makes the station upload its encrypted keys again after the hub has lost data. The hub's
// incarnation (restore ID) does not always reveal the loss, because two restores of one backup share
// it.
func (n *Node) hubLost() {
	if err := os.Remove(filepath.Join(n.Dir, depositFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		n.log.Warn("the encrypted keys may be missing at the hub", "error", err)
	}
}
