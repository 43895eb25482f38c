package hubnode

import (
	"bytes"
	"io"
	"testing"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/check/checktest"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/population"
	"tramxa/replication/docstore"
	"tramxa/replication/enrolment"
	"tramxa/replication/health"
	"tramxa/replication/hub"
	"tramxa/replication/link"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/communelist"
	"tramxa/replication/province/districts"
	"tramxa/replication/province/fleet"
	"tramxa/replication/province/stations"
	"tramxa/replication/replicationtest"
	"tramxa/replication/spoke"
)

func (n *Node) freshChecks() check.List { return n.Summary().Checks }

func TestFullHubDiskRemedy(t *testing.T) {
	t.Parallel()
	disk := &fillableDisk{FS: vfs.OS}
	n, _ := openWalk(t, disk)
	disk.full.Store(true)
	checktest.Follow(t, n.freshChecks, "space", "Remove unrelated files", func() { disk.full.Store(false) })
}

func TestOutdatedCommunesRemedy(t *testing.T) {
	t.Parallel()
	n, w := openWalk(t, vfs.OS)
	w.Command("POST /v1/units/adopt?province=12", "", "units.import")
	rows := communelist.Of("12")
	rows[0].Name = "Tên Cũ"
	must(0, docstore.Write(t.Context(), n.Hub, borders.BuiltIn.Set("12", rows)))
	checktest.Follow(t, n.freshChecks, "communes", "hub units corrections", func() {
		w.Command("POST /v1/units/corrections", "", "units.import")
	})
}

func TestOperatorRemedies(t *testing.T) {
	t.Parallel()
	g, ctx := openGuided(t), t.Context()
	checktest.Follow(t, g.freshChecks, "authority", "USB drive on the setup page", func() {
		must(0, g.setup.ConfirmSheet(ctx, g.console(), must(g.setup.NewSheet(ctx, g.console(), "")).Code.Reveal()))
		must(0, g.setup.MoveAuthority(ctx, g.console(), t.TempDir(), true))
	})

	invite := func() {
		must(g.StationService().Invite(ctx, g.console(), stations.InviteRequest{Station: 7, Unit: "23764", Name: "Ia Grai"}))
	}
	district := must(g.Districts.Invite(ctx, g.console(), "Ia Grai", "127.0.0.1:1")).District
	g.ahead.Add(int64(districts.InvitationTTL - time.Hour))
	checktest.Follow(t, g.freshChecks, "invitation", "invite them again", func() { must(g.Districts.Replace(ctx, g.console(), district)) })
	invite()
	g.ahead.Add(int64(stations.InvitationTTL - time.Hour))
	checktest.Follow(t, g.freshChecks, "invitation", "invite them again", invite)
}

// carry delivers a file some hours later. An old release sends no health record.
func (g *guidedNode) carry(pc *replicationtest.Station, hours time.Duration, record *health.Record, adjust ...func(*spoke.Options)) {
	ctx := g.t.Context()
	g.ahead.Add(int64(hours * time.Hour))
	o := spoke.Options{Outbox: new(replicationtest.Cluster).Outbox(pc), Origin: pc.Origin, Secret: pc.Secret, Signer: pc.Key, Install: [16]byte{1}, App: "1",
		State: new(spoke.State), Clock: func() (time.Time, bool) { return g.Hub.Now(), true }}
	if record != nil {
		o.App, o.Health = "9", func() health.Record { return *record }
	}
	for _, f := range adjust {
		f(&o)
	}
	var file bytes.Buffer
	must(must(spoke.NewCourier(o)).Write(ctx, &file))
	must(g.ImportCourier(ctx, file.Bytes(), io.Discard))
}

