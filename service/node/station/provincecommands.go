package station

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strconv"

	"tramxa/appliance"
	"tramxa/appliance/access"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/bounded"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/recovery/replay"
	"tramxa/replication/courier"
	"tramxa/replication/netcheck"
	"tramxa/service/node/cliout"
)

func (n *Node) handleSync(w http.ResponseWriter, r *http.Request) error {
	result, err := n.Sync(r.Context())
	if err != nil {
		return err
	}
	return cliout.WriteJSON(w, result)
}

func (n *Node) handleDistrict(w http.ResponseWriter, r *http.Request) error {
	if r.Method == http.MethodPost {
		setting, err := bounded.Read(r.Body, 1<<10)
		if err == nil {
			err = n.SetDistrict(access.Console, string(setting))
		}
		if _, invalid := errors.AsType[*i18n.Error](err); invalid {
			return &cliout.ExitError{Err: err, Code: cliout.ExitUsage}
		}
		if err != nil {
			return err
		}
		return cliout.WriteJSON(w, n.StoredDistrict())
	}
	return cliout.WriteJSON(w, n.District())
}

// SetProxyAtConsole implements netctl.Node.
func (n *Node) SetProxyAtConsole(ctx context.Context, s netcheck.ProxySetting) error {
	return n.SetProxy(ctx, access.Console, s)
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
	if err := json.NewDecoder(http.MaxBytesReader(nil, r.Body, maxLine)).Decode(&typed); err != nil {
		return err
	}
	restart, err := n.Join(r.Context(), access.Console, typed.Text, typed.Addresses)
	if err != nil {
		return err
	}
	g := n.Store().Genesis()
	return cliout.WriteJSON(w, JoinResponse{Station: g.Origin.Station, Unit: g.Unit, Dir: n.Dir, Registered: true, Restart: restart})
}

// RedeemInvitation opens the new station in dir, registers it with the hub and learns the hub's data level.
// It reports whether the station was registered. tune is as for Open.
func RedeemInvitation(ctx context.Context, dir string, log cliout.Logger, tune func(*appliance.Options)) (bool, error) {
	n, err := Open(ctx, dir, log, tune)
	if err != nil {
		return false, err
	}
	done, err := n.Redeem(ctx)
	return done, errors.Join(err, n.Close())
}

// CourierImportResponse is the output of 'courier import' at a station.
type CourierImportResponse struct {
	Acked   uint64           `json:"acked"`
	Waiting uint64           `json:"waiting"`
	Late    *replay.LateFile `json:"late,omitempty"`
}

// RecordsHeader is the HTTP response header with the number of records in a courier file.
const RecordsHeader = "Tramxa-Records"

func (n *Node) handleCourierExport(w http.ResponseWriter, r *http.Request) error {
	var b bytes.Buffer
	records, err := n.Courier().Export(r.Context(), access.Console, &b)
	if err != nil {
		return err
	}
	w.Header().Set(RecordsHeader, strconv.FormatUint(records, 10))
	w.Header().Set("Content-Length", strconv.Itoa(b.Len()))
	_, _ = io.Copy(w, &b)
	return nil
}

func (n *Node) handleCourierImport(w http.ResponseWriter, r *http.Request) error {
	file, err := bounded.Read(r.Body, courier.MaxFile)
	if err != nil {
		return err
	}
	late, err := n.Courier().Import(r.Context(), access.Console, file)
	if err != nil {
		return &cliout.ExitError{Err: n.ExplainRefusal(err), Code: cliout.ExitRefused}
	}
	s := n.Summary()
	return cliout.WriteJSON(w, CourierImportResponse{Acked: s.Acked, Waiting: s.Waiting, Late: late})
}
