package mirror

import (
	"context"
	"errors"
	"slices"
	"time"

	"tramxa/replication/stationfiles"
)

// ExportForCourier passes to put the encoded requests for a courier file: every file change that the
// hub has not confirmed, small files first, and then a request for the hub's file list. Changes beyond
// limit bytes are left for a later courier file, and so are large files if metered is set. A file that
// starts within the limit is completed, because a courier cannot ask where to resume it.
func (m *Mirror) ExportForCourier(ctx context.Context, limit int, metered bool, put func([]byte) error) error {
	m.running.Lock()
	defer m.running.Unlock()
	defer m.save()
	m.mu.Lock()
	m.scanned = time.Time{}
	m.mu.Unlock()
	errLimit := errors.New("the courier's file is full")
	r := &round{Mirror: m, metered: metered, writeCourier: func(q stationfiles.Request) error {
		b := q.Marshal()
		if limit -= len(b); limit < 0 && q.Puts[0].Offset == 0 {
			return errLimit
		}
		return put(b)
	}}
	if err := r.pass(ctx); err != nil && !errors.Is(err, errLimit) {
		return err
	}
	return put(stationfiles.Request{Op: stationfiles.OpList}.Marshal())
}

// NeedsLink reports whether Exchange has work that courier files cannot do, because it needs a download:
// fetching a file, comparing two versions, or switching to a set-aside one.
func (m *Mirror) NeedsLink(ctx context.Context) bool {
	st, _ := m.Status(ctx, true) // ExportForCourier reports the error
	m.mu.Lock()
	defer m.mu.Unlock()
	return !m.refused && (m.stale || m.skipped || len(m.revert) > 0 ||
		slices.ContainsFunc(st.Items, func(it Item) bool { return it.ready && (it.State == AtHub || it.Differs) }))
}

// ImportFromCourier reads the hub's file list from the encoded replies in a courier response. An outdated
// response only causes files to be sent again.
func (m *Mirror) ImportFromCourier(replies [][]byte) error {
	var list []stationfiles.Entry
	for _, b := range replies {
		a, err := stationfiles.ParseReply(b)
		if err != nil {
			return err
		}
		list = append(list, a.Entries...)
	}
	m.running.Lock()
	defer m.running.Unlock()
	m.learnAll(list)
	m.mu.Lock()
	m.refused = false
	m.mu.Unlock()
	m.save()
	m.wake()
	m.o.OnChange()
	return nil
}
