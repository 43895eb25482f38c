package paperentry

import (
	"context"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/replication/docstore"
	"tramxa/replication/hub"
	"tramxa/replication/province/submissions"
)

// An Office is a server that takes paper reports: a hub from communes, or the nation from provinces.
// This package calls both kinds of sender communes.
type Office struct {
	Store   docstore.Store     // holds the reports and the audit log
	Figures submissions.Source // its parts send the reports
	Now     func() time.Time
}

// AtHub returns the Office of a province.
func AtHub(h *hub.Hub) Office { return Office{Store: h, Figures: submissions.FromHub(h), Now: h.Now} }

// read calls fn with the current figures and documents. Those of a hub have the same raft index.
func (o Office) read(ctx context.Context, fn func(submissions.View, docstore.Reader) error) error {
	return o.Figures.View(ctx, func(figures submissions.View) error {
		if _, v := submissions.HubOf(figures); v != nil {
			return fn(figures, v)
		}
		v, err := readSnapshot(o.Store)
		if err != nil {
			return err
		}
		return fn(figures, v)
	})
}

// paperLevel is the first data level at which every node counts paper reports. An older node would show other
// totals, and publish permanent open data without them.
const paperLevel = 8

var errLevel = i18n.NewError("Hãy hoàn tất cập nhật máy chủ tỉnh trước khi nhập báo cáo giấy.", "Finalize the hub's update before entering paper reports.")

func (o Office) checkLevel() error {
	h, ok := o.Store.(*hub.Hub)
	if !ok {
		return nil
	}
	l, err := h.Levels()
	if err == nil && l.InForce < paperLevel {
		return errLevel
	}
	return err
}
