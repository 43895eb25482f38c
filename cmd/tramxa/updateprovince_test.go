//go:build e2e && linux

package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phonetest"
	"tramxa/appliance/lib/waittest"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/browsertest"
	"tramxa/replication/replicationtest"
	"tramxa/service/node/process/config"
	"tramxa/service/node/recovery"
	"tramxa/service/node/station/commands"
	"tramxa/service/node/station/keylock"
	"tramxa/service/node/station/uplink"
)

// TestUpdateOfWorkingProvince updates a province of release 0.4.0 by the steps in CHANGELOG.md.
// Its signed reports and published files must not change, and a phone's unsent rows must arrive once.
// The province then uses a health post, the lock and a round.
//
//ci:versions
//ci:history
func TestUpdateOfWorkingProvince(t *testing.T) {
	longOnly(t)
	r := newReleases(t)
	old := r.earlier(t, "4ee154b")
	r.tramxa(t, "two", 2)
	bundle := r.bundle(t, 2, filepath.Join(r.dir, "two"))

	p := installWorkingProvince(t, r, old, 6)
	for _, c := range p.communes {
		c.recordAndSign(3) // release 0.4.0 publishes the sum of six, which later releases would hide
	}
	for _, period := range publishedPeriods {
		p.nodes[0].enter("", "hub opendata publish --incomplete "+period)
	}
	remote := p.communes[1]
	phone := p.pair(remote, "station phone invite blin", true)
	slip := phone.Slip(phone.Book.Areas[0].ID, phone.Book.Month)
	arrivals := []string{"Lò Văn Khoa", "Vi Đức Toàn", "Hà Minh Quang", "Cầm Bá Thước"}
	addArrival(phone.Phone, slip, 0, arrivals[0])
	phone.sendSlip(slip)
	addArrival(phone.Phone, slip, 1, arrivals[1])
	addArrival(phone.Phone, slip, 2, arrivals[2])
	before := p.documents()
	wantText(t, before[publishedMarch], ",births,6,exact")

	p.update(bundle)
	p.checkDocuments("after the update", before)

	// The app sends the whole slip again if it misses the receipt.
	slip.Done = true
	phone.sendSlip(slip)
	phone.sendSlip(slip)

	remote.enter("", "station post add Kép --user lan --areas 1")
	post := p.pair(remote, "station post invite 1", false)
	postSlip := post.Slip(slip.Area, slip.Month)
	addArrival(post.Phone, postSlip, 3, arrivals[3])
	postSlip.Done = true
	post.sendSlip(postSlip)
	phone.approveAndResend(slip)

	for _, c := range p.communes {
		c.lock()
		c.rebootLocked()
	}
	remote.wantOnce(arrivals)

	p.openRound()
	post.answerRound()
	p.collectRound(post, "Total", openingResidents+len(arrivals))
	p.checkDocuments("after using the new features", before)
}

