package submissions

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/replication/docstore"
	"tramxa/replication/downlink"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/link"
	"tramxa/replication/province/staff"
)

// roundOrders holds every round that the province has published, by id.
const roundOrders docstore.Collection[round.Order] = "round-order"

// maxEndedOrders is the number of ended rounds of which stations are still told.
const maxEndedOrders = 100

// Errors of PublishRound.
var (
	errRoundLevel = i18n.NewError("Hãy hoàn tất cập nhật máy chủ tỉnh trước khi giao đợt.", "Finalize the hub's update before publishing a round.")
	errRoundOpen  = i18n.NewError("Đợt này đã giao với nội dung khác. Hãy kết thúc đợt đó rồi giao lại.", "This round was published with other contents. End it, then publish again.")
	errRoundsFull = i18n.NewError("Không đủ chỗ để gửi thêm đợt này. Hãy kết thúc một đợt đang mở, hoặc bớt câu hỏi và đáp án.",
		"This round does not fit beside the open ones. End one of them, or remove questions and choices.")
)

// CheckRoundLevel returns an *i18n.Error if the hub's data level has no rounds.
func CheckRoundLevel(h *hub.Hub) error {
	l, err := h.Levels()
	if err == nil && int(l.InForce) < population.KindRoundChanged.Level() {
		return errRoundLevel
	}
	return err
}

// PublishRound orders every station to open a round, and returns it. Its id gets the prefix "tinh-", because
// a commune may have opened the same shipped round by itself. Repeating the call changes nothing. An error
// that the user can correct is an *i18n.Error.
func PublishRound(ctx context.Context, h *hub.Hub, by staff.Actor, d round.Definition) (*Round, error) {
	if err := CheckRoundLevel(h); err != nil {
		return nil, err
	}
	id := "tinh-" + d.ID
	err := by.Change(ctx, h, "round.publish", func(v *fsm.View, about *string) ([]docstore.Edit, error) {
		known, err := HubView(h, v).rounds(ctx, countNone)
		if err != nil {
			return nil, err
		}
		d.ID, d.Province = id, true
		old := findRound(known, id)
		for n := 2; old != nil && !old.Ended.IsZero(); n++ {
			d.ID = fmt.Sprint(id, "-", n)
			old = findRound(known, d.ID)
		}
		data, err := d.Encode()
		if err != nil {
			return nil, err
		}
		if old != nil {
			if was, err := old.Definition.Encode(); err != nil || !bytes.Equal(was, data) {
				return nil, errRoundOpen
			}
		}
		*about = d.ID + " " + d.Title
		return orderEdits(v, round.Order{ID: d.ID, Definition: data})
	})
	return &Round{Key: d.Key(), Definition: &d}, err
}

// EndRound orders every station to close the round with the given id or key, and returns it. It also ends a
// round that a restored hub knows only from its stations' registers.
func EndRound(ctx context.Context, h *hub.Hub, by staff.Actor, id string) (r *Round, _ error) {
	err := by.Change(ctx, h, "round.end", func(v *fsm.View, about *string) ([]docstore.Edit, error) {
		known, err := HubView(h, v).rounds(ctx, countNone)
		if r = findRound(known, id); err != nil || r == nil {
			return nil, cmp.Or[error](err, round.ErrNotFound)
		}
		data, err := r.Definition.Encode()
		if err != nil {
			return nil, err
		}
		r.Ended, *about = cmp.Or(r.Ended, VietnamDate(h.Now())), r.Definition.ID+" "+r.Definition.Title
		return orderEdits(v, round.Order{ID: r.Definition.ID, Definition: data, Ended: r.Ended})
	})
	return r, err
}

// orderEdits returns the edits that store o and offer it to the stations, or none if that has been done.
func orderEdits(v *fsm.View, o round.Order) ([]docstore.Edit, error) {
	stored, err1 := roundOrders.Get(v, o.ID)
	offered, err2 := downlink.Rounds.Collection.Get(v, hub.StationDocumentKey)
	if err := cmp.Or(err1, err2); err != nil || stored.Found() && stored.Value.Ended == o.Ended {
		return nil, err
	}
	if stored.Value = o; !o.Ended.IsZero() {
		o.Definition = nil
	}
	ended := 0
	offered.Value = slices.Insert(slices.DeleteFunc(offered.Value, func(old round.Order) bool {
		if !old.Ended.IsZero() {
			ended++
		}
		return old.ID == o.ID || !old.Ended.IsZero() && ended >= maxEndedOrders
	}), 0, o)
	if text, err := json.Marshal(offered.Value); err != nil || len(text) > link.MaxDocument {
		return nil, cmp.Or[error](err, errRoundsFull)
	}
	return []docstore.Edit{roundOrders.Put(stored), downlink.Rounds.Collection.Put(offered)}, nil
}
