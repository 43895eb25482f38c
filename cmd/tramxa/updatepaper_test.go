//go:build e2e && linux

package main

import (
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/lib/waittest"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/districtbackup"
	"tramxa/service/node/recovery"
)

// TestUpdateOfProvinceWithPaper updates a province of release 0.6.0 that has paper reports, a locked station,
// a backup at its district, and a phone with unsent rows. It then recovers a station from that backup, and
// signs and reissues a month. None of that may change a signed report, a paper report or a published file.
//
//ci:versions
//ci:history
func TestUpdateOfProvinceWithPaper(t *testing.T) {
	longOnly(t)
	r := newReleases(t)
	old := r.earlier(t, "4fee564f")
	r.tramxa(t, "two", 2)
	bundle := r.bundle(t, 2, filepath.Join(r.dir, "two"))

	p := installWorkingProvince(t, r, old, 8)
	hub, locked, remote := p.nodes[0], p.communes[0], p.communes[1]
	p.listThreeCommunes()
	for _, c := range p.communes {
		c.recordAndSign(5)
	}
	hub.enter("", "hub paper enter 23768 1=10 1.1=5 --period 2026-03")
	hub.enter("", "hub paper enter 23768 1=7 1.1=4 --period "+april)
	for _, n := range p.nodes { // a follower may lag
		n.awaitOutput("hub paper list --period "+april, "Ia Krái +"+april)
	}
	for _, period := range publishedPeriods {
		hub.enter("", "hub opendata publish --incomplete "+period)
	}
	locked.lock()

	const baby = "Đỗ Gia Bảo"
	aprilSlip := fmt.Sprintf("/phieu-thu-tin/%s/%s", april, remote.area)
	head := remote.page()
	wantText(t, head.post(aprilSlip, url.Values{"viec": {"dong"}, "bang": {"1"}, "ten": {"a"}, "thay": {"0"},
		"ho": {"8"}, "nguoi": {"Đỗ Thị Linh"}, "child.name": {baby}, "child.sex": {"male"}, "child.born": {"5"}}), baby)
	head.post(aprilSlip, url.Values{"viec": {"nop"}}) // handed in but not approved, so the journal lacks its row
	phone := p.pair(remote, "station phone invite blin", false)
	slip := phone.Slip(phone.Book.Areas[0].ID, phone.Book.Month)
	arrivals := []string{"Lò Văn Khoa", "Vi Đức Toàn", "Hà Minh Quang"}
	addArrival(phone.Phone, slip, 0, arrivals[0])
	phone.sendSlip(slip)
	addArrival(phone.Phone, slip, 1, arrivals[1])
	addArrival(phone.Phone, slip, 2, arrivals[2])
	oldBackup := remote.backUpToDistrict()

	p.queries = []string{
		"hub paper list --period 2026-03", "hub paper list --period 2026-03 --json",
		"hub paper show 23768 --period 2026-03", "hub paper show 23768 --period " + april,
		"hub report --period 2026-03 --csv", "hub report --period 2026-03 --json",
	}
	before := p.documents()
	wantText(t, before[publishedMarch], ",births,20,") // five at each station, and ten on paper

	p.update(bundle)
	p.checkFinalized()
	locked.rebootLocked()
	p.checkDocuments("after the update", before)

	slip.Done = true
	phone.sendSlip(slip)
	phone.approveAndResend(slip)
	remote.wantOnce(arrivals)

	// The backup is older than the phone's rows, so those must return from the hub.
	book := remote.export()
	remote.rebuildAtDistrict(oldBackup, func() { wantText(t, remote.page().get(aprilSlip), baby) })
	remote.awaitBook(book)
	phone.sendSlip(slip)
	if got := remote.export(); got != book || strings.Contains(got, baby) {
		t.Errorf("the book after the phone has sent again: got\n%s\nwant, without %s,\n%s", got, baby, book)
	}
	if got := remote.backUpToDistrict(); got.PC == oldBackup.PC || got.Sequence <= oldBackup.Sequence {
		t.Errorf("the district's newest backup: got %+v, want one of another PC with more records than %+v", got, oldBackup)
	}
	p.checkDocuments("after the recovery", before)

	// In April the locked station has two births, and the recovered one has the slip's and two more.
	wantText(t, remote.page().post(aprilSlip, url.Values{"viec": {"duyet"}}), "Đã duyệt")
	remote.wantOnce(append(arrivals, baby))
	locked.recordBirth(8, april+"-10")
	locked.recordBirth(9, april+"-20")
	remote.recordBirth(8, april+"-11")
	mistake := remote.recordBirth(9, april+"-21").Seqs[0]
	locked.signApril(1)
	remote.signApril(1)
	hub.enter("", "hub editions sign --maker Lan --head Nam "+april)
	first := p.checkEdition(1, map[string]int{"23764": 2, "23767": 3, "23768": 7})
	p.checkDocuments("after the province has signed", before)

	remote.enter(fmt.Sprintf(`{"entry":{"kind":"annulment","first":%d,"last":%[1]d,"note":"ghi nhầm"},"confirm":[{"rule":"A09","reason":"ghi nhầm"}]}`, mistake),
		"station record --as lan")
	remote.signApril(2)
	hub.awaitOutput("hub editions list --year 2026", "(?s)a new edition is due.*12 → 11.*changed: 23767")
	p.wantEdition("after the correction", 1, first)
	hub.enter("", "hub editions sign --reason nhầm "+april)
	p.checkEdition(2, map[string]int{"23764": 2, "23767": 2, "23768": 7})
	p.wantEdition("after the reissue", 1, first)
	p.checkDocuments("after the reissue", before)
}