// TestUpdateOfProvinceDuringRound updates a province of release 0.5.0 that has a locked station, an open
// round, and a phone with unsent rows and an unsent answer. It then recovers a station and takes a paper
// report. None of that may change a signed report or a published file.
//
//ci:versions
//ci:history
func TestUpdateOfProvinceDuringRound(t *testing.T) {
	longOnly(t)
	r := newReleases(t)
	old := r.earlier(t, "cf1fd5e5")
	r.tramxa(t, "two", 2)
	bundle := r.bundle(t, 2, filepath.Join(r.dir, "two"))

	p := installWorkingProvince(t, r, old, 7)
	hub, locked, remote := p.nodes[0], p.communes[0], p.communes[1]
	p.listThreeCommunes()
	for _, c := range p.communes {
		c.recordAndSign(5) // the sum of ten is neither hidden nor changed by rounding
	}
	for _, period := range publishedPeriods {
		hub.enter("", "hub opendata publish --incomplete "+period)
	}
	locked.lock()
	p.openRound()
	phone := p.pair(remote, "station phone invite blin", false)
	slip := phone.Slip(phone.Book.Areas[0].ID, phone.Book.Month)
	arrivals := []string{"Lò Văn Khoa", "Vi Đức Toàn", "Hà Minh Quang"}
	addArrival(phone.Phone, slip, 0, arrivals[0])
	phone.sendSlip(slip)
	phone.answerRound()
	addArrival(phone.Phone, slip, 1, arrivals[1])
	addArrival(phone.Phone, slip, 2, arrivals[2])
	before := p.documents()
	wantText(t, before[publishedMarch], ",births,10,")

	p.update(bundle)
	locked.rebootLocked()
	p.checkDocuments("after the update", before)

	slip.Done = true
	phone.sendSlip(slip)
	phone.approveAndResend(slip)
	remote.wantOnce(arrivals)
	p.collectRound(phone, "Total *", openingResidents+len(arrivals)) // the third commune has no station

	book := locked.export()
	locked.replacePC()
	if got := locked.export(); got != book {
		t.Errorf("the recovered book: got\n%s\nwant\n%s", got, book)
	}
	locked.rebootLocked()
	p.checkDocuments("after the recovery", before)

	// The third commune adds nine births to the stations' ten.
	hub.enter("", "hub paper enter 23768 1=9 1.1=5 --period 2026-03")
	for _, n := range p.nodes {
		n.awaitOutput("hub figures --period 2026-03", `(?m)Births; in the report: 19$`)
	}
	p.checkDocuments("after the paper report", before)
}

const (
	publishedMarch = "node 1: /chia-se/du-lieu-mo/2026-03.csv" // a key in the result of documents
	waterRound     = "tinh-nuoc"
)

var (
	signedPeriods    = []string{"2025-12", "2026-03", "2026-Q1"} // the layout changes in 2026
	publishedPeriods = []string{"2025", "2026-03", "2026-Q1"}
	givenNames       = strings.Fields("An Bình Châu Dương Giang Hải Khánh Linh Minh Ngọc Phương Thanh")
	openingResidents = 2 * 2 * len(givenNames) // of both communes, whose births and deaths cancel out
)

// A workingProvince has three hub nodes, a district and two communes, each under its own launcher.
// The second commune reaches only the district.
type workingProvince struct {
	t        *testing.T
	level    uint8 // data level before the update
	nodes    []*installed
	pages    []string // the nodes' addresses
	district *installed
	communes []*workingCommune
	site     phonetest.Site
	queries  []string // further hub commands whose output counts among the documents
}

// A workingCommune is a station of a workingProvince.
type workingCommune struct {
	*installed
	province           *workingProvince
	number             int
	unit, recoveryCode string
	server             string // an address through which it joined
	area               population.ID
	households         [][]population.ID // the IDs of each household, its woman and her father
}

