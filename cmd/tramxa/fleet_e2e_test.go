//go:build e2e

package main

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"html"
	"io"
	"math/rand/v2"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/localui/districtpages"
	"tramxa/replication/docstore"
	"tramxa/replication/health"
	"tramxa/replication/hub"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/replication/province/fleet"
	"tramxa/replication/province/submissions"
	"tramxa/replication/replicationtest"
	"tramxa/replication/spoke"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/control"
	"tramxa/service/update"
)

// A simulatedPC is a station without records that reports its health.
type simulatedPC struct {
	health.Record
	old     bool          // its version sends no record
	clone   bool          // a second PC calls too
	relayed time.Duration // if not 0, its last file reached a district this long ago
}

// TestFleetRanksPlantedTroubles sends the records of 135 stations over links and in files, and reads the
// page, its export and the command.
func TestFleetRanksPlantedTroubles(t *testing.T) {
	t.Parallel()
	const day, system = 24 * time.Hour, "Debian 13 (6.12.48)"
	now := time.Now()
	planted := []struct {
		problem, vi, en string
		plant           func(*simulatedPC)
	}{
		{"disk_failing", "mang ổ đĩa mới đến thay", "replace the disk", func(p *simulatedPC) { p.Smart = "failing" }},
		{"damaged", "Lấy lại từ bản sao lưu", "restore the files", func(p *simulatedPC) { p.Damaged = 3 }},
		{"disk_full", "Nhờ xóa phim", "cannot write", func(p *simulatedPC) { p.FreeMB, p.Warnings = 300, []string{"space.full"} }},
		{"other", "Một máy khác có khóa", "Another PC", func(p *simulatedPC) { p.clone = true }},
		{"silent", "máy có bật, có mạng không", "is the PC on", func(p *simulatedPC) {
			p.relayed, p.Backup, p.External = 20*day, now.Add(-21*day), now.Add(-21*day)
		}},
		{"no_backup", "để máy bật cho đến khi sao xong", "until a backup has finished", func(p *simulatedPC) { p.Backup, p.External = time.Time{}, time.Time{} }},
		{"backup_old", "không sao lưu được", "makes no backup", func(p *simulatedPC) { p.Backup = now.Add(-12 * day) }},
		{"clock", "thay pin CMOS", "CMOS battery", func(p *simulatedPC) { p.Warnings = []string{"cmos"} }},
		{"power_cuts", "bộ lưu điện", "UPS", func(p *simulatedPC) { p.PowerCuts, p.Warnings = 6, []string{"unclean"} }},
		{"unreported", "cập nhật chương trình", "Update the program", func(p *simulatedPC) { p.old = true }},
	}
	dir, n, _ := loneHub(t, update.Trust{})
	pcs, places := make([]simulatedPC, 135), rand.New(rand.NewPCG(28, 1)).Perm(135)
	for i := range pcs {
		pcs[i].Record = health.Record{Backup: now.Add(-9 * time.Hour), BackupPlace: "stick", External: now.Add(-9 * time.Hour), FreeMB: 40000, Smart: "good"}
		pcs[i].System = system
	}
	for i, p := range planted {
		p.plant(&pcs[places[i]])
	}
	const name = `=1+1 <b>"Ia O"</b>`
	contacts := map[string]submissions.Contact{}
	for i := range pcs {
		contacts[fmt.Sprint(23001+i)] = submissions.Contact{Name: "Trần Thị Lan", Phone: fmt.Sprintf("0900000%03d", i+1)}
	}
	noError(t, submissions.SetContacts(t.Context(), n.Hub, contacts))
	for i, pc := range pcs {
		s := replicationtest.NewStation(journal.Station(i+1), 1)
		s.SetGenesis(uint32(100+i), fmt.Sprint(23001+i), now)
		if i+1 == 7 { // loneHub has taken this number
			s = replicationtest.NewStation(1007, 1)
			s.SetGenesis(1007, "23007", now)
		}
		title := fmt.Sprint("Trạm y tế xã Ia Mơ ", i+1)
		if i == places[0] {
			title = name
		}
		noError(t, n.RegisterStation(t.Context(), s.Registration(), title))
		noError(t, docstore.Write(t.Context(), n.Hub, docstore.Collection[map[string]any]("sealed-keys").Set(fmt.Sprint(s.Origin.Station), map[string]any{"at": now})))
		pc.report(t, n, s, i%3 == 0)
	}
	noError(t, n.Fence(t.Context(), 7, 1))
	noError(t, docstore.Write(t.Context(), n.Hub, hub.Successions.Set(hub.SuccessionsKey, []hub.Succession{{Old: 7, New: 1007, From: 2026 * 12}})))

	w := &outage{t: t}
	var list []fleet.Station
	w.read(&list, "hub stations list", dir)
	list = fleet.ByRank(list)
	text := strings.Split(string(w.local("", "hub stations list --dir "+dir)), "\n")
	w.local("gạo trắng nước trong\n", "hub operator add lan --name Lan --factor=false --dir "+dir)
	pages, err := hubnode.ServePages(dir, n, false, nil, cliout.NewLogger(nil, 0))
	noError(t, err)
	defer pages.Close()
	browser := newClerkAtPC(t, pages.Addr)
	browser.post("/dang-nhap", url.Values{"_login": {"lan"}, "_password": {"gạo trắng nước trong"}})
	rowsOf := func(path string) []string {
		return regexp.MustCompile(`(?s)<tr><td class="lead"><a href="/tram/\d.*?</tr>`).FindAllString(browser.get(path), -1)
	}
	rows := rowsOf("/tram")
	table, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(browser.get("/tram.csv"), "\ufeff"))).ReadAll()
	noError(t, err)
	if len(list) != 136 || len(rows) != 50 || len(table) != 137 {
		t.Fatalf("got %d stations, %d rows on the page and %d in the export, want 136, 50 and 137", len(list), len(rows), len(table))
	}
	for i, p := range planted {
		number, phone := fmt.Sprint(places[i]+1), fmt.Sprintf("0900000%03d", places[i]+1)
		if s := list[i]; fmt.Sprint(s.Station) != number || s.Problems() != p.problem || !strings.Contains(s.Findings[0].Advice, p.en) || s.Call.Phone != phone {
			t.Errorf("JSON, rank %d: got %+v, want station %s with %s", i+1, s, number, p.problem)
		}
		if !strings.HasPrefix(text[i+1], number+" ") {
			t.Errorf("command, line %d: got %q, want station %s", i+1, text[i+1], number)
		}
		if row := rows[i]; !strings.Contains(row, `"/tram/`+number+`"`) || !strings.Contains(row, p.vi) || !strings.Contains(row, "tel:"+phone) || strings.Contains(row, "tag good") {
			t.Errorf("page, row %d: got %s, want station %s with %q", i+1, row, number, p.vi)
		}
		if row := table[i+1]; row[0] != number || !strings.Contains(row[6], p.vi) || row[8] != phone {
			t.Errorf("export, row %d: got %q, want station %s with %q", i+1, row, number, p.vi)
		}
		inJSON, inText, onPage := system, system, system
		if pcs[places[i]].old {
			inJSON, inText, onPage = "", "unknown", "chưa rõ"
		}
		exported := table[i+1][len(table[0])-1]
		line := regexp.MustCompile(`(?m)^system ` + regexp.QuoteMeta(inText) + `:.*`).FindString(strings.Join(text, "\n"))
		_, stations, _ := strings.Cut(line, ":")
		if list[i].System != inJSON || !slices.Contains(strings.Fields(stations), number) || !strings.Contains(rows[i], onPage) || exported != onPage {
			t.Errorf("station %s: got the system %q, the line %q, the row %s and the cell %q, want %q", number, list[i].System, line, rows[i], exported, onPage)
		}
		if page := browser.get("/tram/" + number); !strings.Contains(page, p.vi) {
			t.Errorf("got the page of station %s without %q", number, p.vi)
		}
	}
	if i := slices.IndexFunc(list[10:135], func(s fleet.Station) bool { return s.Level != fleet.Good }); i >= 0 {
		t.Errorf("got %+v, want a station that is well", list[10+i])
	}
	if !strings.Contains(html.UnescapeString(rows[0]), name) || strings.Contains(rows[0], `<b>`) || table[1][1] != "'"+name {
		t.Errorf("got %s and %q, want the name as text", rows[0], table[1][1])
	}
	for path, want := range map[string]int{"/tram?het": 136, "/bang-tram?xem=bad": 4, "/bang-tram?xem=lost": 1, "/tram?xem=unknown": 2,
		"/tram?q=sao+luu": 2, "/tram?q=23044": 1, "/tram?q=nowhere": 0} {
		if got := len(rowsOf(path)); got != want {
			t.Errorf("%s: got %d rows, want %d", path, got, want)
		}
	}
	if got := browser.get("/tram.xlsx?xem=bad"); !strings.HasPrefix(got, "PK") {
		t.Errorf("got %.40q, want a workbook", got)
	}
}

