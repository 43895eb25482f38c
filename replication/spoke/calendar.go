package spoke

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"time"

	"tramxa/replication/courier"
	"tramxa/replication/link"
)

// Calendar downloads the province's calendar if its version differs from the argument have. The result
// is empty if the province has removed the calendar. An older hub reports no change.
func (u *UpdateClient) Calendar(ctx context.Context, have string) (calendar []byte, changed bool, err error) {
	err = u.anyNode(ctx, func(ctx context.Context, c *http.Client, addr string) error {
		resp, err := u.do(ctx, c, http.MethodGet, addr, link.CalendarPath+"?have="+url.QueryEscape(have), nil, "")
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		if resp.failure != nil || resp.StatusCode != http.StatusOK {
			return resp.failure
		}
		calendar, err = link.UnpackCalendar(resp.Body)
		changed = err == nil
		return err
	})
	if errors.Is(err, link.ErrNoPart) {
		err = nil
	}
	return calendar, changed, err
}

func (c *Courier) readCalendar(w link.Welcome, pieces []courier.Chunk) error {
	i := slices.IndexFunc(pieces, func(p courier.Chunk) bool { return p.Kind == courier.Calendar })
	if i < 0 || c.s.o.Calendar == nil {
		return nil
	}
	calendar, err := link.UnpackCalendar(bytes.NewReader(pieces[i].Bytes))
	if err != nil {
		return err
	}
	return c.s.o.Calendar(calendar, time.Unix(w.HubTime, 0))
}