func installWorkingProvince(t *testing.T, r *releases, program string, level uint8) *workingProvince {
	free := func() string { return replicationtest.FreeAddress(t) }
	p := &workingProvince{t: t, level: level, pages: []string{free(), free(), free()}}
	authority, links, phones, port := filepath.Join(t.TempDir(), "authority.key"), []string{free(), free(), free()}, free(), free()
	var peers string
	for i, link := range links {
		peers += fmt.Sprintf(" --peer n%d=%s,%s", i+1, free(), link)
	}
	cert, key := browsertest.IssueCertificate(t, 90, publicName)
	for i, site := range []string{phones, free(), free()} {
		n := r.machine(t, program, true)
		pem := n.file("site.pem", string(cert)+string(key))
		n.enter("", fmt.Sprintf("hub init --id n%d --page %s --phones %s --phones-name %s:443 %s", i+1, p.pages[i], site, publicName, peers),
			"--ca", authority, "--phones-cert", pem, "--phones-key", pem)
		n.start()
		p.nodes = append(p.nodes, n)
	}
	dial := func(context.Context, string, string) (net.Conn, error) { return net.Dial("tcp", phones) }
	p.site = phonetest.Site{URL: "https://" + publicName,
		Client: &http.Client{Transport: &http.Transport{DialContext: dial, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true}}}
	releasedProvince{nodes: p.nodes}.awaitLevel(p.level)
	hub := p.nodes[0]
	hub.enter("", "hub backup code --ca", authority)

	// Nothing listens at the public address, so a station reaches only the servers through which it joined.
	hub.enter("", "hub addresses set "+free())
	var invitation struct{ Code string }
	hub.decode(&invitation, "hub districts invite --name Pleiku --address "+port)
	p.district = r.machine(t, program, false)
	p.district.enter("", fmt.Sprintf("district init %s --hub %s --stations %s --listen 127.0.0.1:0", invitation.Code, strings.Join(links, ","), port))
	p.district.enter(relayPassword, "district operator add lan --name Lan --factor=false")
	p.district.start()
	p.district.until(testTimeout, anyone)

	for i, through := range []string{strings.Join(links, ","), port} {
		c := &workingCommune{installed: r.machine(t, program, false), province: p, number: i + 1, unit: []string{"23764", "23767"}[i]}
		hub.decode(&invitation, "hub invite --unit "+c.unit)
		var joined commands.JoinResponse
		c.decode(&joined, fmt.Sprintf("station join %s --hub %s --listen 127.0.0.1:0", invitation.Code, through))
		c.recoveryCode = joined.RecoveryCode
		c.server, _, _ = strings.Cut(through, ",")
		c.enter(relayPassword, "station user add lan --name Lan --role head")
		c.enter(relayPassword, "station user add blin --name Blin --role collaborator")
		c.start()
		c.until(testTimeout, anyone)
		p.communes = append(p.communes, c)
	}
	return p
}

// listThreeCommunes gives the hub and its stations a list with a third commune, 23768, which has no station.
func (p *workingProvince) listThreeCommunes() {
	hub := p.nodes[0]
	hub.enter("", "hub units import", hub.file("communes.csv", "province_code,province,commune_code,kind,name\n"+
		"52,Gia Lai,23764,Xã,Ia Grai\n52,Gia Lai,23767,Xã,Ia Hrung\n52,Gia Lai,23768,Xã,Ia Krái\n"))
	p.district.enter("", "district sync")
	for _, c := range p.communes {
		c.sync()
	}
}

// enter runs a command line on the machine's directory. Like an administrator, it starts the package's
// program, which passes the command on to a confirmed update. Only args may contain spaces.
func (s *installed) enter(input, line string, args ...string) string {
	s.t.Helper()
	return s.enterWith(s.program, input, line, args...)
}

// query runs a command line in the service's own program. That is faster than enter, where the
// package's program hashes the update each time.
func (s *installed) query(line string) string {
	s.t.Helper()
	return s.enterWith(s.until(testTimeout, anyone).file, "", line)
}

func (s *installed) enterWith(program, input, line string, args ...string) string {
	s.t.Helper()
	cmd := exec.Command(program, slices.Concat(strings.Fields(line), args, []string{"--dir", s.dir})...)
	var stderr strings.Builder
	cmd.Stdin, cmd.Stderr = strings.NewReader(input+"\n"), &stderr
	out, err := cmd.Output()
	if err != nil {
		s.t.Fatalf("%s: got %v, want success\n%s%s", line, err, out, &stderr)
	}
	return string(out)
}

// decode runs a command line and decodes its JSON output into v.
func (s *installed) decode(v any, line string) {
	s.t.Helper()
	noError(s.t, json.Unmarshal([]byte(s.enter("", line+" --json")), v))
}

// awaitOutput waits until the output of a command line matches the pattern.
func (s *installed) awaitOutput(line, pattern string) {
	s.t.Helper()
	re := regexp.MustCompile(pattern)
	waiter := waittest.Waiter{Timeout: testTimeout, Interval: 200 * time.Millisecond}
	waiter.For(s.t, "output of "+line+" that matches "+pattern, func() (any, bool) {
		got := s.query(line)
		return got, re.MatchString(got)
	})
}