// report contacts the hub once, by courier file or over a link.
func (p simulatedPC) report(t *testing.T, n *hubnode.Node, s *replicationtest.Station, byFile bool) {
	t.Helper()
	conf, err := identity.ClientTLS(identity.ClientOptions{Station: s.Origin.Station, Key: s.Key, Pin: n.StationService().Pin, Metered: true})
	noError(t, err)
	o := spoke.Options{Outbox: new(replicationtest.Cluster).Outbox(s), Origin: s.Origin, Secret: s.Secret, Signer: s.Key, Install: [16]byte{1}, App: "2.1.0"}
	if !p.old {
		o.Health = func() health.Record { return p.Record }
	}
	if byFile && !p.clone || p.relayed != 0 {
		var file bytes.Buffer
		c, err := spoke.NewCourier(o)
		noError(t, err)
		_, err = c.Write(t.Context(), &file)
		noError(t, err)
		_, err = n.ImportRelayed(t.Context(), file.Bytes(), hub.Handover{At: time.Now().Add(-p.relayed)}, io.Discard)
		noError(t, err)
		return
	}
	hello := link.Hello{ProtocolMin: 1, ProtocolMax: 1, Station: s.Origin.Station, Epoch: 1, Install: o.Install, App: o.App, Metered: true,
		Clock: time.Now().Unix(), ClockTrusted: true, Heads: []link.Head{{Hash: link.HashPrefixOf(s.HashAt(journal.LaneRegister, 0))}}}
	if !p.old {
		hello.Health = p.Marshal()
	}
	dialer := &link.Dialer{TLS: conf, HandshakeTimeout: testTimeout}
	conn, err := dialer.Dial(t.Context(), n.Config.Link, hello)
	noError(t, err)
	conn.Close()
	if p.clone {
		hello.Install[0]++
		if _, err := dialer.Dial(t.Context(), n.Config.Link, hello); err == nil {
			t.Fatal("got a link for a second PC, want a refusal")
		}
	}
}

