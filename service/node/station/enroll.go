package station

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/replication/enrolment"
	"tramxa/replication/fsm"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/node/enrol"
)

// A station uses the hub's enrollment endpoint to redeem a pending invitation and to upload its
// encrypted keys. It uploads them once per recovery code and hub incarnation (an ID that changes when
// the hub is restored), so an ordinary sync has no extra traffic.

const (
	// depositFile holds the SHA-256 of the encrypted keys that the hub accepted, followed by
	// the hub's incarnation. If it is lost or damaged, the keys are uploaded again.
	depositFile    = "keys.deposited"
	enrollInterval = time.Minute
)

// enrollState tracks the invitation and the key upload. The zero value is ready to use.
type enrollState struct {
	hub     atomic.Pointer[[8]byte] // incarnation at the last welcome; nil until a hub that stores keys responds
	refused atomic.Pointer[error]   // why the pending invitation was rejected

	mu     sync.Mutex // serializes uploads
	failed *[8]byte   // the value of hub when the last upload failed
}

// welcomed stores the hub's incarnation, an ID that changes when the hub is restored, from a welcome.
func (e *enrollState) welcomed(w link.Welcome) {
	if w.Level() >= fsm.DocumentsFold {
		e.hub.Store(&w.Incarnation)
	}
}

// runEnrollment redeems the invitation and uploads the keys after each welcome, and checks
// every minute for a new recovery code.
func (n *Node) runEnrollment(ctx context.Context) error {
	for ctx.Err() == nil && len(n.Config.Hub) > 0 {
		heard := n.enrollment.hub.Load()
		if !n.hubRefuses() {
			n.redeem(ctx)
			n.deposit(ctx)
		}
		wait, cancel := context.WithTimeout(ctx, enrollInterval)
		for changed := n.Changed(); wait.Err() == nil && n.enrollment.hub.Load() == heard; changed = n.Changed() {
			select {
			case <-wait.Done():
			case <-changed:
			}
		}
		cancel()
	}
	return nil
}

// redeem tries the pending invitation, unless the hub has already rejected it.
func (n *Node) redeem(ctx context.Context) {
	if n.enrollment.refused.Load() != nil {
		return
	}
	switch done, err := enrol.RedeemInvitation(ctx, n.Dir); {
	case done:
		n.SyncNow()
	case err != nil && !enrol.IsTemporary(err):
		n.log.Error("the hub rejected the invitation", "error", err)
		n.enrollment.refused.Store(&err)
	}
}

// sealedKeys reads the station's encrypted keys. at is the incarnation (restore ID) of the hub to which
// they were uploaded, or nil.
func (n *Node) sealedKeys() (sealed, at []byte) {
	sealed, _ = config.ReadIfExists(filepath.Join(n.Dir, backups.KeysFileName), backups.KeysFileSize)
	if _, err := backups.ParseKeysInfo(sealed); err != nil { // treat as missing: the pages ask for a new code
		return nil, nil
	}
	note, _ := config.ReadIfExists(filepath.Join(n.Dir, depositFile), 64)
	sum := sha256.Sum256(sealed)
	if at, same := bytes.CutPrefix(note, sum[:]); same {
		return sealed, at
	}
	return sealed, nil
}

// deposit uploads the encrypted keys unless the hub has them. On a metered connection it tries
// once per welcome.
func (n *Node) deposit(ctx context.Context) {
	e := &n.enrollment
	e.mu.Lock()
	defer e.mu.Unlock()
	hub := e.hub.Load()
	sealed, at := n.sealedKeys()
	if hub == nil || sealed == nil || bytes.Equal(at, hub[:]) || n.Metered() && e.failed == hub {
		return
	}
	keys := n.Store().Keys()
	install, err := os.ReadFile(filepath.Join(n.Dir, config.InstallFile))
	if err == nil {
		pc := enrolment.Client{Hub: n.Config.Hub, Pin: n.Config.HubPin, Station: keys.Station, Install: install, NetDial: n.Wire.Dial(nil)}
		err = pc.StoreKeys(ctx, keys.Secret, sealed)
	}
	if sum := sha256.Sum256(sealed); err == nil {
		err = vfs.WriteFileAtomic(vfs.OS, filepath.Join(n.Dir, depositFile), append(sum[:], hub[:]...), 0o600)
	}
	if err != nil {
		e.failed = hub
		n.log.Info("cannot upload the encrypted keys to the hub yet", "error", err)
	}
}

// depositNow uploads the encrypted keys for a command, even if the hub has sent no welcome yet.
func (n *Node) depositNow(ctx context.Context) {
	if sealed, at := n.sealedKeys(); sealed != nil && at == nil && n.enrollment.hub.Load() == nil && n.Store().Level() >= fsm.DocumentsFold {
		n.enrollment.hub.CompareAndSwap(nil, new([8]byte)) // the next welcome names the incarnation
	}
	ctx, cancel := context.WithTimeout(ctx, syncExtrasTimeout)
	defer cancel()
	n.deposit(ctx)
}

// province lets the admin pages enroll the station with a hub. It implements adminpages.Enrollment.
type province struct{ *Node }

func (n province) Keys() string {
	switch sealed, at := n.sealedKeys(); {
	case sealed == nil:
		return adminpages.KeysNoCode
	case at == nil:
		return adminpages.KeysHere
	}
	return adminpages.KeysAtHub
}

func (n province) Refused() error {
	if err := n.enrollment.refused.Load(); err != nil {
		return enrol.ExplainError(*err)
	}
	return nil
}

func (n province) Join(ctx context.Context, text, addresses string) (restart bool, err error) {
	i, err1 := enrol.ParseInvitation(text, addresses)
	r, err2 := identity.NewRegistration(n.Store().Genesis(), n.Store().Keys().Secret)
	if err := cmp.Or(err1, err2); err != nil {
		return false, enrol.ExplainError(err)
	}
	if restart = len(n.Config.Hub) == 0; !restart { // an invitation cannot move a station to another hub
		i.Hub, i.Pin = n.Config.Hub, n.Config.HubPin
	}
	p, err := i.Join(ctx, r)
	if err != nil {
		return false, enrol.ExplainError(err)
	}
	if restart {
		return true, config.SetHub(n.Dir, p.Hub, p.Pin)
	}
	err = enrol.RemoveInvitation(n.Dir)
	n.enrollment.refused.Store(nil)
	n.SyncNow()
	return false, err
}

// JoinRequest holds an invitation and hub addresses as the user entered them.
type JoinRequest struct{ Text, Addresses string }

// JoinResponse is the output of 'station join'.
type JoinResponse struct {
	Station      journal.Station `json:"station"`
	Unit         string          `json:"unit"`
	Dir          string          `json:"dir"`
	Registered   bool            `json:"registered"`              // if false, the connection failed and the station retries by itself
	RecoveryCode string          `json:"recovery_code,omitempty"` // of a new station
	Restart      bool            `json:"restart,omitempty"`       // syncing begins after the next start
}

func (n *Node) handleJoin(w http.ResponseWriter, r *http.Request) error {
	var typed JoinRequest
	if err := json.NewDecoder(io.LimitReader(r.Body, maxLine)).Decode(&typed); err != nil {
		return err
	}
	restart, err := province{n}.Join(r.Context(), typed.Text, typed.Addresses)
	if err != nil {
		return err
	}
	g := n.Store().Genesis()
	return cliout.WriteJSON(w, JoinResponse{Station: g.Origin.Station, Unit: g.Unit, Dir: n.Dir, Registered: true, Restart: restart})
}
