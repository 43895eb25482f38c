package hub

import (
	"context"
	"errors"
	"fmt"
	"io"

	"tramxa/appliance/codelist"
	"tramxa/appliance/journal"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/fsm"
)

// ErrUnknownStation means that no such station was registered.
var ErrUnknownStation = fmt.Errorf("no such station: %w", journal.ErrNotFound)

// Register calls fn with the register of a station as this node holds it.
func (h *Hub) Register(station journal.Station, fn func(*register.View) error) error {
	return h.fsm.View(func(v *fsm.View) error {
		if _, ok, err := v.Station(station); err != nil || !ok {
			return or(err, fmt.Errorf("%w: %d", ErrUnknownStation, station))
		}
		r := v.Register(station)
		if err := fn(r); err != nil {
			return err
		}
		return r.Err()
	})
}

// Report returns a station's signed or computed report from the hub's register. It runs the
// same code as the station, so the two must agree.
func (h *Hub) Report(station journal.Station, o report.Options) (r *report.Report, err error) {
	err = h.Register(station, func(v *register.View) (err error) {
		r, err = report.Read(v, o)
		return err
	})
	return r, err
}

// RollUp sums the reports of the books that are included at the end of the period in o. It
// reads all of them at one raft index, without a cache. Package submissions groups by commune
// and caches its results.
func (h *Hub) RollUp(ctx context.Context, o report.Options) (*report.Report, error) {
	var list []*report.Report
	err := h.fsm.View(func(v *fsm.View) error {
		books, err := BooksIn(v, max(o.From, o.To))
		for _, s := range books {
			if s.Lane[journal.LaneRegister].Seq == 0 {
				continue
			}
			view := v.Register(s.Station)
			r, err := report.Read(view, o)
			if errors.Is(err, report.ErrSigned) || errors.Is(err, report.ErrLayout) { // one station's unusable signed report must not block the total
				r, err = report.Compute(view, o)
			}
			if err := or(err, or(view.Err(), ctx.Err())); err != nil {
				return err
			}
			list = append(list, r)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return report.RollUp(list)
}

// StateHash returns the hash of a station's register and its sequence. It equals the station's
// own hash at that sequence.
func (h *Hub) StateHash(station journal.Station) (hash journal.Hash, at journal.Seq, err error) {
	err = h.fsm.View(func(v *fsm.View) error {
		s, ok, err := v.Station(station)
		if err != nil || !ok {
			return or(err, fmt.Errorf("%w: %d", ErrUnknownStation, station))
		}
		at = s.Lane[journal.LaneRegister].Seq
		hash, err = v.RegisterHash(station)
		return err
	})
	return hash, at, err
}

// ImportUnits adds a list of administrative units (see codelist.ReadUnits) to the hub's table
// and returns the number of rows. If any lines are invalid, it returns them and imports
// nothing.
func (h *Hub) ImportUnits(ctx context.Context, from io.Reader) (int, []codelist.LineError, error) {
	list, wrong, err := codelist.ReadUnits(from)
	if err != nil || len(wrong) > 0 {
		return 0, wrong, err
	}
	rows := make([]fsm.UnitRow, 0, list.Len())
	for _, u := range list.All() {
		rows = append(rows, fsm.UnitRow{Code: u.Code, Kind: u.Kind, Name: u.Name, Province: u.ProvinceCode, From: u.From.String(), To: u.To.String()})
	}
	return len(rows), nil, h.AddUnits(ctx, rows)
}
