package station

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/exchange/handover"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/population"
	"tramxa/appliance/store/inventory"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/bookpages"
	"tramxa/localui/stationpages/importpages"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/replication/spoke"
	"tramxa/service/node/cliout"
	"tramxa/service/node/httpserver"
)

// showPages serves the station's pages on d. lists may be nil.
func (n *Node) showPages(d *httpserver.StationServer, lists *importpages.ListOptions, out io.Writer) error {
	code := httpserver.NewSetupCode()
	slips, err := n.slips()
	if err != nil {
		return err
	}
	o := stationpages.Options{
		Book: n.Station, Registrar: n.Registrar(), Auth: n.Auth, Status: n.pageStatus, Changed: n.Changed,
		SyncNow: n.SyncNow, Access: n.logAccess, Accesses: n.seen, QueryLog: n, HeadCode: n.headCode, Place: n.Config.Place(n.Store().Genesis().Unit), Hosts: n.Config.Names, SetupCode: code,
		Practice: n.Practice, Lists: lists, Slips: slips, Notices: n.Notices, Unmatched: n.unmatchedMoves(), Log: n.log.For("pages", n.Dir),
	}
	if o.Questions, err = n.SavedQuestions(); err != nil {
		return err
	}
	o.Calendar, o.SampleOrders = n.provinceCalendar, n.sampleOrders
	o.Communes = n.communeLists()
	if len(n.Config.Hub) > 0 {
		o.Counted = (&countedClient{n: n}).ask
	}
	o.Clock = &adminpages.Clock{Status: n.Clock().Status, Confirm: n.ConfirmClock}
	if !n.Practice {
		o.Courier, o.Enrollment, o.Files = carrier{n}, province{n}, stationFiles{n}
		o.SetDistrict = n.SetDistrict
		o.SignSlip = func(s handover.Slip) ([]byte, error) { return s.Sign(n.Store().Keys().Signer) }
		key := n.Store().Keys().Data.Bytes
		if o.Documents, err = cryptfile.Open(filepath.Join(n.Dir, inventory.PapersDir), key[:], nil); err != nil {
			return err
		}
		o.Documents.SetLedger(n.Store().Inventory())
	}
	if m, err := n.phones(); err == nil {
		o.Phones = m.pages()
	} else { // the register must stay usable
		n.log.Error("phone sync is disabled until the next start", "error", err)
	}
	if len(n.Config.Hub) > 0 && !n.Practice {
		o.SetMetered = n.setMetered
	}
	if n.Config.HubPin != "" && !n.Practice {
		o.Circulars, o.SignerRoots = circulars{n}, n.signerRoots
	}
	if n.PracticeCommune != nil {
		n.PracticeCommune.hosts = n.Config.Names
		o.PracticeOf = n.PracticeCommune
	}
	if n.Maintenance != nil {
		o.Maintenance = n.Maintenance.pages(d)
	}
	if n.canRejoin {
		n.left = &branchReplayer{n: n}
		o.Leftovers = n.left
	}
	h, err := stationpages.New(o)
	if err != nil {
		return err
	}
	if n.PracticeCommune != nil {
		h = stationpages.WithPractice(h, n.PracticeCommune.Handler)
	}
	n.PageAddr = d.Page
	n.server.Store(d)
	n.code.Store(&code)
	d.SetHandler(h)
	if n.Auth.HasNoAccounts() {
		fmt.Fprintf(out, "no account yet: open the page on this machine, or give this code on another: %s\n", code)
	}
	return nil
}

func (n *Node) logAccess(ctx context.Context, actor uint32, look string, ref population.ID) error {
	return n.LogAccess(ctx, actor, appliance.AccessEvent{What: look, Of: ref})
}

func (n *Node) seen(ctx context.Context, of ...population.ID) ([]bookpages.Access, error) {
	list, err := n.AccessHistory(ctx, of...)
	out := make([]bookpages.Access, len(list))
	for i, l := range list {
		out[i] = bookpages.Access{At: l.At, Actor: l.Actor, Kind: l.What}
	}
	return out, err
}

// SyncNow starts an exchange with the hub or the district.
func (n *Node) SyncNow() {
	if sp := n.Spoke.Load(); sp != nil {
		n.flushFiles()
		sp.SyncNow()
	}
	if l := n.conn.district.current(); l != nil {
		l.SyncNow()
	}
}

func (n *Node) pageStatus() pagekit.Status {
	st := n.Status()
	s := pagekit.Status{
		Station: uint32(st.Origin.Station), Epoch: uint32(st.Origin.Epoch), Unit: st.Unit,
		Head: uint64(st.Head), Acked: uint64(st.Acked.Seq), AckedAt: st.Acked.At, AccessHead: uint64(st.AccessHead),
		Now: st.Now, Trusted: st.Trusted, Today: st.Today, Line: pagekit.LineNone,
		Full: st.Full, FreeMB: st.Free >> 20, Rebuilding: st.Rebuilding, Checkpoint: uint64(st.Checkpoint), Version: cliout.ReadVersion().Version, Level: n.Store().Level(),
	}
	s.FilesWaiting, s.FactsRepaired = n.filesWaiting(), n.facts.Repaired()
	if st.Failed != nil {
		s.Failed = st.Failed.Error()
	}
	if n.left != nil {
		s.Left = len(n.left.List())
	}
	if sp := n.Spoke.Load(); sp != nil {
		line := sp.Status()
		s.Line, s.Connected, s.Hub, s.Leaves = lineOf(line, time.Now()), line.Connected, line.Hub, line.NextSend
		if wall, _ := n.Clock().Now(); !s.Leaves.IsZero() { // the spoke plans by the system clock
			s.Leaves = s.Leaves.Add(st.Now.Sub(wall))
		}
		s.Takes, s.Metered = line.Left, n.Metered()
		if line.LastError != nil {
			s.Problem = line.LastError.Error()
		}
		if line.Stage == spoke.StageStopped || isUnknown(line, s.Acked) {
			s.Line, s.Stopped = pagekit.LineStopped, stopReason(line.LastError)
		}
	}
	n.showDistrict(&s)
	if n.delivery().ForgottenByHub() {
		s.Stopped = pagekit.StoppedForgotten
		if s.Line != pagekit.LineNone {
			s.Line = pagekit.LineStopped
		}
	}
	return s
}
