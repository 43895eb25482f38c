package sim

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/recovery/rescue"
	"tramxa/appliance/store"
	"tramxa/cmd/fieldsim/sim/model"
	"tramxa/service/machine"
	"tramxa/service/node/pc"
	"tramxa/service/node/process/clockctl"
	"tramxa/service/node/process/config"
	"tramxa/service/node/recovery"
	"tramxa/service/node/recovery/diagnosis"
	"tramxa/service/node/station"
	"tramxa/service/node/station/commands"
)

// users has the role of each login at a station. The head is user 1, and the collaborators are 2 and 3.
var users = []struct{ login, name, role string }{
	{head, "Trạm Trưởng", "head"}, {"blin", "Cộng Một", "collaborator"}, {"hoa", "Cộng Hai", "collaborator"},
	{"minh", "Viên Chức", "officer"}, {"tuan", "Kỹ Thuật", "technician"}, {"kiem", "Kiểm Tra", "auditor"},
}

// A commune is a book and the station that keeps it.
type commune struct {
	*model.Book
	w         *world
	number    int
	config    config.Station
	dir       string
	cables    [3]cable // to each hub node
	disk      *disk
	skew      time.Duration // of the PC's clock
	era       int           // of the hub when the station last delivered
	ward      bool          // the commune has been renamed
	merged    time.Time     // the day on which the commune merged with the next one
	shared    time.Time     // the day of its first merger with any commune
	divided   bool          // the book spans two communes
	staleRows int           // the number of rows that stale lists have had
	faulty    bool          // the disk is low or about to stop
	stop      func()        // nil if the station is stopped
	ended     chan error
	sessions  map[string]*session // of the users who have a password on this PC
	slips     map[string]bool     // the addresses of those that were filled in
	courier   [][]byte            // files on their way to the hub
	replies   [][]byte            // and back

	// In a clerk's story:
	events                []*model.Entry              // what has happened
	eventDays             map[*model.Person]time.Time // of each household's last event
	distinct              []model.Entry               // reports that she declares to be other events, if a page asks
	doubled               []*model.Person             // may have the rows of two merged records
	lastPhone             *device                     // sent the last report, or nil
	tasks                 []*task
	listed                map[string][]row // the persons before the first event
	spousesIn, spousesOut int              // persons who have moved on their wedding day

	code       backups.RecoveryCode
	newSheet   bool      // the backups are from before code
	driveDay   time.Time // of the last backup to the drive
	driveSaved uint64

	backup      string // the folder of the last one
	backupSaved uint64
	replaced    *replacement // nil unless a restored PC waits for the province
}

// A replacement describes the time when a PC was lost.
type replacement struct {
	era     int      // of the hub when the old PC last delivered
	acked   uint64   // what the old PC showed as received by the hub
	onDrive uint64   // the records on the backup drive, which moves to the new PC
	entries int      // the length of the book
	courier [][]byte // the old PC's files
}

func (c *commune) String() string { return fmt.Sprint("station ", c.number) }

func (c *commune) direct() bool { return c.number != 3 }

func (w *world) createStation(number int, b *model.Book, upgrade bool) *commune {
	c := &commune{Book: b, w: w, number: number, dir: w.newNodePath(fmt.Sprint("station", number)), sessions: make(map[string]*session), slips: make(map[string]bool)}
	c.eventDays = make(map[*model.Person]time.Time)
	// The station sends only when it starts or is told to, so that the story decides what the hub has.
	c.config = config.Station{Listen: w.freeAddress(), Name: "Trạm y tế xã " + b.Name, HubPin: w.hub.pin.String(), Key: c.dir + ".key", Reserve: 64, Gather: "4h"}
	c.config.Backup = []string{w.newPath(driveName)}
	check(os.Mkdir(c.drive(), 0o700))
	for i, n := range w.hub.nodes {
		if c.direct() {
			c.config.Hub = append(c.config.Hub, w.forward(&c.cables[i], n.config.Link))
		}
	}
	if upgrade {
		c.runOldStation()
	} else {
		must(config.InitStation(c.dir, c.config, uint32(number), uint32(number), b.Code))
	}
	c.printSheet()
	w.atHub("POST /v1/stations", must(vfs.ReadFile(vfs.OS, filepath.Join(c.dir, config.RegistrationFile), 1<<20)))
	w.cleanup = append(w.cleanup, c.shutDown)
	return c
}