// sync waits until the hub has the station's records, and checks which way they went.
func (c *workingCommune) sync() {
	c.t.Helper()
	var result uplink.SyncResult
	waiter.Until(c.t, "a sync", func() bool {
		out, err := c.try("station", "sync", "--json", "--dir", c.dir)
		return err == nil && json.Unmarshal(out, &result) == nil
	})
	if got, want := result.District != nil, c.number == 2; got != want {
		c.t.Fatalf("station %d: got a sync through the district %t, want %t", c.number, got, want)
	}
}

// recordAndSign opens a book with a woman and her father in each household, records n births and n deaths,
// and signs a quarter.
func (c *workingCommune) recordAndSign(n int) {
	c.area = c.record(`"kind":"area_defined","number":1,"unit":%s,"hamlet":"Làng Kép","collaborator":2,"date":"2025-12-01"`, c.unit).IDs[0]
	for i, name := range givenNames {
		c.households = append(c.households, c.record(`"kind":"household_opened","area":"%s","number":"%d","type":"family","date":"2025-12-01","members":[`+
			`{"relation":1,"name":"%s Thị %s","sex":"female","born":"%d-04-02","ethnicity":1,"marital":4,"residence":1},`+
			`{"relation":4,"name":"%[3]s Văn %s","sex":"male","born":"%[6]d-06-09","ethnicity":1,"marital":4,"residence":1}]`, c.area, i+1, c.family(), name, 1990+i, 1955+i).IDs)
	}
	for i, ids := range c.households[:n] {
		c.recordBirth(i, fmt.Sprint("2026-03-1", i))
		c.record(`"kind":"death","person":"%s","date":"2026-03-20","place":1`, ids[2])
	}
	head := c.page()
	for _, period := range []string{"2025-12", "2026-01", "2026-02", "2026-03", "2026-Q1"} {
		c.sign(head, period, 1)
	}
	c.sync()
	for _, node := range c.province.nodes { // a follower may lag
		node.awaitOutput(fmt.Sprint("hub report --period 2026-Q1 --station ", c.number), "Đã ký, lần 1")
	}
}

func (c *workingCommune) family() string { return []string{"Trần", "Đỗ"}[c.number-1] }

// record records an entry with the formatted JSON fields.
func (c *workingCommune) record(format string, args ...any) commands.RecordResult {
	var result commands.RecordResult
	line := `{"entry":{` + fmt.Sprintf(format, args...) + `},"confirm":[{"rule":"D04","reason":"sổ cũ"}]}`
	noError(c.t, json.Unmarshal([]byte(c.enter(line, "station record --as lan")), &result))
	return result
}

// recordBirth records a son of the woman in the household with index i.
func (c *workingCommune) recordBirth(i int, day string) commands.RecordResult {
	ids := c.households[i]
	return c.record(`"kind":"birth","household":"%s","order":1,"place":1,"weight":3100,`+
		`"child":{"relation":3,"name":"%s Gia %s","sex":"male","born":"%s","ethnicity":1,"residence":1,"mother":"%s"}`, ids[0], c.family(), givenNames[i], day, ids[1])
}

// sign signs a period on the head's page, and checks that this gives the edition.
func (c *workingCommune) sign(head *clerkAtPC, period string, edition int) {
	c.t.Helper()
	form := url.Values{}
	for _, m := range hiddenField.FindAllStringSubmatch(head.get("/thang/khoa?ky="+period), -1) {
		form.Add(m[1], html.UnescapeString(m[2]))
	}
	head.post("/thang/khoa", form)
	wantText(c.t, c.enter("", "station report --period "+period), fmt.Sprint("Đã ký, lần ", edition))
}