const april = "2026-04" // the first month that recordAndSign leaves open

// checkFinalized runs each finalize command of CHANGELOG.md. Each must succeed, also if the update has no
// new data level. Only a new level ends rollback.
func (p *workingProvince) checkFinalized() {
	finalized := fmt.Sprintf("the update is finalized: data level %d.", register.MaxLevel())
	finalize := func(s *installed) string { return string(s.do("update", "finalize", "--base", string(s.base))) }
	machines := []*installed{p.district}
	for _, n := range p.nodes {
		wantText(p.t, n.enter("", "hub finalize"), finalized)
		machines = append(machines, n)
	}
	wantText(p.t, p.nodes[0].enter("", "hub finalize --stations"), finalized)
	for _, c := range p.communes {
		wantText(p.t, finalize(c.installed), finalized)
		machines = append(machines, c.installed)
	}
	wantText(p.t, finalize(p.district), fmt.Sprintf("the district server is at data level %d.", register.MaxLevel()))
	for _, s := range machines {
		if got, want := s.slots().CanRollBack, p.level == register.MaxLevel(); got != want {
			p.t.Errorf("%s after finalizing: got rollback %t, want %t", s.dir, got, want)
		}
	}
}

// backUpToDistrict backs up the station, and returns its newest backup at the district.
func (c *workingCommune) backUpToDistrict() districtbackup.Copy {
	c.t.Helper()
	c.sync()
	c.enter("", "station backup now")
	var status districtbackup.Status
	c.province.district.decode(&status, "district backups verify")
	for _, u := range status.Stations {
		if int(u.Station) == c.number && len(u.Copies) > 0 && u.Copies[0].Usable && !u.Damaged {
			return u.Copies[0]
		}
	}
	c.t.Fatalf("the district's backups: got %+v, want a usable one of station %d", status, c.number)
	return districtbackup.Copy{}
}

