package hubpages

import (
	"cmp"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"tramxa/localui"
	"tramxa/replication/hub"
	"tramxa/replication/province/servers"
)

// Default ports for an address that is entered without one.
const (
	raftPort = "8491"
	linkPort = "8492"
)

// memberWait is how long a request waits for a cluster membership change before it redirects.
const memberWait = 8 * time.Second

// A node's name and address go into a shell command that the operator copies, so they allow no metacharacters.
var (
	memberName    = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]{0,31}$`)
	memberAddress = regexp.MustCompile(`^([A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9A-Fa-f:]+\]):[0-9]+$`)
)

// memberBody is the template data of the form that adds, replaces or removes a hub node.
type memberBody struct {
	Form     url.Values
	Old      string
	Removing bool
	Left     int    // number of servers after a removal
	Command  string // initializes the new server; "" until the form is filled in
	Codes    bool   // the node makes join codes
	Error    string
}

// parseChange parses the form. If the form is invalid, fault is the message key of the error.
func parseChange(f url.Values) (c hub.Change, fault string) {
	get := func(name string) string { return strings.TrimSpace(f.Get(name)) }
	if c.Remove = get("bo"); c.Remove != "" {
		if strings.ToLower(get("ten")) != c.Remove {
			fault = "member.no.confirm"
		}
		return c, fault
	}
	raft := withDefaultPort(get("dia-chi"), raftPort)
	host, _, _ := net.SplitHostPort(raft)
	c = hub.Change{Remove: get("thay"), Add: hub.Peer{ID: strings.ToLower(get("ten")), Raft: raft, Link: withDefaultPort(cmp.Or(get("cho-tram"), host), linkPort)}}
	switch {
	case !memberName.MatchString(c.Add.ID):
		fault = "member.no.name"
	case c.Add.ID == c.Remove:
		fault = "member.no.name_used"
	case c.Check() != nil || !memberAddress.MatchString(raft) || !memberAddress.MatchString(c.Add.Link) || raft == c.Add.Link:
		fault = "member.no.address"
	}
	return c, fault
}

func withDefaultPort(address, port string) string {
	if _, _, err := net.SplitHostPort(address); err == nil {
		return address
	}
	return net.JoinHostPort(address, port)
}

// initCommand returns the command to run on the new machine. It uses this node's backup folder.
func initCommand(c hub.Change, members []hub.Peer, all servers.List) string {
	stay := slices.DeleteFunc(members, func(p hub.Peer) bool { return p.ID == c.Remove || p.ID == c.Add.ID })
	words := []string{"tramxa hub init --dir D --ca authority.key --id", c.Add.ID}
	if i := slices.IndexFunc(all, func(s servers.Server) bool { return s.Here && s.Machine != nil && len(s.Machine.Backups) > 0 }); i >= 0 {
		words = append(words, "--backup", `"`+all[i].Machine.Backups[0].Place+`"`)
	}
	for _, p := range append(stay, c.Add) {
		words = append(words, "--peer", p.ID+"="+p.Raft+","+p.Link)
	}
	return strings.Join(words, " ")
}

func (h *hubPages) memberForm(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return h.memberShow(w, v, r.Form, "")
}

func (h *hubPages) memberShow(w http.ResponseWriter, v *localui.Visit, f url.Values, refused string) error {
	c, fault := parseChange(f)
	members := h.o.Hub.Peers()
	b := memberBody{Form: f, Old: c.Remove, Removing: f.Get("bo") != "", Left: len(members) - 1, Codes: h.o.Staff.Setup != nil}
	old := slices.IndexFunc(members, func(p hub.Peer) bool { return p.ID == c.Remove })
	switch {
	case f.Has("ten") && fault == "":
		b.Command = initCommand(c, members, h.o.Staff.Servers.LastPoll())
	case f.Has("ten"):
		refused = fault
	case old >= 0: // default to the old address, which the stations know
		f.Set("dia-chi", members[old].Raft)
		if usual, _ := parseChange(f); usual.Add.Link != members[old].Link {
			f.Set("cho-tram", members[old].Link)
		}
	case c.Remove != "":
		return localui.ErrNotFound
	}
	if refused != "" {
		b.Error = v.Text(refused)
	}
	return h.Show(w, v, localui.FormStatus(b.Error), "member", describeChange(v.Localizer, c, b.Removing), b)
}

func describeChange(w localui.Localizer, c hub.Change, removing bool) string {
	switch {
	case removing:
		return w.Text("member.remove", "id", c.Remove)
	case c.Remove != "":
		return w.Text("member.replace", "id", c.Remove)
	}
	return w.Text("member.add")
}

func (h *hubPages) memberPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	c, fault := parseChange(r.PostForm)
	if fault != "" {
		return h.memberShow(w, v, r.PostForm, fault)
	}
	// Write the audit entry first: a node that has removed itself can no longer write.
	h.logChange(r.Context(), h.auditEntry(r, v, "member.change", c.String()))
	done, err := h.o.Staff.Servers.StartChange(c)
	if err != nil {
		return h.memberShow(w, v, r.PostForm, "member.no.under_way")
	}
	select {
	case <-done:
		if why := hub.ChangeFailureOf(h.o.Staff.Servers.LastMembershipJob().Err); why != "" {
			return h.memberShow(w, v, r.PostForm, "member.no."+string(why))
		}
	case <-time.After(memberWait):
	case <-r.Context().Done():
	}
	return localui.Redirect(w, r, serversPath)
}
