package hub

import (
	"context"

	"tramxa/replication/fsm"
	"tramxa/replication/link"
)

// The collection and key of the document that holds the province's deadlines and holidays.
// Package submissions writes it.
const (
	CalendarCollection = "calendar"
	CalendarKey        = "province"
)

var _ link.CalendarSource = (*Hub)(nil)

func calendarIn(v *fsm.View) ([]byte, error) {
	d, err := v.Document(CalendarCollection + "/" + CalendarKey)
	return d.Body, err
}

func (h *Hub) Calendar(_ context.Context, p link.Peer) (calendar []byte, err error) {
	err = h.fsm.View(func(v *fsm.View) error {
		if _, err := activeStation(v, p); err != nil {
			return err
		}
		calendar, err = calendarIn(v)
		return err
	})
	return calendar, err
}
