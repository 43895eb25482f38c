package stations

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/check"
	"tramxa/replication/docstore"
	"tramxa/replication/downlink"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/orders"
	"tramxa/replication/province/staff"
)

// RequestTTL is how long a station may run a request. It allows for a courier's round trip.
const RequestTTL = 14 * 24 * time.Hour

var (
	errKind = refusal("Không có yêu cầu loại này.", "the request must be diagnosis, connection, backup or verify")
	errNoPC = refusal("Máy của trạm này chưa liên lạc với tỉnh. Hãy chờ trạm gửi lần đầu.", "the station's PC has not contacted the province yet; wait for its first sync")

	errNoBundle = refusal("Trạm chưa gửi gói chẩn đoán. Hãy yêu cầu trước.", "the station has sent no diagnostic bundle; request one first")
)

// Request asks a station to do something. If the same request is still waiting, it changes nothing.
func (o *Service) Request(ctx context.Context, by staff.Actor, s journal.Station, kind orders.Kind) error {
	o.Hub.CatchUp(ctx)
	return by.Change(ctx, o.Hub, "station.request", func(v *fsm.View, about *string) ([]docstore.Edit, error) {
		*about = fmt.Sprintf("%d %s", s, kind)
		row, err1 := rowOf(v, s)
		doc, err2 := downlink.Orders.Collection.Get(v, hub.StationKey(s))
		now := o.Now().UTC().Truncate(time.Second)
		r := orders.Request{ID: rand.Text()[:16], Kind: kind, PC: orders.PC(row.Install), By: by.Login, At: now, Until: now.Add(RequestTTL)}
		switch err := cmp.Or(err1, err2); {
		case err != nil:
			return nil, err
		case !slices.Contains(orders.Kinds, kind):
			return nil, errKind
		case row.Fenced:
			return nil, errClosed
		case row.Install == [16]byte{}:
			return nil, errNoPC
		case slices.ContainsFunc(doc.Value.Requests, func(q orders.Request) bool { return q.Kind == kind && q.PC == r.PC && now.Before(q.Until) }):
			return nil, nil
		}
		r.Signature, err1 = o.Hub.SignRequest(r.Statement(s))
		doc.Value.Requests = append(slices.DeleteFunc(doc.Value.Requests, func(q orders.Request) bool { return q.Kind == kind }), r)
		return []docstore.Edit{downlink.Orders.Collection.Put(doc)}, err1
	})
}

// Requests is the state of the province's requests to one station.
type Requests struct {
	Station journal.Station `json:"station"`
	Unable  bool            `json:"unable"`           // its version takes no requests
	List    []orders.Entry  `json:"requests"`         // the open ones and the last result of each kind, newest first
	Failed  check.List      `json:"checks,omitempty"` // the failures that nobody has dismissed
}

// readsOrders reports whether a station's version reads link.OrdersDocument, and returns the settings in
// its health record. Both came with the same release.
func readsOrders(v *fsm.View, s journal.Station) (ok bool, settings []string, err error) {
	doc, err := hub.HealthRecords.Get(v, hub.StationKey(s))
	return !doc.Value.At.IsZero() && !doc.Value.Stale, doc.Value.Settings, err
}

// Requests returns the state of the requests to a station.
func (o *Service) Requests(s journal.Station) (Requests, error) {
	r := Requests{Station: s, List: []orders.Entry{}}
	err := o.Hub.View(func(v *fsm.View) error {
		row, err1 := rowOf(v, s)
		able, _, err2 := readsOrders(v, s)
		doc, err3 := downlink.Orders.Collection.Get(v, hub.StationKey(s))
		results, err4 := hub.Results.List(v, docstore.Range{Prefix: hub.StationKey(s) + "/"})
		r.Unable = !able && row.Contact != 0
		for _, q := range doc.Value.Requests {
			e := orders.Entry{Request: q}
			switch e.Signature = nil; {
			case o.Now().After(q.Until):
				e.Outcome = orders.Expired
			case q.PC != orders.PC(row.Install):
				e.Outcome = orders.OtherPC
			case r.Unable:
				e.Outcome = orders.Unable
			default:
				e.Outcome = orders.Waiting
			}
			r.List = append(r.List, e)
		}
		for _, d := range results {
			r.List = append(r.List, d.Value)
		}
		record, err5 := hub.HealthRecords.Get(v, hub.StationKey(s))
		checks, err6 := Checks(v, s, record.Value.Decoded())
		r.Failed = slices.DeleteFunc(checks, func(c check.Check) bool { return c.Name != orders.RequestCheck })
		return cmp.Or(err1, err2, err3, err4, err5, err6)
	})
	slices.SortStableFunc(r.List, func(a, b orders.Entry) int { return b.At.Compare(a.At) })
	return r, err
}

// Bundle returns the last diagnostic bundle of a station, a ZIP file.
func (o *Service) Bundle(ctx context.Context, by staff.Actor, s journal.Station) (bundle []byte, _ error) {
	if _, err := o.row(ctx, by, s); err != nil {
		return nil, err
	}
	err := o.Hub.View(func(v *fsm.View) error {
		parts, err := hub.Bundles.List(v, docstore.Range{Prefix: hub.StationKey(s) + "/"})
		for _, p := range parts {
			bundle = append(bundle, p.Value...)
		}
		return err
	})
	if err != nil || bundle == nil {
		return nil, cmp.Or(err, errNoBundle)
	}
	return bundle, by.Record(ctx, o.Hub, "station.bundle", keyOf(s))
}
