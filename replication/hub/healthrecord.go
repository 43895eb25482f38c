package hub

import (
	"bytes"
	"context"
	"slices"
	"time"

	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/health"
	"tramxa/replication/link"
)

// HealthRecords has the newest health record of each station, by StationKey.
const HealthRecords docstore.Collection[health.Stored] = "health"

// healthTimeout is shorter than a station's timeout for the welcome.
const healthTimeout = 2 * time.Second

var _ link.HealthStore = (*Hub)(nil)

// StoreHealth implements link.HealthStore.
func (h *Hub) StoreHealth(ctx context.Context, hello link.Hello) error {
	_, err := h.mergeHealth(ctx, hello)
	return err
}

// mergeHealth stores hello.Health if it is new and from the station's current installation, and returns
// the stored record.
func (h *Hub) mergeHealth(ctx context.Context, hello link.Hello) (stored health.Stored, err error) {
	a := health.Arrival{Data: hello.Health, Version: hello.App, Install: hello.Install[:4], Live: len(hello.Heads) > 0, At: h.o.Now()}
	if hello.ClockTrusted {
		a.Written = time.Unix(hello.Clock, 0)
	}
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	err = docstore.Change(ctx, h, func(v *fsm.View) ([]docstore.Edit, error) {
		row, _, err := v.Station(hello.Station)
		if err != nil || row.Install != hello.Install {
			return nil, err
		}
		doc, err := HealthRecords.Get(v, StationKey(hello.Station))
		changed := false
		if stored, changed = doc.Value.Merge(a); err != nil || !changed {
			return nil, err
		}
		doc.Value = stored
		return []docstore.Edit{HealthRecords.Put(doc)}, nil
	})
	return stored, err
}

// healthReceipt stores the health record in a hello and returns Welcome.Health. A failure must not keep
// the station from sending, and without a receipt the station repeats the record.
func (h *Hub) healthReceipt(ctx context.Context, hello link.Hello) []byte {
	if slices.Contains(hello.Capabilities, link.CapFetch) || !h.HasDocuments() || h.disk.Check() != nil {
		return nil
	}
	stored, err := h.mergeHealth(ctx, hello)
	if err != nil {
		h.o.Log.Warn("cannot store a health record", "station", hello.Station, "error", err)
		return nil
	}
	staysOpen := len(hello.Heads) > 0 && !hello.Metered // the receipt shows that the link takes records
	if hello.Health == nil || !staysOpen && bytes.Equal(hello.Health, stored.Receipt()) {
		return nil
	}
	return stored.Receipt()
}
