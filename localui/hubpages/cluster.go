package hubpages

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/clock"
	"tramxa/localui"
	"tramxa/replication/hub"
	"tramxa/replication/province/servers"
)

func hubPill(w localui.Localizer, s Status) localui.Pill {
	switch {
	case len(s.Problems) > 0 || s.State == "stopped" || slices.ContainsFunc(s.Sites, func(site Site) bool { return len(site.Faults) > 0 }):
		return localui.Pill{Class: "bad", Sign: "⚠", Text: w.Text("pill.act")}
	case s.Leader == "":
		return localui.Pill{Class: "wait", Sign: "●", Text: w.Text("hub.no_leader")}
	}
	return localui.Pill{Class: "good", Sign: "✓", Text: w.Text("hub.works")}
}

// serversPill returns a warning badge if the cluster has a problem, and otherwise the node's badge, own.
func serversPill(w localui.Localizer, all servers.List, own localui.Pill) localui.Pill {
	switch working, voters := all.CountVoters(); {
	case voters > 0 && all.FailureTolerance() < 0:
		return localui.Pill{Class: "bad", Sign: "⚠", Text: w.Text("servers.pill.stands")}
	case working < voters:
		return localui.Pill{Class: "bad", Sign: "⚠", Text: w.Text("servers.pill.some", "n", working, "of", voters)}
	case all.HasProblems() || len(all.Failing()) > 0:
		return localui.Pill{Class: "bad", Sign: "⚠", Text: w.Text("pill.act")}
	}
	return own
}

// clusterBody is the template data of the servers page.
type clusterBody struct {
	Status
	Trust  string // path of the hub CA's page; "" if there is none
	Asked  string
	Notes  []localui.CheckResult
	Cards  []serverCard
	Alerts *alertsCard
	Manage bool
	Busy   bool // a membership change is in progress

	Finalize bool // the finalize page is available
}

// jobShown is how long the page shows the result of a membership change.
const jobShown = time.Hour

func (h *hubPages) cluster(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	now := time.Now() // the servers report system time, not hub time
	b := clusterBody{Status: h.o.Board.Status(), Asked: v.Clock(now, now), Manage: h.may(v, manage) && !v.Session.Narrow}
	if h.o.Trust != nil {
		b.Trust = TrustPath
	}
	if watch := h.o.Staff.Servers; watch != nil {
		job, all := watch.LastMembershipJob(), watch.Poll(r.Context())
		b.Notes = append(b.Notes, serversSummary(v.Localizer, all, b.Leader != ""))
		for _, s := range all {
			b.Cards = append(b.Cards, cardOfServer(v.Localizer, s, now))
		}
		if b.Busy = job.Running(); b.Busy {
			w.Header().Set("Refresh", "5")
		}
		if b.Busy || now.Sub(job.Ended) < jobShown {
			b.Notes = append(b.Notes, jobNote(v.Localizer, job, now))
		}
	}
	if m := h.o.Monitor; m != nil {
		b.Alerts = cardOfAlerts(v.Localizer, m, now)
	}
	if b.Finalize = h.o.Staff.Finalize != nil && !v.Session.Narrow; b.Finalize {
		if l, err := h.o.Hub.Levels(); err == nil && !l.Final() {
			b.Notes = append(b.Notes, localui.CheckResult{Class: "warn", Sign: "⚠", Text: v.Text("finalize.hub.wait", "level", l.InForce, "newest", l.Newest)})
		}
	}
	if v.Session.Narrow {
		b.Notes = append(b.Notes, localui.CheckResult{Class: "warn", Text: v.Text("hindrance.narrow.hint")})
	}
	return h.Show(w, v, http.StatusOK, "cluster", v.Text("cluster.title"), b)
}

// serversSummary returns a sentence on whether the hub accepts records and how many more node
// failures it tolerates.
func serversSummary(w localui.Localizer, all servers.List, led bool) localui.CheckResult {
	working, voters := all.CountVoters()
	say := func(class, sign, key string) localui.CheckResult {
		return localui.CheckResult{Class: class, Sign: sign, Text: w.Text(key, "n", working, "of", voters, "spare", all.FailureTolerance(), "ids", strings.Join(all.Failing(), ", "))}
	}
	switch {
	case !slices.ContainsFunc(all, func(s servers.Server) bool { return s.Here }):
		return say("warn", "⚠", "servers.out")
	case all.FailureTolerance() < 0:
		return say("bad", "⚠", "servers.stands")
	case !led:
		return say("warn", "●", "servers.elects")
	case all.FailureTolerance() == 0 && working < voters:
		return say("bad", "⚠", "servers.weak")
	case all.FailureTolerance() == 0:
		return say("warn", "⚠", "servers.few")
	case working < voters:
		return say("warn", "⚠", "servers.good")
	}
	return say("good", "✓", "servers.good")
}

