package sim

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"tramxa/cmd/fieldsim/sim/model"
	"tramxa/cmd/internal/browser"
	"tramxa/service/node/hubnode/hubcommands"
)

// sync runs 'station sync' once, and 'district sync' meanwhile. It returns what keeps records from the hub, or "".
func (c *commune) sync() string { return c.syncWithin(syncTime) }

// syncTime is short, because a sync over a cut line takes all of it.
const syncTime = 3 * time.Second

// syncWithin is like sync, but cancels the command after limit.
func (c *commune) syncWithin(limit time.Duration) string {
	w := c.w
	ctx, cancel := context.WithTimeout(w.ctx, min(w.Timeout, limit))
	defer cancel()
	done := make(chan error, 1)
	go func() { _, err := command(ctx, c.dir, "POST /v1/sync", nil); done <- err }()
	for {
		select {
		case err := <-done:
			if s := c.status(); err == nil && s.Waiting > 0 {
				return fmt.Sprintf("%s: %d records wait; %s %s", c, s.Waiting, s.Line, s.Problem)
			}
			return errText(err)
		case <-time.After(100 * time.Millisecond):
			if c.number != 1 && !w.district.uplink.isCut() && w.hubRuns() >= 2 {
				_, _ = command(ctx, w.district.dir, "POST /v1/district/sync", nil) // the station's result counts
			}
		}
	}
}

func (c *commune) atHub() hubcommands.StationResponse {
	return decode[hubcommands.StationResponse](c.w.atHub(fmt.Sprint("POST /v1/station?station=", c.number), nil))
}

// heal ends all faults, follows the province's advice, and waits until the hub has every record.
func (w *world) heal() {
	w.district.line.setCut(false)
	w.district.uplink.setCut(false)
	for _, n := range w.hub.nodes {
		w.isolate(n, false)
	}
	w.startHub()
	for _, c := range w.stations {
		for i := range c.cables {
			c.cables[i].setCut(false)
		}
		if c.faulty || c.skew != 0 {
			c.shutDown()
			c.skew = 0
			c.start()
		}
	}
	for _, c := range w.stations {
		if c.replaced != nil {
			c.admit()
		}
		c.deliver()
	}
	w.repeatBorders()
	w.announceMergers()
}

// deliver is like reachHub, and then waits for the pages.
func (c *commune) deliver() {
	c.reachHub()
	c.era = c.w.hub.era
	c.awaitPages()
	c.renewBackups()
}

// reachHub syncs until the hub has all of the station's records. It admits the PC if the hub says that another one calls,
// and returns the number of records that the hub had from other PCs by then.
func (c *commune) reachHub() (inherited uint64) {
	c.w.await(ruleStuck, func() string {
		problem := c.sync()
		here, there := c.status(), c.atHub()
		if there.State == "revoked" {
			inherited = uint64(there.Watermark)
			c.replaceKeys()
			return fmt.Sprint(c, ": its keys are revoked")
		}
		if there.State == "other" {
			inherited = uint64(there.Watermark)
			_, err := command(c.w.ctx, c.w.leader().dir, fmt.Sprint("POST /v1/station?do=replace&station=", c.number), nil)
			if err != nil { // the advice is to let the district report first
				c.w.atDistrict("POST /v1/district/sync", nil)
			}
		}
		if problem == "" && here.Saved == uint64(there.Watermark) && there.State != "other" {
			return ""
		}
		return fmt.Sprintf("%s: got %d records at the hub, want %d; the fleet page says %q (%s); %s", c, there.Watermark, here.Saved, there.State, there.Level, problem)
	})
	return inherited
}

