package sim

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/lib/vfs"
	"tramxa/cmd/fieldsim/sim/model"
	"tramxa/service/node/config"
	"tramxa/service/node/hubnode"
)

// Transport and its faults. A fault lasts until the next check.

func (t *turn) sync() string {
	if !t.reachable() {
		return ""
	}
	if problem := t.commune.sync(); problem != "" {
		return refusal + problem
	}
	return "done"
}

// carry writes a courier file, and then imports any earlier file at the hub and any response at the station.
func (t *turn) carry() string {
	w, result := t.w, "exported"
	file, err := command(w.ctx, t.dir, "GET /v1/courier", nil)
	if err != nil {
		return refusal + err.Error()
	}
	if t.courier = append(t.courier, file); w.hubRuns() >= 2 && t.roll("deliver", 3) > 0 {
		out, err := command(w.ctx, w.leader().dir, "POST /v1/courier", t.courier[t.roll("file", len(t.courier))])
		if result += ", imported at the hub " + errText(err); err == nil {
			t.replies = append(t.replies, decode[hubnode.CourierResponse](out).Answer)
		}
	}
	if len(t.replies) > 0 && t.roll("return", 3) > 0 {
		_, err := command(w.ctx, t.dir, "POST /v1/courier", t.replies[t.roll("reply", len(t.replies))])
		result += ", imported at the station " + errText(err)
	}
	return result
}

// powerCut stops the station during the save of an arrival, and loses what it has not synced.
func (t *turn) powerCut() string {
	p, home := t.w.model.Stranger(t.pick), t.household()
	s := t.as(head).visit("/ghi/chuyen-den?nguoi=" + t.row(home).id)
	t.faulty = true
	t.disk.stopAfter(t.roll("writes", 6))
	s.Submit(s.Form("/ghi/chuyen-den"), t.memberFields(p, p.Number, "from", outside)...)
	confirmed := strings.HasPrefix(s.URL.Path, "/da-luu/")
	t.kill()
	t.disk.loseUnsynced()
	t.start()
	if !confirmed && len(t.rows()[p.Name]) == 0 {
		return p.Name + " was not saved"
	}
	t.add(model.Entry{Kind: model.Arrival, Person: p, Home: home})
	return p.Name + " arrives"
}

// damage deletes, empties or halves one file of the stopped station, outside its journal.
func (t *turn) damage() string {
	if t.roll("kill", 2) == 0 {
		t.kill()
	}
	t.shutDown()
	var names []string
	check(fs.WalkDir(os.DirFS(t.dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() && !strings.HasPrefix(name, "journal/") && name != config.FileName && !strings.HasPrefix(name, "slips/") {
			names = append(names, name)
		}
		return err
	}))
	name := choose(t, names, func(name string) string { return name })
	path, how := filepath.Join(t.dir, name), []string{"deleted", "zeroed", "halved"}[t.roll("how", 3)]
	switch size := must(os.Stat(path)).Size(); how {
	case "deleted":
		check(os.Remove(path))
	case "zeroed":
		check(errors.Join(os.Truncate(path, 0), os.Truncate(path, size)))
	default:
		check(os.Truncate(path, size/2))
	}
	t.start()
	return name + " " + how
}

// loseTail zero-fills the end of the journal of a station whose records are all at the hub.
func (t *turn) loseTail() string {
	if !t.reachable() {
		return ""
	}
	t.deliver()
	t.kill()
	names := must(filepath.Glob(filepath.Join(t.dir, "journal", "*", "lane0", "*.txj")))
	content := must(os.ReadFile(names[len(names)-1]))
	lost := min(100+10*t.roll("bytes", 100), len(content))
	clear(content[max(0, len(bytes.TrimRight(content, "\x00"))-lost):])
	check(vfs.WriteFileAtomic(vfs.OS, names[len(names)-1], content, 0o600))
	t.start()
	t.deliver()
	return fmt.Sprint(lost, " bytes")
}

// lowDisk leaves less space than the station reserves. Its pages must still open, and a save may be refused.
func (t *turn) lowDisk() string {
	t.disk.setLow(true)
	result := t.browse()
	t.faulty = true
	result += "; " + t.arrival()
	t.disk.setLow(false)
	t.faulty = false
	return result
}

// wrongClock restarts the PC with a dead battery or in the next year.
func (t *turn) wrongClock() string {
	const year = 365 * 24 * time.Hour
	t.shutDown()
	t.skew = []time.Duration{-20 * year, year}[t.roll("skew", 2)]
	t.start()
	return t.w.now().Add(t.skew).Format(time.DateOnly)
}

func (t *turn) partition() string {
	switch d := &t.w.district; {
	case t.direct() && (t.number == 1 || t.roll("direct", 3) > 0):
		for i := range t.cables {
			t.cables[i].setCut(true)
		}
		return "the station from the hub"
	case t.roll("uplink", 2) == 0:
		d.uplink.setCut(true)
		return "the district from the hub"
	default:
		d.line.setCut(true)
		return "the district from its stations"
	}
}

// oneNode lets the station reach only one of the hub's nodes.
func (t *turn) oneNode() string {
	if !t.direct() {
		return ""
	}
	for i := range t.cables {
		t.cables[i].setCut(i != t.roll("node", 3))
	}
	return t.w.hub.nodes[t.roll("node", 3)].config.ID
}

// stopNode stops a hub node. Two stopped nodes stop the hub.
func (t *turn) stopNode() string {
	n := t.w.hub.nodes[t.number-1]
	if n.node == nil {
		return ""
	}
	n.shutDown()
	return n.config.ID
}

func (t *turn) backUpHub() string {
	if t.w.hubRuns() < 2 {
		return ""
	}
	t.w.backUpHub()
	return "done"
}

// restoreHub is skipped while a restored PC waits: the model could not tell which of its records survive.
func (t *turn) restoreHub() string {
	if slices.ContainsFunc(t.w.stations, func(c *commune) bool { return c.replaced != nil }) {
		return ""
	}
	t.w.restoreHub()
	return "done"
}