// documents returns the signed reports and published files of every station and node, by name.
func (p *workingProvince) documents() map[string]string {
	all := make(map[string]string)
	for _, period := range signedPeriods {
		for _, c := range p.communes {
			for _, format := range []string{"--csv", "--json"} {
				report := fmt.Sprintf("report --period %s %s", period, format)
				all[fmt.Sprintf("station %d: %s", c.number, report)] = c.query("station " + report)
				report += fmt.Sprint(" --station ", c.number)
				for i, n := range p.nodes {
					all[fmt.Sprintf("node %d: %s", i+1, report)] = n.query("hub " + report)
				}
			}
		}
	}
	for _, period := range publishedPeriods {
		for i, address := range p.pages {
			public, path := newClerkAtPC(p.t, address), "/chia-se/du-lieu-mo/"+period+".csv"
			public.waitFor(path)
			all[fmt.Sprintf("node %d: %s", i+1, path)] = public.get(path)
		}
	}
	for _, line := range p.queries {
		for i, n := range p.nodes {
			all[fmt.Sprintf("node %d: %s", i+1, line)] = n.query(line)
		}
	}
	return all
}

func (p *workingProvince) checkDocuments(when string, want map[string]string) {
	got := p.documents()
	for _, name := range slices.Sorted(maps.Keys(want)) {
		if got[name] != want[name] {
			p.t.Errorf("%s, %s: got\n%s\nwant\n%s", when, name, got[name], want[name])
		}
	}
}

// update follows CHANGELOG.md and docs/releasing.md, but confirms each trial instead of waiting three minutes.
func (p *workingProvince) update(bundle string) {
	hub := p.nodes[0]
	hub.enter("", "hub backup --to", p.t.TempDir())
	hub.enter("", "hub token list")
	hub.do("update", "check", "--from", bundle, "--base", string(hub.base))
	for _, n := range p.nodes {
		n.update(bundle)
		releasedProvince{nodes: p.nodes}.awaitLevel(p.level)
	}
	hub.enter("", "hub finalize")
	releasedProvince{nodes: p.nodes}.awaitLevel(register.MaxLevel())

	for _, c := range p.communes {
		c.enter("", "station backup now")
		c.sync()
	}
	staff, heads := p.district.page(), []*clerkAtPC{p.communes[0].page(), p.communes[1].page()}
	hub.enter("", "hub release publish", bundle)
	hub.enter("", "hub release ring 2 3")
	p.district.updateOnPage(staff)
	p.district.enter("", "district sync")
	state := "ready"
	if p.level == register.MaxLevel() {
		state = ""
	}
	for i, c := range p.communes {
		c.updateOnPage(heads[i])
		c.sync()
		c.waitForLevel(p.level, state)
	}
	hub.enter("", "hub finalize --stations")
	p.district.enter("", "district sync")
	for _, c := range p.communes {
		c.sync()
		c.waitForLevel(register.MaxLevel(), "")
		wantText(p.t, c.page().get("/tinh-hai-lan"), "Các báo cáo đã ký khớp với sổ")
	}
	var district commands.FinalizeResponse
	noError(p.t, json.Unmarshal(p.district.do("update", "finalize", "--json", "--base", string(p.district.base)), &district))
	if district.Level != register.MaxLevel() {
		p.t.Errorf("the district's level: got %d, want %d", district.Level, register.MaxLevel())
	}
}

// updateOnPage presses the two update buttons until the hub's release runs, and confirms it.
func (s *installed) updateOnPage(c *clerkAtPC) {
	s.t.Helper()
	s.until(testTimeout, func(now *serving) bool {
		if strings.HasPrefix(now.file, s.base.App()) {
			return true
		}
		_ = now.Call(s.t.Context(), http.MethodPost, "/v1/sync", nil, nil, io.Discard) // a district passes on the offer in a sync
		c.pressUpdate("kiem-tra")
		c.pressUpdate("ap-dung")
		time.Sleep(time.Second)
		return false
	})
	s.runs(testTimeout, "two")
	s.do("update", "confirm", "--base", string(s.base))
}

