package hubpages

import (
	"cmp"
	"net/http"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/lib/check"
	"tramxa/localui"
	"tramxa/replication/hub"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/servers"
	"tramxa/replication/province/setup"
)

// hubPill returns the badge for the worst of the hub's checks.
func (h *hubPages) hubPill(w localui.Localizer) localui.Pill {
	list := h.o.Board.Status().Checks
	switch list.Result() {
	case check.Good:
		return localui.Pill{Class: "good", Sign: "✓", Text: w.Text("hub.works")}
	case check.Unknown:
		return localui.Pill{Class: "wait", Sign: "●", Text: w.Text("hub.unknown")}
	}
	pill, problems := localui.Pill{Class: "bad", Sign: "⚠", Text: w.Text("pill.act")}, list.Problems()
	if problems[0].Name == "quorum" {
		pill.Text = w.Text("servers.pill.stands")
	} else if c, _ := problems.Find("node"); c.Result == check.Bad {
		working, voters := h.o.Staff.Servers.LastPoll().CountVoters()
		pill.Text = w.Text("servers.pill.some", "n", working, "of", voters)
	}
	return pill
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

	Shown, Passed []localui.CheckLine // the checks that need attention, and the others

	Finalize bool // the finalize page is available
	Setup    bool // the setup is available
}

// jobShown is how long the page shows the result of a membership change.
const jobShown = time.Hour

// cluster shows the hub's servers, checks and alerts.
func (h *hubPages) cluster(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	now := time.Now() // the servers report system time, not hub time
	b := clusterBody{Asked: v.Clock(now, now), Manage: h.may(v, manage) && !v.Session.Narrow}
	if h.o.Trust != nil {
		b.Trust = TrustPath
	}
	if watch := h.o.Staff.Servers; watch != nil {
		job := watch.LastMembershipJob()
		all := watch.Poll(r.Context())
		for _, s := range all {
			b.Cards = append(b.Cards, cardOfServer(v.Localizer, s, now))
		}
		b.Busy = job.Running()
		if b.Busy {
			w.Header().Set("Refresh", "5")
		}
		if b.Busy || now.Sub(job.Ended) < jobShown {
			b.Notes = append(b.Notes, jobNote(v.Localizer, job, now))
		}
	}
	b.Status = h.o.Board.Status() // after the poll
	shown, passed := b.Checks.Problems(), check.List{}
	for _, c := range b.Checks {
		switch {
		case c.Result != check.Good: // already among the problems
		case c.Name == "quorum", c.Name == agency.TokenCheck:
			shown = append(shown, c)
		default:
			passed = append(passed, c)
		}
	}
	b.Shown = v.CheckLines(shown, now, func(string) bool { return b.Manage })
	b.Passed = v.CheckLines(passed, now, nil)
	if m := h.o.Monitor; m != nil {
		b.Alerts = cardOfAlerts(v.Localizer, m, now)
	}
	b.Finalize = h.o.Staff.Finalize != nil && !v.Session.Narrow
	b.Setup = b.Manage && h.mayOpen(h.roleOf(v), setup.Path)
	if b.Finalize {
		if l, err := h.o.Hub.Levels(); err == nil && !l.Final() {
			b.Notes = append(b.Notes, localui.CheckResult{Class: "warn", Sign: "⚠", Text: v.Text("finalize.hub.wait", "level", l.InForce, "newest", l.Newest)})
		}
	}
	if v.Session.Narrow {
		b.Notes = append(b.Notes, localui.CheckResult{Class: "warn", Text: v.Text("hindrance.narrow.hint")})
	}
	return h.Show(w, v, http.StatusOK, "cluster", v.Text("cluster.title"), b)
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
	Head  localui.CheckResult
	Facts []serverFact
}

type serverFact struct {
	Label string
	Lines []string
}

func (c *serverCard) addFact(label, text string) {
	if len(c.Facts) == 0 || c.Facts[len(c.Facts)-1].Label != label {
		c.Facts = append(c.Facts, serverFact{Label: label})
	}
	fact := &c.Facts[len(c.Facts)-1]
	fact.Lines = append(fact.Lines, text)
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
		c.addFact(since, when)
	}
	switch {
	case s.State == servers.Down && (s.Applied == 0 || s.Behind == 0): // the position is unknown, or nothing was written since
	case s.Behind == 0:
		c.addFact(w.Text("servers.data"), w.Text("servers.level"))
	default:
		c.addFact(w.Text("servers.data"), w.Text("servers.behind", "n", w.Num(s.Behind)))
	}
	if s.Machine != nil {
		c.machine(w, *s.Machine, now)
	}
	c.addFact(w.Text("servers.address"), s.Raft)
	return c
}

func (c *serverCard) machine(w localui.Localizer, m servers.Machine, now time.Time) {
	c.addFact(w.Text("servers.disk"), w.Text("servers.free", "size", w.Bytes(int64(m.Free))))
	if len(m.Backups) == 0 {
		c.addFact(w.Text("servers.copy"), w.Text("servers.no_copies"))
	}
	for _, p := range m.Backups {
		c.addFact(w.Text("servers.copy"), ago(w, p.Made, now)+" · "+p.Place)
	}
	for _, cert := range m.Certificates {
		text := w.Text("servers.until", "day", cert.Until.In(clock.Country).Format("02/01/2006"))
		switch {
		case cert.Until.IsZero():
			text = w.Text("servers.no_certificate")
		case cert.Renews:
			text = w.Text("servers.renews")
		}
		c.addFact(w.Text("servers.certificate"), cmp.Or(w.Locale["cluster.site."+cert.Kind], cert.Kind)+": "+text)
	}
	c.addFact(w.Text("sync.version"), m.Version)
}
