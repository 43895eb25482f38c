package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"tramxa/appliance/reporting/circular"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/node/hubnode"
)

func hubVerb() verb {
	return verb{name: "hub", sub: slices.Concat([]verb{
		{name: "init", args: "--dir D --id n1 --ca FILE --peer n1=RAFT,LINK --peer … [--office :8443] [--json]", about: "make the directory of one node of the province's hub", run: runHubInit},
		{name: "run", args: "--dir D", about: "serve stations and pages until stopped", run: runHubRun},
		hubPagesVerb(),
		hubACMEVerb(),
		{name: "status", args: "--dir D [--json]", about: "say how the node and its cluster are", run: runHubStatus},
		{name: "stations", args: "list|new|add FILE|fence STATION EPOCH|replace STATION EPOCH --dir D [--json]", about: "the board of stations; give out the numbers for a new one; make one known by its registration; take no more from one; let a new disk take a station's place", run: runHubStations},
		{name: "units", args: "list|import FILE [--preview] --dir D [--json]", about: "the dated list of communes", run: runHubUnits},
		{name: "report", args: "--period 2026-03|2026-Q1|2026 [--form F] [--commune CODE …] [--borders DAY] [--station N] --dir D [--json|--csv|--format xlsx|pdf]", about: "a form of a station, or of one, some or all communes", run: runHubReport},
		{name: "circular", args: "sign FILE.json --ca FILE --out FILE" + circular.Extension + "|publish FILE" + circular.Extension + " --dir D", about: "new forms and code lists: sign them, give them to the stations", run: runHubCircular},
		hubMovesVerb(),
		hubSignersVerb(),
		{name: "notice", args: "TEXT|- --title T [--station N …] [--by WHO] [--until 2027-01-31] --dir D", about: "put a notice on the first page of one, some or all stations", run: runHubNotice},
		{name: "clock", args: clockArgs, about: "show this node's time and whether it is trusted; confirm or correct it", run: runHubClock},
		{name: "finalize", args: "[--stations] [--to FOLDER] --dir D [--json]", about: "once all nodes are updated: back up, give up rollback and raise the data level; --stations orders the stations to follow", run: runHubFinalize},
		hubMemberVerb(),
		hubReleaseVerb(),
		hubBackupVerb(),
		hubRestoreVerb(),
	}, hubStaffVerbs(), hubStationsVerbs(), hubMonthsVerbs(), hubMoversVerbs(), hubFiguresVerbs(), hubSharingVerbs(), hubFeedVerbs(), hubMonitorVerbs())}
}

// peerList collects --peer ID=RAFT,LINK.
type peerList []config.Peer

func (p *peerList) String() string { return fmt.Sprint([]config.Peer(*p)) }

func (p *peerList) Set(s string) error {
	id, rest, ok := strings.Cut(s, "=")
	raft, link, ok2 := strings.Cut(rest, ",")
	if !ok || !ok2 || id == "" || raft == "" || link == "" {
		return errors.New("a peer is written ID=RAFTHOST:PORT,LINKHOST:PORT")
	}
	*p = append(*p, config.Peer{ID: id, Raft: raft, Link: link})
	return nil
}

// backupPlaces is the configuration for a --backup flag.
func backupPlaces(folder string) ([]string, error) {
	if folder == "" {
		return nil, nil
	}
	folder, err := filepath.Abs(folder)
	return []string{folder}, err
}

func runHubInit(_ context.Context, args []string, io cliout.Stdio) error {
	f := newFlags("hub init", io)
	dir := dirFlag(f, "hub node")
	id := f.String("id", "n1", "name of this node; never used again for another machine")
	ca := f.String("ca", "", "file with the hub's authority; made when absent; keep it off the nodes afterwards")
	page := f.String("page", config.DefaultHubPage, "address of the pages on this machine")
	backup := f.String("backup", "", "folder on another disk for the nightly copies")
	office := newSiteFlags(f, "office", "the office's pages")
	phones := newSiteFlags(f, "phones", "the site of the collaborators' phones, which everybody may reach,")
	asJSON := f.Bool("json", false, "answer as JSON")
	var peers peerList
	f.Var(&peers, "peer", "a node of the hub as ID=RAFTHOST:PORT,LINKHOST:PORT; give all of them")
	if _, err := f.parse(args, 0); err != nil {
		return err
	}
	if *ca == "" {
		return cliout.Usagef("--ca names the file of the hub's authority")
	}
	c := config.Hub{ID: *id, Page: *page, Peers: peers}
	for _, p := range peers {
		if p.ID == *id {
			c.Raft, c.Link = p.Raft, p.Link
		}
	}
	if c.Raft == "" {
		return cliout.Usagef("this node, %s, must be among the --peer flags", *id)
	}
	var err error
	if c.Backup, err = backupPlaces(*backup); err != nil {
		return err
	}
	if c.Office, err = office.apply(nil, peers); err != nil {
		return err
	}
	if c.Phones, err = phones.apply(nil, nil); err != nil {
		return err
	}
	pin, err := hubnode.Init(*dir, *ca, c)
	if err != nil {
		return err
	}
	if *asJSON {
		return cliout.WriteJSON(io.Out, map[string]string{"id": *id, "dir": *dir, "pin": pin.String()})
	}
	_, err = fmt.Fprintf(io.Out, "hub node %s is ready in %s\npin %s\nhint: stations need the pin: 'tramxa station init --hub-pin %s --hub %s'\nhint: 'tramxa hub backup code --ca %s --dir %s' makes the recovery code for copies of the hub\n", *id, *dir, pin, pin, c.Link, *ca, *dir)
	return errors.Join(err, hubnode.ShowSites(io.Out, hubnode.SitesOf(*dir, c, cliout.NewLogger(nil, 0))))
}