// admit lets a restored PC replace the lost one, and updates the model: what the old PC neither sent nor backed up is gone,
// and so is what the new one lists as not recorded again.
func (c *commune) admit() {
	w, old := c.w, c.replaced
	for _, file := range old.courier {
		_, _ = command(w.ctx, w.leader().dir, "POST /v1/courier", file) // the hub may have refused this PC
	}
	w.atDistrict("POST /v1/district/sync", nil)
	kept := max(uint64(c.atHub().Watermark), c.backupSaved)
	if kept < old.acked && w.hub.era == old.era {
		violate(ruleSaved, "%s: got %d records at the hub, want the %d that the lost PC showed as received", c, kept, old.acked)
	}
	kept = max(kept, old.onDrive, c.reachHub()) // a restored hub may admit the lost PC first, by a file at the district
	branch := slices.Clone(c.Entries[old.entries:])
	c.Entries = append(slices.DeleteFunc(c.Entries[:old.entries], func(e *model.Entry) bool { return e.Saved > kept }), branch...)
	newSheet := c.newSheet
	c.replaced, c.newSheet = nil, false // a backup during the replay would hold an unknown part of it
	listed := make(map[*model.Person]bool)
	for _, e := range c.Entries {
		e.Hidden, listed[e.Person] = false, listed[e.Person] || e.Kind == model.Listed
	}
	w.await(ruleSaved, func() string { // the station replays in the background
		c.deliver()
		s := c.as(head).visit("/ghi-lai")
		for _, left := range browser.FindAll(s.Page, browser.Attr("class", "entry"), func(n *node) bool { return n.Parent.Data == "section" }) {
			title := browser.TextOf(s.FindIn(left, browser.Tag("b")))
			c.Entries = slices.DeleteFunc(c.Entries, func(e *model.Entry) bool {
				return slices.Contains(branch, e) && isLeftover(e, title, left, listed[e.Person])
			})
			w.count("reported as lost", done)
		}
		if len(browser.FindAll(s.Page, browser.Attr("action", "/ghi-lai"))) > 0 {
			s.Save("/ghi-lai")
		}
		return c.compareBook()
	})
	c.newSheet = c.newSheet || newSheet
	saved := c.status().Saved
	for _, e := range branch {
		e.Page, e.Saved = "", saved
	}
}

// healthTitles has the titles under which the page "Chưa vào sổ" lists health entries.
var healthTitles = map[model.Kind]string{model.Method: "Dùng biện pháp tránh thai", model.InUse: "Dùng biện pháp tránh thai",
	model.NoMethod: "Thôi dùng biện pháp tránh thai", model.Pregnancy: "Mang thai", model.Loss: "Kết thúc thai nghén", model.Checkup: "Khám, sàng lọc"}

// changeKinds has the kinds of the entries about a registered person, by their titles on that page.
var changeKinds = map[string]model.Kind{"Chuyển đi": model.Departure, "Chuyển trong xã": model.Move, "Tách hộ": model.Move,
	"Kết hôn": model.Marriage, "Ly hôn": model.Divorce, "Đổi thông tin": model.Insured}

// isLeftover reports whether an item of the page "Chưa vào sổ" says that e was not recorded again. listed is set
// if a list has given e's person a record.
func isLeftover(e *model.Entry, title string, item *node, listed bool) bool {
	switch {
	case title == "Trả lời trong đợt rà soát":
		return e.Kind == model.Visit && browser.Says(e.Round.ID)(item) && browser.Says(e.Visits.Person.Name)(item)
	case e.Person == nil || !browser.Says(e.Person.Name)(item):
		return false
	case healthTitles[e.Kind] != "" || slices.Contains(slices.Collect(maps.Values(healthTitles)), title):
		// A person's health entries are replayed one by one. A list gives its entries its own date.
		return healthTitles[e.Kind] == title && (e.Kind == model.InUse || browser.Says(title+" "+e.Day.Format(dayLayout))(item))
	case title == "Hủy việc đã ghi": // the item names the annulled entry's kind
		if e.Kind != model.Undo {
			return false
		}
		for target, kind := range changeKinds {
			if browser.Says(target)(item) {
				return e.Undoes.Kind == kind
			}
		}
		return !browser.Says("Bổ sung người bỏ sót")(item) || e.Undoes.Kind == model.Missed
	case changeKinds[title] != "":
		return e.Kind == changeKinds[title]
	case listed && title == "Bổ sung người bỏ sót": // a second record; the entries of the first are replayed
		return e.Kind == model.Missed
	}
	// Deaths and annulments may be replayed without the person's other entries, and those without them.
	return (e.Kind == model.Death) == (title == "Chết") && e.Kind != model.Undo
}
