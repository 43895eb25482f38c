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
func (n *Node) showPages(d *httpserver.Doors, lists *importpages.ListOptions, out io.Writer) error {
	code, err := httpserver.SetupCode()
	if err != nil {
		return err
	}
	slips, err := n.slips()
	if err != nil {
		return err
	}
	o := stationpages.Options{
		Book: n.Station, Registrar: n.Registrar(), Auth: n.Auth, Status: n.pageStatus, Changed: n.Changed,
		SyncNow: n.syncNow, Access: n.looked, Seen: n.seen, HeadCode: n.headCode, Place: n.Config.Place(n.Store().Genesis().Unit), Hosts: n.Config.Names, SetupCode: code,
		Practice: n.Practice, Lists: lists, Slips: slips, Notices: n.Notices, Suspense: n.suspense(), Log: n.log.For("pages", n.Dir),
	}
	o.Calendar = n.provinceCalendar
	o.Clock = &adminpages.Clock{Status: n.Clock().Status, Confirm: n.ConfirmClock}
	if !n.Practice {
		o.Courier, o.Province, o.Files = carrier{n}, province{n}, stationFiles{n}
		o.SignSlip = func(s handover.Slip) ([]byte, error) { return s.Sign(n.Store().Keys().Signer) }
		key := n.Store().Keys().Data.Bytes
		if o.Papers, err = cryptfile.Open(filepath.Join(n.Dir, inventory.PapersDir), key[:], nil); err != nil {
			return err
		}
		o.Papers.Track(n.Store().Inventory())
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
	if n.Trying != nil {
		n.Trying.hosts = n.Config.Names
		o.PracticeOf = n.Trying
	}
	if n.Care != nil {
		o.Care = n.Care.pages(d)
	}
	if n.comesBack {
		n.left = &leftovers{n: n}
		o.Left = n.left
	}
	h, err := stationpages.New(o)
	if err != nil {
		return err
	}
	if n.Trying != nil {
		h = stationpages.WithPractice(h, n.Trying.Handler)
	}
	n.PageAddr = d.Page
	n.doors.Store(d)
	n.code.Store(&code)
	d.Show(h)
	if n.Auth.Empty() {
		fmt.Fprintf(out, "no account yet: open the page on this machine, or give this code on another: %s\n", code)
	}
	return nil
}

func (n *Node) looked(ctx context.Context, actor uint32, look string, ref population.ID) error {
	return n.Looked(ctx, actor, appliance.Look{What: look, Of: ref})
}

func (n *Node) seen(ctx context.Context, of ...population.ID) ([]bookpages.Seen, error) {
	list, err := n.Seen(ctx, of...)
	out := make([]bookpages.Seen, len(list))
	for i, l := range list {
		out[i] = bookpages.Seen{At: l.At, Actor: l.Actor, Look: l.What}
	}
	return out, err
}

func (n *Node) syncNow() {
	if sp := n.Spoke.Load(); sp != nil {
		n.flushFiles()
		sp.Now()
	}
}

// pageStatus returns the station's status for the pages.
func (n *Node) pageStatus() pagekit.Status {
	st := n.Status()
	s := pagekit.Status{
		Station: uint32(st.Origin.Station), Epoch: uint32(st.Origin.Epoch), Unit: st.Unit,
		Head: uint64(st.Head), Acked: uint64(st.Acked.Seq), AckedAt: st.Acked.At, AccessHead: uint64(st.AccessHead),
		Now: st.Now, Trusted: st.Trusted, Today: st.Today, Line: pagekit.LineNone,
		Full: st.Full, FreeMB: st.Free >> 20, Rebuilding: st.Rebuilding, Checkpoint: uint64(st.Checkpoint), Version: cliout.ReadVersion().Version, Level: n.Store().Level(),
	}
	s.FilesWaiting = n.filesWaiting()
	if st.Failed != nil {
		s.Failed = st.Failed.Error()
	}
	if n.left != nil {
		s.Left = len(n.left.Left())
	}
	if sp := n.Spoke.Load(); sp != nil {
		line := sp.Status()
		s.Line, s.Connected, s.Hub, s.Leaves = lineOf(line, time.Now()), line.Connected, line.Hub, line.Leaves
		if wall, _ := n.Clock().Now(); !s.Leaves.IsZero() { // the spoke plans by the system clock
			s.Leaves = s.Leaves.Add(st.Now.Sub(wall))
		}
		s.Takes, s.Metered = line.Left, n.Metered()
		if line.LastError != nil {
			s.Problem = line.LastError.Error()
		}
		if line.Stage == spoke.StageStopped || isUnknown(line, s.Acked) {
			s.Line, s.Stopped = pagekit.LineStopped, stoppedBy(line.LastError)
		}
	}
	if n.delivery().Forgotten() {
		s.Stopped = pagekit.StoppedForgotten
		if s.Line != pagekit.LineNone {
			s.Line = pagekit.LineStopped
		}
	}
	return s
}