// TestTroublesArriveByEveryWay gives three real stations a failing backup, little disk space and a kill.
// One has a link, one reaches only its district, and one has no network.
func TestTroublesArriveByEveryWay(t *testing.T) {
	t.Parallel()
	w := newOutage(t, 0)
	free, err := vfs.OS.Free(w.root)
	noError(t, err)
	for i, address := range []string{w.link, replicationtest.FreeAddress(t), ""} {
		s := &outageStation{w: w, number: i + 1, dir: fmt.Sprint("station", i+1)}
		w.stations = append(w.stations, s)
		if address != "" {
			address = "--hub " + address + " --hub-pin " + w.pin
		}
		w.local("", fmt.Sprintf("station init --station %d --unit 2376%[1]d --listen 127.0.0.1:0 %s --dir %s", s.number, address, s.dir))
		w.local("", "hub stations add "+w.path(s.dir+"/"+config.RegistrationFile)+" --dir hub")
		w.local("gạo trắng nước trong\n", "station user add lan --name Lan --role head --dir "+s.dir)
		w.local(fmt.Sprintf(`{"key":"9:1","entry":{"kind":"area_defined","number":1,"unit":2376%d,"hamlet":"Làng Kép","date":"2026-01-01"}}`+"\n", s.number),
			"station record --dir "+s.dir) // an empty book needs no backup
		settings, err := os.ReadFile(w.path(s.dir + "/" + config.FileName))
		noError(t, err)
		noError(t, os.WriteFile(w.path(s.dir+"/"+config.FileName), fmt.Appendf(settings, "reserve_mb = %d\n", free>>20*2/3), 0o600))
		noError(t, os.WriteFile(w.path(s.dir+"/backups"), nil, 0o600)) // in the way of the folder
	}
	w.local("", "hub districts assign 1 2 --dir hub")
	w.local("", "station district "+w.port+" --dir station2")
	w.must("district sync --dir district")
	run := func(s *outageStation) (kill func()) {
		cmd := w.command("station run --dir " + s.dir)
		noError(t, cmd.Start())
		kill = func() { _, _ = cmd.Process.Kill(), cmd.Wait() }
		t.Cleanup(kill)
		waiter.Until(t, s.dir+" serves", func() bool {
			c, _ := control.Dial(t.Context(), w.path(s.dir))
			return c != nil
		})
		return kill
	}
	troubled := func(a fleet.Assessment, r health.Stored) bool {
		return a.Has(fleet.NoBackup) && a.Has(fleet.DiskLow) && a.Level == fleet.Warn && r.PowerCuts == 1 && r.FreeMB > 0 && a.System != ""
	}
	w.hub.kill()
	var kill func()
	for _, s := range w.stations {
		run(s)()
		kill = run(s)
	}
	waiter.Until(t, "the district, without its uplink, knows the troubles of its one station", func() bool {
		var st districtpages.Status
		w.read(&st, "district status", "district")
		return len(st.Stations) == 1 && troubled(st.Stations[0].Assessment, st.Stations[0].Health)
	})
	w.startHub()
	w.must("courier export --out running.tramxa-thu --dir station3")
	kill()
	w.must("courier export --out stopped.tramxa-thu --dir station3")
	w.must("district sync --dir district")
	for _, file := range []string{"running", "stopped"} {
		w.must("courier import " + file + ".tramxa-thu --out " + file + "-reply.tramxa-thu --dir hub")
		waiter.Until(t, "the hub knows the troubles of all three", func() bool {
			var list []fleet.Station
			w.try("station sync --dir station1")
			w.read(&list, "hub stations list", "hub")
			return len(list) == 3 && !slices.ContainsFunc(list, func(s fleet.Station) bool { return !troubled(s.Assessment, s.Health) })
		})
	}
	var relays []struct{ Health *health.Record }
	w.read(&relays, "hub districts list", "hub")
	if len(relays) != 1 || relays[0].Health == nil || relays[0].Health.FreeMB == 0 {
		t.Errorf("got %+v, want the district's own record", relays)
	}
}
