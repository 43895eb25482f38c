package hubnode

import (
	"fmt"
	"io"
	"strings"
	"time"

	"tramxa/replication/identity"
	"tramxa/replication/province/servers"
	"tramxa/service/node/cliout"
)

// nodeCertificateSoon is how long before expiry a node's certificate is reported as a problem.
const nodeCertificateSoon = 90 * 24 * time.Hour

func (n *Node) openServers(w *components) {
	var until time.Time
	if node, err := identity.LoadNode(w.dir); err == nil { // otherwise the certificate is reported as bad
		until = node.Cert.Leaf.NotAfter
	}
	version, started := cliout.ReadVersion().Version, time.Now()
	w.pages.Staff.Servers = servers.New(n.Hub, func() servers.Machine { return n.machine(version, started, until) })
	w.run(w.pages.Staff.Servers.Run)
}

// machine returns the health information that this node reports to its peers.
func (n *Node) machine(version string, started, until time.Time) servers.Machine {
	m := servers.Machine{Version: version, Certificates: []servers.Certificate{{Kind: "node", Until: until, Bad: time.Until(until) < nodeCertificateSoon}}}
	var err error
	if m.Free, m.Reserve, err = n.DiskSpace(); err != nil {
		m.Problems = append(m.Problems, err.Error())
	}
	s := n.Status()
	for _, bad := range []string{s.Disk, s.Damage, s.Diverged, s.Error, s.Facts, s.Clock} {
		if bad != "" {
			m.Problems = append(m.Problems, fmt.Sprintf("%.1000s", bad))
		}
	}
	for _, p := range n.Backups.Status() {
		m.Backups = append(m.Backups, servers.Backup{Place: p.Place, Made: p.Made, Failed: p.failed, Bad: len(BackupProblems([]folderStatus{p}, time.Now())) > 0})
		m.Starting = m.Starting || p.Unread && time.Since(started) < 2*folderTimeout
	}
	if pages := n.pages.Load(); pages != nil { // Volume is set before the pages are served
		m.Volume = string(n.Volume)
		for _, site := range pages.Sites() {
			m.Certificates = append(m.Certificates, servers.Certificate{Kind: site.Kind, Until: site.Until, Renews: site.Root != nil, Bad: len(site.Problems) > 0})
		}
	} else {
		m.Starting = true
	}
	return m
}

// showServers prints the state of each node for 'hub status'.
func showServers(w io.Writer, all servers.List) error {
	var b strings.Builder
	for _, s := range all {
		b.WriteString(serverLine(s) + "\n")
	}
	if working, voters := all.CountVoters(); voters > 0 && all.FailureTolerance() < 0 {
		fmt.Fprintf(&b, "problem: %d of %d servers work, so the hub takes nothing; stations keep their records until it does\n", working, voters)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func serverLine(s servers.Server) string {
	since := "since " + cliout.ShortTime(s.Since.Local())
	if s.AtLeast {
		since = "at least " + since
	}
	switch s.State {
	case servers.Down:
		return fmt.Sprintf("problem: server %s is down %s: %s", s.ID, since, s.Problem)
	case servers.Apart:
		return fmt.Sprintf("problem: server %s takes no part: %s", s.ID, s.Problem)
	case servers.Stuck:
		return fmt.Sprintf("problem: server %s is %d commands behind and does not catch up", s.ID, s.Behind)
	}
	if s.Machine == nil {
		return fmt.Sprintf("server %s is %s, %d commands behind", s.ID, s.State, s.Behind)
	}
	line := fmt.Sprintf("server %s is %s %s, %d commands behind, %.1f GB free", s.ID, s.State, since, s.Behind, float64(s.Machine.Free)/(1<<30))
	if s.Machine.HasProblems() && !s.Here {
		line += "; its disk, copies or certificates need care: see 'tramxa hub status' there"
	}
	return line
}