// TestFleetRemedies follows the hub's advice about a station that sends by courier.
func TestFleetRemedies(t *testing.T) {
	t.Parallel()
	g, ctx := openGuided(t), t.Context()
	office, by, well := g.StationService(), g.console(), health.Record{Checks: check.List{writeCheck}}
	must(0, stations.SetAddresses(ctx, g.Hub, by, g.Config.Link))
	pc := replicationtest.NewStation(1, 1)
	pc.SetGenesis(1, "23764", time.Now())
	must(0, g.RegisterStation(ctx, pc.Registration(), "Ia Grai"))
	checksOf := func(i int) func() check.List {
		return func() check.List { return must(fleet.Read(office))[i].Checks }
	}
	send := func() { g.carry(pc, 2, &well) }
	g.carry(pc, 0, nil)
	checktest.Follow(t, checksOf(0), "contact", "Update the program", send)
	g.carry(pc, 2, nil)
	checktest.Follow(t, checksOf(0), "contact", "update it again", send)
	g.ahead.Add(int64(20 * 24 * time.Hour))
	checktest.Follow(t, checksOf(0), "contact", "carry the records on a USB drive", send)

	// A release whose batch the hub has rejected says so in its next hello.
	g.carry(pc, 2, &well, func(o *spoke.Options) {
		o.App, o.Problems = "8", func() link.Problems { return link.ProblemRejected }
	})
	checktest.Follow(t, checksOf(0), "state", "update the program at both ends", send)

	overdue := well
	overdue.Head = 1
	g.carry(pc, 2, &overdue)
	checktest.Follow(t, checksOf(0), "book", "send a courier file", func() {
		must(0, pc.Write(population.AreaDefined{ID: population.NewID(1, 1), Number: 1, Unit: 23764, Hamlet: "Làng Mẫu", Date: g.today()}))
		g.carry(pc, 2, &overdue)
	})

	must(0, office.Close(ctx, by, 1))
	checktest.Follow(t, checksOf(0), "state", "Invite a successor", func() {
		invitation := must(office.Invite(ctx, by, stations.InviteRequest{Station: 2, Succeeds: 1}))
		pc := replicationtest.NewStation(2, 2)
		pc.SetGenesis(2, "23764", time.Now())
		joining := must(enrolment.ParseInvitation(invitation.Text))
		joining.Hub = []string{g.Config.Link}
		must(joining.Join(ctx, pc.Registration()))
		g.carry(pc, 0, &well)
		checktest.Follow(t, checksOf(1), "state", "Make it the successor", func() {
			must(0, office.SetSuccessor(ctx, by, hub.Succession{Old: 1, New: 2}, false))
		})
	})
}

// TestRemediesForAnOldStation sends the health records of release 0.4.0, which have no checks: one with a trouble,
// and one with only the changes that the remedy makes.
func TestRemediesForAnOldStation(t *testing.T) {
	t.Parallel()
	g := openGuided(t)
	pc := replicationtest.NewStation(1, 1)
	pc.SetGenesis(1, "23764", time.Now())
	must(0, g.RegisterStation(t.Context(), pc.Registration(), "Ia Grai"))
	checks := func() check.List { return must(fleet.Read(g.StationService()))[0].Checks }
	var r health.Record
	backUp := func() { r.Backup, r.External = g.Hub.Now(), g.Hub.Now() }
	warn := func(codes ...string) func() { return func() { r.Warnings = codes } }
	disk := func(smart string) func() { return func() { r.Smart = smart } }
	for _, c := range []struct {
		check, words    string
		trouble, remedy func()
	}{
		{"backup", "until a backup has finished", func() { r = health.Record{Smart: "good"} }, backUp},
		{"backup", "makes no backup", func() { g.ahead.Add(int64(5 * 24 * time.Hour)) }, backUp},
		{"backup", "would take the backup too", func() { r.External = time.Time{} }, backUp},
		{"backup", "reason on its Backups page", func() { r.Error = "backup.no_space" }, func() { r.Error = "" }},
		{"disk", "replace the disk", disk("failing"), disk("good")},
		{"disk", "its cable", warn("disk.cable"), warn()},
		{"disk", "remove films", warn("space.full"), warn()},
		{"disk", "before the PC stops writing", warn("space"), warn()},
		{"book", "restore the files", func() { r.Damaged = 2 }, func() { r.Damaged = 0 }},
		{"machine", "set the date and time", warn(health.WarnClock), warn()},
		{"machine", "shut down properly", warn("unclean"), warn()},
		{"book", "record the listed entries", warn(health.WarnLeftovers), warn()},
	} {
		backUp()
		c.trouble()
		g.carry(pc, 2, &r)
		checktest.Follow(t, checks, c.check, c.words, func() {
			c.remedy()
			g.carry(pc, 2, &r)
		})
	}
}
