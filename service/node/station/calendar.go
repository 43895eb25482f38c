package station

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"sync"
	"time"

	"tramxa/appliance/lib/crcjson"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/reporting/calendar"
	"tramxa/replication/link"
	"tramxa/replication/spoke"
)

const (
	calendarName    = "calendar.json"
	calendarVersion = 1

	// An open link brings no new welcome, so an unmetered station also polls.
	calendarPoll = 30 * time.Minute
)

// calendarFile is the format of the file in which a station stores the province's calendar.
type calendarFile struct {
	Version  int               `json:"version"`
	Of       string            `json:"of"`    // link.CalendarVersion of the hub's document
	AsOf     time.Time         `json:"as_of"` // when the hub had it
	Calendar calendar.Calendar `json:"calendar"`
}

// calendarCache is the station's copy of the province's calendar. The zero value is ready.
type calendarCache struct {
	once     sync.Once
	outdated chan struct{} // signaled by a welcome that names another version

	mu   sync.Mutex
	file calendarFile
}

// calendars returns the calendar cache, loading it on first use. A damaged file is fetched again.
func (n *Node) calendars() *calendarCache {
	c := &n.calendarCache
	c.once.Do(func() {
		c.outdated = make(chan struct{}, 1)
		var f calendarFile
		b, err := vfs.ReadFile(vfs.OS, filepath.Join(n.Dir, calendarName), 4*link.MaxCalendar)
		if err == nil && crcjson.Decode(b, &f) == nil && f.Version == calendarVersion {
			c.file = f
		}
	})
	return c
}

func (c *calendarCache) get() calendarFile {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.file
}

// provinceCalendar returns the province's deadlines and holidays as last received.
func (n *Node) provinceCalendar() calendar.Calendar { return n.calendars().get().Calendar }

// storeCalendar stores the calendar that the hub had at time asOf, unless a later calendar is stored: a
// courier file can be weeks old. A zero asOf means now.
func (n *Node) storeCalendar(doc []byte, asOf time.Time) error {
	now := n.now()
	carried := !asOf.IsZero()
	if !carried || asOf.After(now) {
		asOf = now
	}
	f := calendarFile{Version: calendarVersion, Of: link.CalendarVersion(doc), AsOf: asOf.UTC()}
	if len(doc) > 0 {
		if err := json.Unmarshal(doc, &f.Calendar); err != nil {
			return fmt.Errorf("decode the province's calendar: %w", err)
		}
	}
	if err := f.Calendar.Check(); err != nil {
		return fmt.Errorf("validate the province's calendar: %w", err)
	}
	c := n.calendars()
	c.mu.Lock()
	defer c.mu.Unlock()
	if carried && f.AsOf.Before(c.file.AsOf) && !c.file.AsOf.After(now) {
		return nil
	}
	b, err := crcjson.Encode(f)
	if err == nil {
		err = vfs.WriteFileAtomic(vfs.OS, filepath.Join(n.Dir, calendarName), b, 0o600)
	}
	if err == nil {
		c.file = f
	}
	return err
}

// noteCalendar wakes watchCalendar if the hub's welcome announces a different version of the calendar.
func (n *Node) noteCalendar(w link.Welcome) {
	if c := n.calendars(); w.CalendarVersion() != "" && w.CalendarVersion() != c.get().Of {
		select {
		case c.outdated <- struct{}{}:
		default:
		}
	}
}

// fetchCalendar downloads the hub's calendar if it has changed. Errors are logged; the next welcome retries.
func (n *Node) fetchCalendar(ctx context.Context) {
	dialer, err := n.dialer()
	if err == nil {
		client := &spoke.UpdateClient{Dialer: dialer, Addresses: n.Config.Hub, Log: n.log.For("calendar", n.Dir)}
		var doc []byte
		var changed bool
		if doc, changed, err = client.Calendar(ctx, n.calendars().get().Of); changed {
			err = n.storeCalendar(doc, time.Time{})
		}
	}
	if err != nil && ctx.Err() == nil {
		n.log.Info("the province's calendar was not fetched", "error", err)
	}
}

// syncCalendar fetches the calendar for 'station sync'. A metered station does so only if the hub has
// announced another version.
func (n *Node) syncCalendar(ctx context.Context) {
	if n.Metered() {
		select {
		case <-n.calendars().outdated:
		default:
			return
		}
	}
	n.fetchCalendar(ctx)
}

// watchCalendar keeps the calendar current until ctx ends.
func (n *Node) watchCalendar(ctx context.Context) error {
	poll := time.NewTicker(calendarPoll)
	defer poll.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-n.calendars().outdated:
		case <-poll.C:
			if sp := n.Spoke.Load(); n.Metered() || sp == nil || !sp.Status().Connected {
				continue
			}
		}
		fetch, cancel := context.WithTimeout(ctx, 2*time.Minute)
		n.fetchCalendar(fetch)
		cancel()
	}
}