func jobNote(w localui.Localizer, job servers.MembershipJob, now time.Time) localui.CheckResult {
	what := describeChange(w, job.Change, job.Add.ID == "") + " (" + w.Clock(job.Began, now) + "): "
	switch {
	case job.Running():
		return localui.CheckResult{Sign: "↻", Text: what + w.Text("member.running")}
	case job.Err != nil:
		return localui.CheckResult{Class: "bad", Sign: "✕", Text: what + w.Text("member.no."+string(hub.ChangeFailureOf(job.Err)))}
	}
	return localui.CheckResult{Class: "good", Sign: "✓", Text: what + w.Text("member.done")}
}

type serverCard struct {
	servers.Server
	Head    localui.CheckResult
	Facts   []serverFact
	Details []string // for a technician
}

type serverFact struct {
	Label string
	Lines []localui.CheckResult
}

func (c *serverCard) addFact(label, text string, bad bool) {
	if len(c.Facts) == 0 || c.Facts[len(c.Facts)-1].Label != label {
		c.Facts = append(c.Facts, serverFact{Label: label})
	}
	fact, line := &c.Facts[len(c.Facts)-1], localui.CheckResult{Text: text}
	if bad {
		line.Class = "warn"
	}
	fact.Lines = append(fact.Lines, line)
}

func cardOfServer(w localui.Localizer, s servers.Server, now time.Time) serverCard {
	c := serverCard{Server: s, Head: localui.CheckResult{Class: "bad", Sign: "✕", Text: w.Text("servers.is." + string(s.State))}}
	since, when := w.Text("servers.up_since"), w.Clock(s.Since, now)+" ("+ago(w, s.Since, now)+")"
	switch s.State {
	case servers.Up:
		c.Head.Class, c.Head.Sign = "good", "✓"
	case servers.Joining:
		c.Head.Class, c.Head.Sign = "info", "↻"
	case servers.Down:
		since = w.Text("servers.down_since")
	}
	if s.AtLeast {
		when = w.Text("servers.at_least", "at", w.Clock(s.Since, now))
	}
	if !s.Since.IsZero() {
		c.addFact(since, when, false)
	}
	switch {
	case s.State == servers.Down && (s.Applied == 0 || s.Behind == 0): // the position is unknown, or nothing was written since
	case s.Behind == 0:
		c.addFact(w.Text("servers.data"), w.Text("servers.level"), false)
	default:
		c.addFact(w.Text("servers.data"), w.Text("servers.behind", "n", w.Num(s.Behind)), s.State == servers.Stuck)
	}
	if s.Problem != "" && s.State != servers.Joining {
		c.Details = append(c.Details, s.Problem)
	}
	if s.Machine != nil {
		c.machine(w, *s.Machine, now)
	}
	c.addFact(w.Text("servers.address"), s.Raft, false)
	return c
}

func (c *serverCard) machine(w localui.Localizer, m servers.Machine, now time.Time) {
	c.addFact(w.Text("servers.disk"), w.Text("servers.free", "size", w.Bytes(int64(m.Free))), m.LowDisk())
	if m.Volume == "clear" {
		c.addFact(w.Text("servers.disk"), w.Text("servers.clear"), true)
	}
	if len(m.Backups) == 0 {
		c.addFact(w.Text("servers.copy"), w.Text("servers.no_copies"), true)
	}
	for _, p := range m.Backups {
		c.addFact(w.Text("servers.copy"), ago(w, p.Made, now)+" · "+p.Place, p.Bad)
	}
	for _, cert := range m.Certificates {
		text := w.Text("servers.until", "day", cert.Until.In(clock.Country).Format("02/01/2006"))
		switch {
		case cert.Until.IsZero():
			text = w.Text("servers.no_certificate")
		case cert.Renews:
			text = w.Text("servers.renews")
		}
		c.addFact(w.Text("servers.certificate"), cmp.Or(w.Locale["cluster.site."+cert.Kind], cert.Kind)+": "+text, cert.Bad)
	}
	c.addFact(w.Text("sync.version"), m.Version, false)
	if len(m.Problems) > 0 {
		c.addFact(w.Text("servers.fault"), w.Text("servers.call"), true)
		c.Details = append(c.Details, m.Problems...)
	}
}
