package monitor

import (
	"slices"
	"strings"

	"tramxa/appliance/lib/check"
	"tramxa/replication/province/servers"
)

var (
	hubCheck        = gauge("check", Always, "Always 1; the label gives the result of one of the hub's checks: good, bad or unknown.", "check", "subject", "result")
	hubCheckFailing = gauge("check_failing", Always, "1 if a check of the hub that has no alert of its own is not good.", "check", "subject")
)

// ownRule lists the hub's checks that have an alert of their own.
var ownRule = []string{"quorum", "node", "state", "space", "backup", "certificate", "acme", "feed", "alerts"}

// RepeatsCheck reports whether a says what one of the hub's checks says. The other alerts are about stations and districts.
func (a Alert) RepeatsCheck() bool {
	return !strings.Contains(a.Name, "Station") && !strings.Contains(a.Name, "District")
}

func (all *samples) addHubChecks(s Snapshot) {
	for _, c := range s.Checks {
		all.add(hubCheck, 1, c.Name, c.Subject, c.Result.String())
		// Without a quorum, many jobs fail for that one reason.
		if s.hasQuorum() && !slices.Contains(ownRule, c.Name) {
			// One address may be a load balancer's, and a host may encrypt a guest's disk. Neither deserves a daily message.
			failing := c.Result == check.Bad || c.Result == check.Unknown && c.Name != "addresses" && c.Name != "volume"
			all.add(hubCheckFailing, number(failing), c.Name, c.Subject).detail = oneLine(c.Title.Vi + ": " + c.Text.Vi + " " + c.Remedy.Vi)
		}
	}
}

// checkGone is like gone for the check with the given subject. The checks of a silent node are only unknown.
func (s Snapshot) checkGone(subject string) bool {
	node, _, _ := strings.Cut(subject, "/")
	return s.hasQuorum() && !s.Unreadable && !slices.ContainsFunc(s.Servers, func(v servers.Server) bool { return v.ID == node && !reports(v) })
}
