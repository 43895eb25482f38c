package hub

import (
	"errors"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
)

// NoteJob records the result of one run of a background loop, for Checks. An election or an update of the
// nodes only postpones the work. A loop that only the leader runs must report nil on a follower.
func (h *Hub) NoteJob(name string, title i18n.Text, err error) {
	if !errors.Is(err, ErrNotLeader) && !errors.Is(err, ErrOldNodes) {
		h.jobs.Note(name, title, err)
	}
}

// Checks returns the result of this node's write probe, and its failing loops. It does no I/O.
func (h *Hub) Checks() (list check.List) {
	if h.o.WatchDisk > 0 {
		list = append(list, *or(h.probed.Load(), &writeCheck))
	}
	return append(list, h.jobs.Checks()...)
}

var writeCheck = check.Check{Name: "write", Urgent: true, Title: i18n.Text{Vi: "Ghi thử", En: "Test write"},
	Remedy: i18n.Text{Vi: "Kiểm tra ổ dữ liệu của máy đó.", En: "Check that node's data disk."}}

func (h *Hub) noteProbe(err error) {
	const maxSkew = 10 * time.Minute // another node judges the result by its own clock
	c := writeCheck.Passed(time.Now(), h.o.WatchDisk+maxSkew, i18n.Text{Vi: "Ổ đĩa ghi được.", En: "The disk takes writes."})
	if err != nil {
		c = c.Failed(c.At, i18n.Text{Vi: "Ổ đĩa không ghi được.", En: "The disk refuses writes."})
	}
	h.probed.Store(&c)
}