// A pairedDevice is a collaborator's phone or a post's browser. It uses the hub's mailboxes.
type pairedDevice struct {
	*phonetest.Phone
	commune *workingCommune
}

// pair pairs a device by the code that the invite command prints, and downloads its book.
func (p *workingProvince) pair(c *workingCommune, invite string, oldApp bool) pairedDevice {
	var invited commands.PhoneInvitation
	c.decode(&invited, invite)
	var invitation phonemsg.Invitation
	waiter.Until(p.t, "the invitation at the hub", func() bool {
		c.sync()
		var err error
		invitation, err = p.site.FetchInvitation(p.t.Context(), invited.Code)
		return err == nil
	})
	phone, err := phonetest.New(invitation)
	noError(p.t, err)
	phone.OldApp = oldApp
	noError(p.t, p.site.Join(p.t.Context(), phone))
	d := pairedDevice{phone, c}
	d.send(d.Hello("Nokia"))
	d.await("the book", func() bool { return d.Book != nil })
	return d
}

func (d pairedDevice) send(message []byte, err error) {
	c := d.commune
	noError(c.t, err)
	noError(c.t, c.province.site.Post(c.t.Context(), d.Phone, message))
}

// await reads the station's messages until ok returns true.
func (d pairedDevice) await(what string, ok func() bool) {
	c := d.commune
	c.t.Helper()
	waiter.Until(c.t, what, func() bool {
		c.sync()
		_, err := c.province.site.Fetch(c.t.Context(), d.Phone)
		noError(c.t, err)
		return ok()
	})
}

// sendSlip sends s and waits until the station acknowledges that message.
func (d pairedDevice) sendSlip(s *phonetest.Slip) {
	d.commune.t.Helper()
	d.send(d.Send(s))
	d.await("the slip's receipt", func() bool {
		status := d.Status(s.Area, s.Month)
		return status != nil && status.Last == s.Last && status.Letter == d.Last
	})
}

// approveAndResend approves s at the station and sends it again, as an app does that missed the receipt.
func (d pairedDevice) approveAndResend(s *phonetest.Slip) {
	c := d.commune
	wantText(c.t, c.page().post(fmt.Sprintf("/phieu-thu-tin/%s/%s", s.Month, s.Area), url.Values{"viec": {"duyet"}}), "Đã duyệt")
	d.await("the approval", func() bool { return d.Status(s.Area, s.Month).State == phonemsg.Approved })
	d.sendSlip(s)
}

// addArrival adds a row for a man who joins the household with index i.
func addArrival(p *phonetest.Phone, s *phonetest.Slip, i int, name string) {
	p.Put(s, fmt.Sprint("row", i), 4, url.Values{"ho": {fmt.Sprint(i + 1)}, "date": {"1"}, "member.name": {name}, "member.relation": {"8"},
		"member.sex": {"male"}, "member.born": {fmt.Sprint("15/03/", 1980+3*i)}, "member.ethnicity": {"1"}, "member.marital": {"1"}})
}

// export returns the book as CSV.
func (c *workingCommune) export() string {
	file := filepath.Join(c.t.TempDir(), "book.csv")
	c.enter("", "station export --out", file)
	book, err := os.ReadFile(file)
	noError(c.t, err)
	return string(book)
}

func (c *workingCommune) wantOnce(names []string) {
	c.t.Helper()
	book := c.export()
	for _, name := range names {
		if got := strings.Count(book, name); got != 1 {
			c.t.Errorf("got %s %d times in the book, want once", name, got)
		}
	}
}

// replacePC recovers the station on a blank PC, from only the hub and the earlier release's recovery code.
func (c *workingCommune) replacePC() {
	c.sync()
	c.powerCut()
	keylock.Forget(c.keyFile())
	c.province.nodes[0].enter("", fmt.Sprintf("hub station new-pc %d --stolen no", c.number))
	c.recoverOnBlankPC()
	c.start()
	c.page()
	c.sync()
}

