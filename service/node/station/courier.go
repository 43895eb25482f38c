package station

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"path/filepath"
	"strconv"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/store"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/replication/courier"
	"tramxa/replication/identity"
	"tramxa/replication/spoke"
	"tramxa/service/node/cliout"
)

type carrier struct{ n *Node }

func (c carrier) open(withFiles bool) (*spoke.Courier, error) {
	o, err := c.n.spokeOptions()
	if err != nil {
		return nil, err
	}
	if !withFiles {
		o.Files = nil
	}
	return c.n.newCourier(o)
}

func (n *Node) newCourier(o spoke.Options) (*spoke.Courier, error) {
	s, err := spoke.NewCourier(o)
	s.SetAcked, s.AckedAt = n.Outbox().SetAckedByCourier, n.Store().Acked().At
	if pin, err := identity.ParsePin(n.Config.HubPin); err == nil {
		s.Pin = &pin
	}
	return s, err
}

// Export writes a courier file with the records that the hub has not acknowledged, and returns
// their number.
func (c carrier) Export(ctx context.Context, to io.Writer) (uint64, error) {
	s, err := c.open(!c.n.hubLacksFiles())
	if err != nil {
		return 0, err
	}
	return s.Write(ctx, to)
}

// Import imports the hub's response file, or a file that a replaced PC wrote for the hub.
func (c carrier) Import(ctx context.Context, file []byte) (*adminpages.LateFile, error) {
	s, err := c.open(true)
	if err != nil {
		return nil, err
	}
	before := c.n.Outbox().Acked()
	_, err = s.Read(ctx, file)
	if errors.Is(err, spoke.ErrNotResponse) {
		return c.importLate(ctx, s, file)
	}
	if c.n.Outbox().Acked() != before { // otherwise the connection keeps its old cursor
		c.n.conn.reconnect()
	}
	return nil, err
}

// importLate reads a replaced PC's courier file and replays the records that the register lacks.
// Entries that the rules reject are listed for the user, as after a rejoin. Importing a file again
// replays it again, so the result describes the current register.
func (c carrier) importLate(ctx context.Context, s *spoke.Courier, file []byte) (*adminpages.LateFile, error) {
	n := c.n
	n.conn.late.Lock()
	defer n.conn.late.Unlock()
	records, err := s.MissingRecords(file)
	if err != nil || len(records) == 0 {
		return &adminpages.LateFile{}, err
	}
	if err := PrepareRejoin(store.Options{Dir: n.Dir, KeyFile: n.Config.Key}); err != nil {
		return nil, err
	}
	if err := n.Store().AddBranch(ctx, records); err != nil {
		return nil, err
	}
	left := cmp.Or(n.left, &branchReplayer{n: n})
	folder, err := c.branchFolder(records)
	if err != nil {
		return nil, err
	}
	if err := left.reopen(folder); err != nil {
		return nil, err
	}
	results, err := left.replayAll(ctx)
	if err != nil {
		return nil, err
	}
	res, ok := results[folder]
	if !ok {
		return nil, hint.New("the courier file's records were not replayed", "import it again")
	}
	return &adminpages.LateFile{Records: len(records), Left: len(left.List()), Recorded: res.recorded, Present: res.present, NotRecorded: len(res.left)}, nil
}

// branchFolder returns the name of the folder in which Store.AddBranch has stored records.
func (c carrier) branchFolder(records []journal.Record) (string, error) {
	last, err := records[len(records)-1].Envelope()
	if err != nil {
		return "", err
	}
	branches, err := store.Branches(store.Options{Dir: c.n.Dir, KeyFile: c.n.Config.Key})
	if err != nil {
		return "", err
	}
	made := time.Unix(last.At, 0).UTC().Format("20060102T150405") + "-" + strconv.Itoa(len(records))
	for _, b := range branches {
		if b.Lane == journal.LaneRegister && b.From == records[0].Seq && b.Made == made {
			return filepath.Base(b.Folder), nil
		}
	}
	return "", hint.New("the courier file's records were not stored", "import it again")
}

// CourierImportResponse is the output of 'courier import' at a station.
type CourierImportResponse struct {
	Acked   uint64               `json:"acked"`
	Waiting uint64               `json:"waiting"`
	Late    *adminpages.LateFile `json:"late,omitempty"`
}

// RecordsHeader is the HTTP response header with the number of records in a courier file.
const RecordsHeader = "Tramxa-Records"

func (n *Node) handleCourierExport(w http.ResponseWriter, r *http.Request) error {
	var b bytes.Buffer
	records, err := carrier{n}.Export(r.Context(), &b)
	if err != nil {
		return err
	}
	w.Header().Set(RecordsHeader, strconv.FormatUint(records, 10))
	w.Header().Set("Content-Length", strconv.Itoa(b.Len()))
	_, _ = io.Copy(w, &b)
	return nil
}

func (n *Node) handleCourierImport(w http.ResponseWriter, r *http.Request) error {
	file, err := io.ReadAll(io.LimitReader(r.Body, courier.MaxFile+1))
	if err != nil {
		return err
	}
	late, err := carrier{n}.Import(r.Context(), file)
	switch {
	case errors.Is(err, spoke.ErrUnregistered) && n.delivery().ForgottenByHub():
		return &cliout.ExitError{Code: cliout.ExitRefused, Err: hint.Wrap(errForgotten, n.rejoinHint())}
	case err != nil:
		return &cliout.ExitError{Err: err, Code: cliout.ExitRefused}
	}
	s := n.Summary()
	return cliout.WriteJSON(w, CourierImportResponse{Acked: s.Acked, Waiting: s.Waiting, Late: late})
}