// rebuildAtDistrict replaces a lost PC by the steps in docs/vi/ky-thuat/cuu-ho.md. It calls offline while the
// district is stopped, when the new PC can have nothing but the backup.
func (c *workingCommune) rebuildAtDistrict(backup districtbackup.Copy, offline func()) {
	hub, district := c.province.nodes[0], c.province.district
	c.sync()
	c.powerCut()
	district.enter("", fmt.Sprintf("district backups release %d --copy %d", c.number, backup.Number))
	if got := c.recoverOnBlankPC().Server; got != recovery.FromDistrict {
		c.t.Fatalf("the source of the recovery: got %q, want %q", got, recovery.FromDistrict)
	}
	district.enter("", fmt.Sprint("district backups withdraw ", c.number))

	district.end()
	c.start()
	offline()
	district.start()
	district.until(testTimeout, anyone)

	// The hub refuses until the district has passed on the old PC's files.
	everySecond.For(c.t, "the hub's consent to the new PC", func() (any, bool) {
		_, _ = district.try("district", "sync", "--dir", district.dir)
		_, err := hub.try("hub", "station", "new-pc", fmt.Sprint(c.number), "--stolen", "no", "--dir", hub.dir)
		return err, err == nil
	})
	district.enter("", "district sync")
}

var everySecond = waittest.Waiter{Timeout: testTimeout, Interval: time.Second}

// awaitBook waits until the station has fetched the records that its book lacks.
func (c *workingCommune) awaitBook(want string) {
	c.t.Helper()
	everySecond.For(c.t, "the book\n"+want, func() (any, bool) {
		c.sync()
		file := filepath.Join(c.t.TempDir(), "book.csv")
		if _, err := c.try("station", "export", "--out", file, "--dir", c.dir); err != nil {
			return err, false // the station closes its book to add those records
		}
		got, err := os.ReadFile(file)
		noError(c.t, err)
		return string(got), string(got) == want
	})
	c.page()
}

// signApril signs the month, and waits until every node has that edition.
func (c *workingCommune) signApril(edition int) {
	c.sign(c.page(), april, edition)
	c.sync()
	for _, n := range c.province.nodes {
		n.awaitOutput(fmt.Sprintf("hub report --period %s --station %d", april, c.number), fmt.Sprint("Đã ký, lần ", edition))
	}
}

// editionCommand returns the command line that prints one of the province's editions of April.
func editionCommand(edition int) string {
	return fmt.Sprintf("hub report --period %s --edition %d", april, edition)
}

// checkEdition checks an edition's births, by commune and in total, and that every node prints it alike.
// It returns the prints by format.
func (p *workingProvince) checkEdition(edition int, births map[string]int) map[string]string {
	for _, n := range p.nodes { // a follower may lag
		n.awaitOutput("hub editions list --year 2026", fmt.Sprintf("edition %d, ", edition))
	}
	wantBirths := func(flags string, want int) {
		var r report.Report
		line := editionCommand(edition) + flags + " --json"
		noError(p.t, json.Unmarshal([]byte(p.nodes[0].query(line)), &r))
		if got, ok := r.Total("births"); !ok || got.Incomplete || got.Value != want {
			p.t.Errorf("%s: got the births %+v, want a complete %d", line, got, want)
		}
	}
	total := 0
	for unit, n := range births {
		wantBirths(" --commune "+unit, n)
		total += n
	}
	wantBirths("", total)

	prints := make(map[string]string)
	for _, format := range []string{"text", "csv", "json", "pdf"} {
		prints[format] = p.nodes[0].query(editionCommand(edition) + " --format " + format)
	}
	p.wantEdition("after signing", edition, prints)
	return prints
}

// wantEdition checks that every node gives the prints that checkEdition has returned.
func (p *workingProvince) wantEdition(when string, edition int, prints map[string]string) {
	for format, want := range prints {
		for i, n := range p.nodes {
			if got := n.query(editionCommand(edition) + " --format " + format); got != want {
				p.t.Errorf("%s, edition %d as %s at node %d: got\n%.4000q\nwant\n%.4000q", when, edition, format, i+1, got, want)
			}
		}
	}
}