// open starts a new station, adds its users and imports its list.
func (c *commune) open(upgrade bool) {
	c.start()
	c.setDistrict()
	c.w.await(ruleStuck, func() string { return c.sync() })
	for _, u := range users {
		if !upgrade || u.login != head {
			c.command("POST /v1/users", commands.UserRequest{Login: u.login, Name: u.name, Role: u.role, Password: password})
		}
		c.sessions[u.login] = c.newSession(u.login)
	}
	if !upgrade {
		c.command("POST /v1/import?as=lan&date="+c.Opened.Format(time.DateOnly), csvOf(c.List))
	}
	for area := 1; area <= model.Areas; area++ {
		if !c.assign(area, area, c.Opened) {
			c.as(head).Fail("cannot assign an area")
		}
	}
}

func (c *commune) setDistrict() {
	if !c.direct() {
		c.command("POST /v1/district", []byte(c.w.district.address))
	}
}

func csvOf(rows [][]string) []byte {
	var b bytes.Buffer
	check(csv.NewWriter(&b).WriteAll(rows))
	return b.Bytes()
}

// start runs the station as 'station run' does, and waits for its pages.
func (c *commune) start() {
	w, d := c.w, newDisk()
	p := &station.Process{Dir: c.dir, Out: io.Discard, Log: w.log, Recent: diagnosis.NewRecentLog(), PC: must(pc.Open(c.dir, machine.Facts{}, w.log))}
	p.Adjust = c.adjust(d)
	// Warnings about the machine's real clock, or about a story's many restarts, would hide every false tick.
	p.PC.RecordStart(time.Time{})
	p.PC.Observe(machine.Stopped{})
	ctx, stop := context.WithCancel(context.WithoutCancel(w.ctx))
	ended := make(chan error, 1)
	c.disk, c.faulty, c.stop, c.ended = d, false, stop, ended
	go func() { ended <- p.Run(ctx, nil); close(ended) }()
	c.awaitPages()
	w.started = time.Now()
}

// adjust returns a function that gives a station the disk d, the PC's present clock and small caches.
func (c *commune) adjust(d *disk) func(*appliance.Options) {
	skew := c.skew
	return func(o *appliance.Options) {
		o.FS, o.Ballast, o.Built, o.Now = d, -1, opened, func() time.Time { return c.w.now().Add(skew) }
		o.View = store.ViewOptions{BlockCache: 2 << 20, IndexCache: 1 << 20}
	}
}

// awaitPages waits while the station opens or rejoins.
func (c *commune) awaitPages() {
	c.w.await(ruleStart, func() string {
		select {
		case err := <-c.ended:
			violate(ruleStart, "%s has stopped: %v", c, err)
		default:
		}
		res, err := http.Get("http://" + c.config.Listen + "/dang-nhap")
		if err != nil {
			return err.Error()
		}
		res.Body.Close()
		if res.StatusCode != http.StatusOK {
			return fmt.Sprintf("%s: got status %d, want the login page", c, res.StatusCode)
		}
		return ""
	})
}

func (c *commune) shutDown() {
	if c.stop != nil {
		c.stop()
		<-c.ended
		c.stop = nil
	}
}

// kill stops the station's writes, and then the station.
func (c *commune) kill() {
	c.disk.stopAfter(0)
	c.shutDown()
}

func (c *commune) command(route string, body any) []byte {
	return c.w.insist(func() string { return c.dir }, route, body)
}

func (c *commune) status() commands.Status {
	return decode[commands.Status](c.command("GET /v1/status", nil))
}

func (c *commune) newSession(login string) *session {
	s := newSession(c.config.Listen, login)
	s.broken = func() bool { return c.faulty }
	return s
}