// recoverOnBlankPC moves c to a new machine, and recovers its book from the server through which it joined.
func (c *workingCommune) recoverOnBlankPC() (result recovery.Result) {
	c.installed = c.releases.machine(c.t, filepath.Join(c.releases.dir, "two"), false)
	password := strings.TrimSpace(relayPassword)
	// The port is fixed, because a station that fetches missing records listens again without printing its address.
	line := fmt.Sprintf("recover --station %d --hub %s --listen %s --json", c.number, c.server, replicationtest.FreeAddress(c.t))
	out := c.enter(c.recoveryCode+"\n"+password+"\n"+password, line)
	noError(c.t, json.Unmarshal([]byte(out), &result))
	key := c.keyFile()
	c.t.Cleanup(func() { keylock.Forget(key) })
	return result
}

func (c *workingCommune) keyFile() string {
	settings, err := config.ReadStation(c.dir)
	noError(c.t, err)
	return settings.Key
}

// lock locks the register with the earlier release's recovery code.
func (c *workingCommune) lock() {
	key := c.keyFile()
	c.t.Cleanup(func() { keylock.Forget(key) })
	c.enter(c.recoveryCode, "station lock on --same-disk")
}

// rebootLocked checks that the register is locked after a power cut, and that the head's password opens it.
func (c *workingCommune) rebootLocked() {
	c.powerCut()
	keylock.Forget(c.keyFile())
	c.start()
	c.runs(testTimeout, "two")
	wantText(c.t, c.browser("/dang-nhap").get("/"), "đang khóa. Trưởng trạm")
	_, err := c.try("station", "export", "--out", filepath.Join(c.t.TempDir(), "book.csv"), "--dir", c.dir)
	wantText(c.t, fmt.Sprint(err), "the station is locked")
	c.page()
	c.sync()
	c.province.nodes[0].awaitOutput(fmt.Sprint("hub station --json ", c.number), `"lock":"on"`)
}

// openRound asks all residents one question. Two answer in a file at the first commune.
func (p *workingProvince) openRound() {
	hub, direct := p.nodes[0], p.communes[0]
	hub.enter("", "hub round publish-form --title Nước --question subject=persons --closes 31/12/2099 nuoc",
		hub.file("form.csv", "type,name,label\ninteger,lit,Mỗi ngày dùng mấy lít?\n"))
	direct.sync()
	direct.awaitOutput("station round list", waterRound)
	direct.enter("", "station round import "+waterRound,
		direct.file("answers.csv", "Họ và tên,Giới tính,Ngày sinh,lit\nTrần Thị An,Nữ,02/04/1990,10\nTrần Thị Bình,Nữ,02/04/1991,20\n"))
	direct.sync()
	p.district.enter("", "district sync")
}

// answerRound saves one answer on the device without sending it.
func (d pairedDevice) answerRound() {
	d.await("the roll", func() bool { return len(d.Book.Areas[0].Rolls[waterRound]) > 0 })
	today, err := population.ParseDate(d.Book.Made)
	noError(d.commune.t, err)
	d.Answer(waterRound, phonemsg.Answer{Subject: d.Book.Areas[0].Households[0].Head, State: population.StateAnswered, Day: today,
		Values: map[string]string{"lit": "60"}})
}

// collectRound sends the device's answer, and waits until every node counts all three answers in the rows with the label.
func (p *workingProvince) collectRound(d pairedDevice, label string, residents int) {
	messages, err := d.SendAnswers()
	noError(p.t, err)
	d.send(messages[0], nil)
	d.await("the answer's receipt", func() bool { return len(d.Receipts) > 0 })
	d.commune.sync()
	for _, n := range p.nodes {
		want := fmt.Sprintf(`(?ms)^%s +3 +90 +30\.00$.*^%[1]s +%d +%d +3 `, regexp.QuoteMeta(label), residents, residents-3)
		n.awaitOutput("hub round show "+waterRound, want)
	}
}
