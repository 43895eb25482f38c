package districtnode

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/i18n"
	"tramxa/replication/district"
	"tramxa/replication/province/staff"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/staffctl"
	"tramxa/service/node/station"
)

// ImportResult is the output of 'district import'.
type ImportResult struct {
	Confirmed int `json:"confirmed"` // waiting files that the bundle confirmed
	Files     int `json:"files"`     // files that still wait
}

// RefusedFile is a courier file that the province has refused.
type RefusedFile struct {
	Name    string `json:"name"`
	Content []byte `json:"content"`
}

// handler returns the handler of the control port.
func (n *Node) handler() http.Handler {
	mux := http.NewServeMux()
	handle := func(pattern string, h control.HandlerFunc) { mux.Handle(pattern, h) }
	handle("GET /v1/district/status", func(w http.ResponseWriter, _ *http.Request) error { return cliout.WriteJSON(w, n.Status()) })
	handle("POST /v1/district/sync", n.handleSync)
	handle("POST /v1/district/export", n.handleExport)
	handle("POST /v1/district/import", n.handleImport)
	handle("GET /v1/district/refused", n.handleRefused)
	handle("POST /v1/district/discard", n.handleDiscard)
	handle("GET /v1/district/credentials", func(w http.ResponseWriter, _ *http.Request) error {
		b, err := n.Credentials()
		if err == nil {
			_, err = w.Write(b)
		}
		return err
	})
	handle("GET /v1/screen", func(w http.ResponseWriter, _ *http.Request) error { return cliout.WriteJSON(w, n.screen()) })
	handle("POST /v1/restart", n.handleRestart)
	handle("GET /v1/restart", func(w http.ResponseWriter, _ *http.Request) error {
		return cliout.WriteJSON(w, station.RestartWaiting{Waiting: n.restarting.Load()})
	})
	staffctl.Handlers{Accounts: func() (*staff.Service, error) { return n.staff, nil }, Store: n.documents, Node: "district",
		Flush: func(ctx context.Context) { _ = n.staff.Flush(ctx) }}.Register(handle)
	n.registerReports(handle)
	return mux
}

func (n *Node) handleSync(w http.ResponseWriter, r *http.Request) error {
	err := n.Sync(r.Context())
	switch {
	case errors.Is(err, district.ErrNoDistrict):
		return &cliout.ExitError{Code: cliout.ExitRefused, Err: err}
	case err != nil:
		return cliout.UnreachableError(err, "nothing is lost; the server retries by itself, and 'tramxa district export' takes the files by USB drive")
	}
	return cliout.WriteJSON(w, n.Status())
}

func (n *Node) handleExport(w http.ResponseWriter, _ *http.Request) error {
	_, err := n.ExportBundle(w)
	return err
}

func (n *Node) handleImport(w http.ResponseWriter, r *http.Request) error {
	confirmed, err := n.ImportBundle(r.Body)
	if errors.As(err, new(*i18n.Error)) {
		return &cliout.ExitError{Code: cliout.ExitRefused, Err: err}
	}
	if err != nil {
		return err
	}
	return cliout.WriteJSON(w, ImportResult{confirmed, n.Server.Status().Files})
}

func (n *Node) handleRefused(w http.ResponseWriter, _ *http.Request) error {
	list := []RefusedFile{}
	err := n.EachRefused(func(name string, content []byte) error {
		list = append(list, RefusedFile{name, bytes.Clone(content)})
		return nil
	})
	if err != nil {
		return err
	}
	return cliout.WriteJSON(w, list)
}

func (n *Node) handleDiscard(w http.ResponseWriter, r *http.Request) error {
	number, err := strconv.ParseUint(r.FormValue("station"), 10, 32)
	if err != nil {
		return cliout.Usagef("the station must be a number")
	}
	files := n.DiscardRefused(journal.Station(number))
	n.staff.Log(r.Context(), staff.Entry{Who: staff.Console, What: "district.discard", About: fmt.Sprintf("%d (%d)", number, files)})
	return cliout.WriteJSON(w, map[string]int{"discarded": files})
}

// screen returns the status for the machine's console.
func (n *Node) screen() station.ConsoleStatus {
	s := station.ConsoleStatus{Stage: "running", Place: n.place()}
	if n.pages != nil {
		s.Addresses, s.Mark = n.pages.Addresses(), n.pages.Fingerprint()
	}
	if n.staff.Empty() {
		s.Code = n.setupCode
	}
	return s
}

func (n *Node) handleRestart(w http.ResponseWriter, r *http.Request) error {
	if n.o.Launcher == nil {
		return hint.New("this district server was started by hand", "stop it and start it again yourself")
	}
	defer n.restart(r.URL.Query().Get("why"))
	return cliout.WriteJSON(w, station.RestartResponse{Restarting: true})
}