// as returns a user's session. A restored PC has no passwords, so it sets one first.
func (c *commune) as(login string) *session {
	if c.sessions[login] == nil {
		c.command("POST /v1/password", commands.UserRequest{Login: login, Password: password})
		c.sessions[login] = c.newSession(login)
	}
	return c.sessions[login]
}

// add notes a confirmed save in the model.
func (c *commune) add(e model.Entry) *model.Entry {
	e.Saved = c.status().Saved
	if e.Day.IsZero() {
		e.Day = c.w.today
	}
	if e.Kind == model.Method || e.Kind == model.InUse || e.Kind == model.Pregnancy {
		e.Person.HasHealthData = true
	}
	return c.Add(e)
}

// A row is a living person in a station's book.
type row struct{ id, area, household string }

// rows returns the station's living persons by name, visitors too.
func (c *commune) rows() map[string][]row {
	q := url.Values{"question": {"subject=persons&residence=1,2,3,4,5,unknown"}, "list": {"true"}, "show": {"name", "id", "area", "household"}, "purpose": {"work"}, "as": {head}}
	var list struct{ Rows [][]string }
	check(json.Unmarshal(c.command("GET /v1/query?"+q.Encode(), nil), &list))
	rows := make(map[string][]row)
	for _, r := range list.Rows {
		rows[r[0]] = append(rows[r[0]], row{r[1], strings.TrimPrefix(r[2], "Địa bàn "), r[3]})
	}
	return rows
}

// find returns the rows of a living person. A station that distrusts its clock may answer for a day before
// she was entered, so the user then gives it the date, as its pages ask.
func (c *commune) find(p *model.Person) []row {
	if rows := c.rows()[p.Name]; len(rows) > 0 {
		return rows
	}
	var status clockctl.Status
	check(json.Unmarshal(c.command("GET /v1/clock", nil), &status))
	if status.Trusted || !status.Time.Before(c.w.today) {
		return nil
	}
	c.command("POST /v1/clock?set="+url.QueryEscape(c.w.today.Format(time.DateOnly)+" 09:00"), nil)
	return c.rows()[p.Name]
}

// row returns a person who is in the book according to the model.
func (c *commune) row(p *model.Person) row {
	rows := c.find(p)
	if len(rows) == 0 {
		violate(ruleSaved, "%s: got no record of %s, want %d", c, p.Name, c.Record(p).Count)
	}
	return rows[0]
}

func (c *commune) backUp() {
	c.backup, c.backupSaved = c.w.newPath("backup"), c.status().Saved
	c.command("POST /v1/backup?to="+c.backup, nil)
}

// restore replaces the PC by a new one, and installs the last backup there. The station takes later saves from its drive.
func (c *commune) restore() {
	c.replaced = &replacement{era: c.era, acked: c.status().Acked, entries: len(c.Entries), courier: c.courier}
	c.kill()
	if c.replaced.onDrive = c.recordsOnDrive(); c.replaced.onDrive < c.driveSaved {
		violate(ruleSaved, "%s: got %d records on its drive, want the %d of its last backup", c, c.replaced.onDrive, c.driveSaved)
	}
	c.w.ahead.Add(int64(30 * time.Second)) // the hub tells the two PCs' files apart by their times
	for _, e := range c.Entries {
		e.Hidden = e.Saved > max(c.backupSaved, c.replaced.onDrive)
	}
	keys := must(store.ReadKeys(vfs.OS, c.config.Key))
	c.dir, c.skew, c.courier, c.sessions = c.w.newNodePath(fmt.Sprint("station", c.number)), 0, nil, make(map[string]*session)
	c.config.Key = c.dir + ".key"
	target := rescue.Target{Dir: c.dir, KeyFile: c.config.Key}
	if _, err := recovery.Install(c.w.ctx, must(recovery.FindBackup(c.backup, 0)), keys, c.config, nil, target); err != nil {
		violate(ruleStart, "restore %s: %v", c, err)
	}
	c.start()
	c.setDistrict()
}
