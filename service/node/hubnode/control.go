package hubnode

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"

	"tramxa/appliance/exchange/communes"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/reporting/circular"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/identity"
	"tramxa/replication/province/districts"
	"tramxa/replication/province/movers"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

// Handler returns the node's control port handler, which serves the 'tramxa hub' commands.
func Handler(n *Node) http.Handler {
	h := n.Hub
	mux := http.NewServeMux()
	handle := limitedRoutes(mux, control.MaxUpload, func(err error) error { return hubError(h, err) })
	handle("GET /v1/status", func(w http.ResponseWriter, _ *http.Request) error { return cliout.WriteJSON(w, n.Summary()) })
	handle("POST /v1/backup", n.Backups.handle)
	sites := siteControl{n.Backups.dir, n.pages.Load, n.Backups.log}
	handle("GET /v1/pages", sites.list)
	handle("POST /v1/pages", sites.set)
	handle("GET /v1/stations", control.JSONHandler(func(*http.Request) (any, error) { return h.Stations() }))
	handle("POST /v1/numbers", control.JSONHandler(func(r *http.Request) (any, error) { return h.GrantStation(r.Context()) }))
	handle("GET /v1/moves", control.JSONHandler(func(*http.Request) (any, error) { return movers.Handovers(h) }))
	handle("POST /v1/stations", func(w http.ResponseWriter, r *http.Request) error { return addStation(h, w, r) })
	handle("POST /v1/courier", func(w http.ResponseWriter, r *http.Request) error { return importCourier(h, w, r) })
	handle("POST /v1/fence", func(w http.ResponseWriter, r *http.Request) error {
		return serveEpochAction(w, r, "fenced", n.withAudit("close", h.Fence))
	})
	handle("POST /v1/replace", func(w http.ResponseWriter, r *http.Request) error {
		return serveEpochAction(w, r, "replaced", n.withAudit("replace", func(ctx context.Context, s journal.Station, e journal.Epoch) error {
			gaveUp, err := districts.ReplacePC(ctx, h, s, e, r.URL.Query().Get("give_up") == "true")
			return n.auditGiveUp(ctx, s, gaveUp, err)
		}))
	})
	handle("GET /v1/members", func(w http.ResponseWriter, r *http.Request) error { return cliout.WriteJSON(w, h.Members(r.Context())) })
	handle("POST /v1/members", func(w http.ResponseWriter, r *http.Request) error { return changeMembers(h, w, r) })
	handle("GET /v1/units", control.JSONHandler(func(*http.Request) (any, error) { return listUnits(h) }))
	handle("POST /v1/units", func(w http.ResponseWriter, r *http.Request) error { return importUnits(h, w, r) })
	handle("POST /v1/units/former", control.JSONHandler(func(r *http.Request) (any, error) {
		var conversion communes.List
		if err := json.NewDecoder(r.Body).Decode(&conversion); err != nil {
			return nil, err
		}
		national, err := h.PublishCommunes(r.Context(), &conversion)
		return map[string]any{"national": national}, err
	}))
	handle("POST /v1/circulars", func(w http.ResponseWriter, r *http.Request) error { return publishCircular(h, w, r) })
	handle("POST /v1/notices", func(w http.ResponseWriter, r *http.Request) error { return notify(h, w, r) })
	for pattern, fn := range n.components.requests {
		handle(pattern, fn)
	}
	releaseRoutes(mux, h)
	return mux
}

// limitedRoutes returns a function that adds handlers to mux. Their request bodies are limited to
// maxBody bytes, and their errors pass through explain.
func limitedRoutes(mux *http.ServeMux, maxBody int64, explain func(error) error) func(string, control.HandlerFunc) {
	return func(pattern string, fn control.HandlerFunc) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			r.Body = http.MaxBytesReader(w, r.Body, maxBody)
			if err := fn(w, r); err != nil {
				control.WriteProblem(w, explain(err))
			}
		})
	}
}

// hubError adds a hint or exit code to errors that the operator can act on.
func hubError(h *hub.Hub, err error) error {
	switch {
	case errors.Is(err, hub.ErrNotLeader):
		if p, ok := h.Leader(); ok {
			return hint.Wrap(err, "run it on node "+p.ID)
		}
		return hint.Wrap(err, "there is no leader: are two of the three nodes running and able to reach each other?")
	case errors.Is(err, hub.ErrUnknownOutcome), errors.Is(err, hub.ErrBusy):
		return hint.Wrap(err, "run the command again; repeating it is safe")
	case errors.Is(err, hub.ErrRefused):
		return &cliout.ExitError{Err: err, Code: cliout.ExitRefused}
	}
	return err
}

func addStation(h *hub.Hub, w http.ResponseWriter, r *http.Request) error {
	b, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	reg, err := identity.ParseRegistration(b)
	if err != nil {
		return hint.Wrap(err, "give the registration file that 'tramxa station init' wrote")
	}
	if err := h.RegisterStation(r.Context(), reg, r.URL.Query().Get("name")); err != nil {
		return err
	}
	return cliout.WriteJSON(w, map[string]any{"station": reg.Station, "epoch": reg.Epoch, "unit": reg.Unit})
}

func publishCircular(h *hub.Hub, w http.ResponseWriter, r *http.Request) error {
	file, err := io.ReadAll(io.LimitReader(r.Body, circular.MaxFile+1))
	if err != nil {
		return err
	}
	c, err := h.PublishCircular(r.Context(), file, r.URL.Query().Get("by"))
	if err != nil {
		return err
	}
	return cliout.WriteJSON(w, map[string]any{"published": c.Name})
}

type epochAction = func(context.Context, journal.Station, journal.Epoch) error

func (n *Node) withAudit(what string, do epochAction) epochAction {
	return func(ctx context.Context, s journal.Station, e journal.Epoch) error {
		if err := do(ctx, s, e); err != nil {
			return err
		}
		return n.auditStation(ctx, what, s)
	}
}

func serveEpochAction(w http.ResponseWriter, r *http.Request, what string, do epochAction) error {
	station, err1 := strconv.ParseUint(r.URL.Query().Get("station"), 10, 32)
	epoch, err2 := strconv.ParseUint(r.URL.Query().Get("epoch"), 10, 32)
	if err := errors.Join(err1, err2); err != nil {
		return cliout.Usagef("the station and the epoch must be numbers")
	}
	if err := do(r.Context(), journal.Station(station), journal.Epoch(epoch)); err != nil {
		return err
	}
	return cliout.WriteJSON(w, map[string]any{"station": station, "epoch": epoch, what: true})
}

func listUnits(h *hub.Hub) ([]fsm.UnitRow, error) {
	units := []fsm.UnitRow{}
	err := h.View(func(v *fsm.View) error {
		return v.Units(func(u fsm.UnitRow) error {
			units = append(units, u)
			return nil
		})
	})
	return units, err
}

func importUnits(h *hub.Hub, w http.ResponseWriter, r *http.Request) error {
	taken, bad, err := h.ImportUnits(r.Context(), r.Body)
	if err != nil {
		return err
	}
	if len(bad) > 0 {
		return hint.Wrap(fmt.Errorf("%d lines are invalid, the first: %w", len(bad), bad[0]), "nothing was imported; correct the file and import it again")
	}
	national, err := h.PublishCommunes(r.Context(), nil)
	if errors.Is(err, hub.ErrOldNodes) { // the table does not need the document store
		national, err = communes.Size{}, nil
	}
	if err != nil {
		return hint.Wrap(err, "the hub has the units, but its stations do not; import the file again")
	}
	return cliout.WriteJSON(w, map[string]any{"taken": taken, "national": national})
}
