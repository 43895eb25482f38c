package station

import (
	"encoding/hex"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/lib/bounded"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/phonesync"
	"tramxa/service/node/cliout"
)

// PhoneInfo describes a collaborator's phone in the output of 'station phone list'.
type PhoneInfo struct {
	ID      string    `json:"id"`
	User    string    `json:"user"`   // login of the collaborator
	Name    string    `json:"name"`   // the collaborator's name
	Device  string    `json:"device"` // "" until the phone has paired
	State   string    `json:"state"`  // invited, over, in use, closed
	Heard   time.Time `json:"heard,omitzero"`
	Late    int       `json:"late,omitempty"`    // rows that wait for the officer
	Missing int       `json:"missing,omitempty"` // slips with rows that have not arrived yet
	Unread  bool      `json:"unread,omitempty"`  // a message is waiting for the phone
}

// PhoneInvitation is the output of 'station phone invite'.
type PhoneInvitation struct {
	ID    string `json:"id"`
	Link  string `json:"link,omitempty"` // empty if the hub has no phone site yet
	Code  string `json:"code"`
	Until string `json:"until"` // last day of validity
}

func (n *Node) handlePhones(r *http.Request) (any, error) {
	m, err := n.phones()
	if err != nil {
		return nil, err
	}
	if err := m.Post.RevokeFormerCollaborators(r.Context()); err != nil {
		n.log.Error("phones of retired users were not closed", "error", err)
	}
	list := []PhoneInfo{}
	err = n.View(r.Context(), func(v *register.View) error {
		known := v.Phones()
		for _, one := range m.Post.Phones().List() {
			l := PhoneInfo{ID: hex.EncodeToString(one.Box), State: phoneState(one, n.Status().Now), Heard: one.Heard, Late: len(one.Late), Unread: one.Down > one.Got}
			if u := v.User(one.User); u != nil {
				l.User, l.Name = u.Login, u.Name
			}
			if i := slices.IndexFunc(known, func(f population.Phone) bool { return f.Number == one.Number }); i >= 0 && one.Number != 0 {
				l.Device = known[i].Name
			}
			for _, s := range one.Slips {
				if s.Known > s.Last {
					l.Missing++
				}
			}
			list = append(list, l)
		}
		return v.Err()
	})
	return list, err
}

func phoneState(one phones.Phone, now time.Time) string {
	switch {
	case one.Closed:
		return "closed"
	case one.Number != 0:
		return "in use"
	case phonemsg.UnixDay(now) > one.Until, one.InvitedInFuture(now):
		return "over"
	}
	return "invited"
}

func (n *Node) handlePhoneInvite(w http.ResponseWriter, r *http.Request) error {
	m, err := n.phones()
	if err != nil {
		return err
	}
	q := r.URL.Query()
	by, err := n.actor(r.Context(), q.Get("as"))
	if err != nil {
		return err
	}
	var user uint32
	err = n.View(r.Context(), func(v *register.View) error { user = v.UserByLogin(q.Get("user")); return v.Err() })
	if err != nil {
		return err
	}
	if int(n.Store().Level()) < population.KindPhonePaired.Level() {
		return hint.Wrap(cliout.Refusedf("this station writes no entries about phones yet"), "finalize the update, first at the hub ('tramxa hub finalize'), then here ('tramxa update finalize'); a new station needs only 'tramxa station sync'")
	}
	one, err := m.Post.Invite(r.Context(), by, user, q.Get("health") != "")
	switch {
	case errors.Is(err, phonesync.ErrNotCollaborator):
		return hint.Wrap(cliout.Refusedf("%q is not a collaborator of this station", q.Get("user")), "'tramxa station user list' names them")
	case errors.Is(err, phonesync.ErrNoAreas):
		return cliout.Refusedf("%q has no area yet", q.Get("user"))
	case err != nil:
		return err
	}
	i, err := m.Post.Invitation(r.Context(), one.ID())
	if err != nil {
		return err
	}
	out := PhoneInvitation{ID: hex.EncodeToString(one.Box), Code: i.Code.String(), Until: time.Unix(int64(one.Until)*24*60*60, 0).UTC().Format(time.DateOnly)}
	if site := m.Post.Phones().Mailbox().Site; site != "" {
		out.Link = i.Link(site)
	}
	return cliout.WriteJSON(w, out)
}

func (n *Node) handlePhoneClose(w http.ResponseWriter, r *http.Request) error {
	m, err := n.phones()
	if err != nil {
		return err
	}
	by, err := n.actor(r.Context(), r.URL.Query().Get("as"))
	if err != nil {
		return err
	}
	id := r.URL.Query().Get("id")
	for _, one := range m.Post.Phones().List() {
		if full := hex.EncodeToString(one.Box); len(id) >= 8 && strings.HasPrefix(full, id) {
			const lost population.Code = 1
			if err := m.Post.RevokePhone(r.Context(), by, one.ID(), lost); err != nil {
				return err
			}
			return cliout.WriteJSON(w, map[string]string{"closed": full})
		}
	}
	return hint.Wrap(cliout.Refusedf("there is no phone %q", id), "'tramxa station phone list' names them; eight digits are enough")
}

type phoneMessageResult struct {
	Outcome phonesync.Outcome `json:"outcome"`
	New     int               `json:"new,omitempty"`
	Removed int               `json:"removed,omitempty"`
	Differ  int               `json:"differ,omitempty"`
	Late    int               `json:"late,omitempty"`
}

func (n *Node) handlePhoneLetters(w http.ResponseWriter, r *http.Request) error {
	m, err := n.phones()
	if err != nil {
		return err
	}
	text, err := bounded.ReadAll(r.Body, 2<<20, cliout.Usagef("the text exceeds 2 MiB; split it between messages and import each part"))
	if err != nil {
		return err
	}
	list, err := phonemsg.ParseText(text)
	if err != nil {
		return cliout.Usagef("%v", err)
	}
	out := []phoneMessageResult{}
	for _, l := range list {
		t, err := m.Post.Receive(r.Context(), l)
		if err != nil {
			return err
		}
		out = append(out, phoneMessageResult{t.Outcome, t.New, t.Removed, t.Conflicts, t.Pending})
	}
	return cliout.WriteJSON(w, out)
}
