package hubnode

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"tramxa/replication/hub"
	"tramxa/replication/hubbackup"
	"tramxa/replication/province/access"
	"tramxa/replication/province/servers"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
)

// slowPlace is the time after which a place that does not answer is a problem.
const slowPlace = time.Minute

// placeCopies says how the copies in a configured place are.
type placeCopies struct {
	Place   string    `json:"place"`
	Number  uint64    `json:"number,omitempty"`
	Made    time.Time `json:"made,omitzero"`
	Problem string    `json:"problem,omitempty"`
	Unread  bool      `json:"unread,omitempty"` // the node has not looked there since it started
	failed  bool      // Problem is more than the lack of a first backup
}

// Look tells what was found in the configured places when they were read last. It
// does not read them: a disk or a line that hangs must not hang who asks.
func (h *hubCopies) Look() []placeCopies {
	h.mu.Lock()
	defer h.mu.Unlock()
	list := []placeCopies{}
	for _, place := range h.Config.Backup {
		p, ok := h.seen[place]
		if !ok {
			p = placeCopies{Place: place, Unread: true}
		}
		if why := h.failed[place]; why != "" {
			p.Problem, p.failed = why, true
		}
		if since, ok := h.asked[place]; ok && time.Since(since) > slowPlace {
			p.Problem = fmt.Sprintf("the folder has not answered since %s; hint: is the disk broken, or the line to it?", cliout.ShortTime(since.Local()))
			p.failed = true
		}
		list = append(list, p)
	}
	return list
}

// refresh reads what lies in the configured places.
func (h *hubCopies) refresh() {
	for _, place := range h.Config.Backup {
		h.read(place)
	}
}

// read reads what lies in a place, as long as that takes.
func (h *hubCopies) read(place string) {
	h.mu.Lock()
	if h.seen == nil {
		h.seen, h.asked = map[string]placeCopies{}, map[string]time.Time{}
	}
	h.asked[place] = time.Now()
	h.mu.Unlock()
	p := placeCopies{Place: place}
	head, err := hubbackup.Newest(place, h.pin, h.Config.ID)
	if err != nil {
		p.Problem, p.failed = err.Error(), !errors.Is(err, hubbackup.ErrNoCopy)
	} else {
		p.Number, p.Made = head.Number, head.Made
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.seen[place] = p
	delete(h.asked, place)
}

// StatusAnswer is the node's status with that of its copies.
type StatusAnswer struct {
	hub.Status
	Copies []placeCopies  `json:"copies"`
	Volume AtRest         `json:"volume,omitempty"` // whether the disk of the data is encrypted
	Sites  []SiteAnswer   `json:"sites"`            // pages for other machines
	Mail   hub.MailStatus `json:"mail"`

	Unknown []hub.UnknownStation `json:"unknown_stations,omitempty"` // that contact this node and are not registered

	Servers servers.All `json:"servers"` // all nodes, asked just now

	Monitoring

	Restore *access.Status `json:"restore,omitempty"` // nil: the hub was never restored
	Damaged []DamagedFile  `json:"damaged_files,omitempty"`
}

// Summary is what 'hub status' tells.
func (n *Node) Summary() StatusAnswer {
	s := StatusAnswer{Status: n.Status(), Copies: n.Copies.Look(), Volume: n.Volume, Sites: n.pages.Load().Sites()}
	s.Damaged = damagedFiles(n.work.dir)
	s.Servers = n.work.pages.Staff.Servers.Look(context.Background())
	s.Monitoring = n.Monitoring()
	var err error
	if s.Mail, err = n.Mail(); err != nil && s.Error == "" {
		s.Error = err.Error()
	}
	if s.Unknown, err = n.UnknownStations(); err != nil && s.Error == "" {
		s.Error = err.Error()
	}
	if s.Restore, err = n.work.pages.Staff.Access.Status(); err != nil && s.Error == "" {
		s.Error = err.Error()
	}
	return s
}

// ShowCopies prints them for 'hub status'.
func ShowCopies(w io.Writer, list []placeCopies, now time.Time) error {
	if len(list) == 0 {
		_, err := fmt.Fprintf(w, "no nightly copies: write backup = [\"/mnt/…\"] under [hub] in %s, a folder on another disk, and restart\n", config.Name)
		return err
	}
	for _, p := range list {
		if p.Unread && p.Problem == "" {
			if _, err := fmt.Fprintf(w, "copies in %s: not looked at yet\n", p.Place); err != nil {
				return err
			}
		}
		if p.Number > 0 {
			if _, err := fmt.Fprintf(w, "copy %d in %s: made %s, %s old\n", p.Number, p.Place, cliout.ShortTime(p.Made.Local()), now.Sub(p.Made).Round(time.Hour)); err != nil {
				return err
			}
		}
		if p.Problem != "" {
			if _, err := fmt.Fprintf(w, "problem: copies in %s: %s\n", p.Place, p.Problem); err != nil {
				return err
			}
		}
	}
	return nil
}

// OldCopies says on the board what is wrong with the copies.
func OldCopies(list []placeCopies, now time.Time) (bad []string) {
	for _, p := range list {
		switch {
		case p.Problem != "":
			bad = append(bad, fmt.Sprintf("Bản sao máy chủ ở %s có lỗi / copies in %s: %s", p.Place, p.Place, p.Problem))
		case !p.Unread && now.Sub(p.Made) > servers.MaxBackupAge:
			bad = append(bad, fmt.Sprintf("Bản sao máy chủ ở %s đã cũ %d ngày / the newest copy in %s is %d days old", p.Place, int(now.Sub(p.Made).Hours()/24), p.Place, int(now.Sub(p.Made).Hours()/24)))
		}
	}
	return bad
}
