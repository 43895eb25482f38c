package stationpages

import (
	"slices"
	"strconv"

	"tramxa/appliance/clock"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/rules"
	"tramxa/localui"
)

// entryLine is one entry in words.
type entryLine struct {
	Seq      uint64
	Kind     string // in words
	Slug     string // name of the kind
	When     string
	Counted  string
	Late     bool // counts in a later month than it happened in
	NotNew   bool // dated before its month, but not counted as an event there
	People   []localui.Link
	House    *localui.Link
	Text     string
	Note     string
	Reasons  []string // of soft findings
	Actor    string
	At       string
	Unsure   bool // the clock could not be trusted
	Amended  uint64
	Annulled uint64
	CanAmend bool
	CanAnnul bool        // with all that was written with it
	Restore  uint64      // the annulment to take back, 0 none
	Half     bool        // a part of what was written together is annulled, the rest not
	Parts    []entryLine // what was written with it
	Apart    bool        // of a part: in force where the act is not, or the other way
}

// programReasons maps the reasons that the program itself stores for soft findings to locale
// keys. They are in existing journals, so they are translated when shown.
var programReasons = map[string]string{"import": "reason.import", "undo": "reason.undo", "renewal": "reason.renewal",
	"phone": "reason.phone", "demo": "reason.demo", slipentry.NoReason: "reason.slip"}

// entryLine words an entry. about is the person whose page it stands on, who is
// then not named again.
func lineOfEntry(w localui.Words, v *register.View, seq uint64, e population.Entry, about population.ID) entryLine {
	l := entryLine{Seq: seq, Kind: kind(w, e), Slug: e.Kind().String(), When: w.Date(e.When()), Note: e.Extra().Note, Text: says(w, v, e)}
	if c := e.Counted(); c != 0 {
		l.Counted = w.Period(c)
		if e.When().Month != 0 && population.PeriodOf(e.When()) < c {
			l.NotNew = notNew(v, e)
			l.Late = !l.NotNew
		}
	}
	for _, id := range population.About(e) {
		if id == about || about != 0 && e.Kind() == population.KindHouseholdOpened {
			continue
		}
		if len(l.People) == 6 {
			l.People = append(l.People, localui.Link{Label: "…"})
			break
		}
		if p := v.Person(id); p != nil && p.Exists() {
			l.People = append(l.People, localui.Link{Href: "/nguoi/" + id.String(), Label: p.Name})
		} else if name := nameIn(e, id); name != "" { // annulled: in the book no more
			l.People = append(l.People, localui.Link{Label: name})
		}
	}
	if h := v.Household(homeOf(v, e)); h != nil {
		l.House = &localui.Link{Href: "/ho/" + h.ID.String(), Label: w.Text("household.short", "n", localui.HomeName(v, h))}
	}
	for _, c := range e.Extra().Confirmed {
		key, reason := "entry.confirmed", c.Reason
		if label := programReasons[reason]; label != "" {
			key, reason = "entry.automatic", w.Text(label)
		}
		if c.Reason == "" { // ticked: an entry about health has no place for words
			key = "entry.ticked"
			if m, ok := v.Meta(seq); ok && m.Envelope.Op != 0 { // a series has no checkbox
				key, reason = "entry.automatic", w.Text("reason.series")
			}
		}
		l.Reasons = append(l.Reasons, w.Text(key, "what", rules.Asked(c.Rule, w.Lang), "reason", reason))
	}
	if h, ok := e.(population.HeadChanged); ok {
		l.Text = headBefore(w, v, seq, h)
	}
	if m, ok := v.Meta(seq); ok {
		l.Actor = actor(w, v, m.Envelope.Actor)
		l.At = clock.Stamp(m.Envelope.At, m.Envelope.Offset).Format("15:04 02/01/2006")
		l.Unsure = !m.Envelope.Trusted
	}
	l.CanAmend = forms.Of(e) != nil && e.Kind() != population.KindAreaDefined
	return l
}

// nameIn is the name with which an entry brings a person into the book.
func nameIn(e population.Entry, id population.ID) string {
	var list []population.Member
	switch e := e.(type) {
	case population.HouseholdOpened:
		list = e.Members
	case population.PersonRegistered:
		list = []population.Member{e.Member}
	case population.Birth:
		list = []population.Member{e.Child}
	case population.Arrival:
		list = []population.Member{e.Member}
	case population.ScopeCorrection:
		list = []population.Member{e.Member}
	}
	for _, m := range list {
		if m.ID == id {
			return m.Name
		}
	}
	return ""
}

func actor(w localui.Words, v *register.View, n uint32) string {
	if n == 0 {
		return w.Text("actor.station")
	}
	if u := v.User(n); u != nil {
		return u.Name
	}
	return strconv.FormatUint(uint64(n), 10)
}

// kind names what an entry is.
func kind(w localui.Words, e population.Entry) string {
	name := e.Kind().String()
	if s, ok := e.(population.ScopeCorrection); ok {
		name += map[population.Scope]string{population.ScopeMissed: ".missed", population.ScopeDouble: ".double", population.ScopeOut: ".out"}[s.Scope]
	}
	if c, ok := e.(population.HealthChecked); ok && w.Code("health_check", c.What) != "" {
		return w.Code("health_check", c.What)
	}
	if _, ok := e.(population.Unknown); ok {
		return w.Text("kind.unknown")
	}
	return w.Text("kind." + name)
}

// householdOf is the household an entry leads to.
func householdOf(e population.Entry) (id population.ID) {
	for _, n := range population.Names(e) {
		if n.Type == population.TypeHousehold {
			id = n.ID
		}
	}
	return id
}

// homeOf is householdOf, and of a death the household the person lived in last.
func homeOf(v *register.View, e population.Entry) population.ID {
	if d, ok := e.(population.Death); ok {
		if p := v.Person(d.Person); p != nil && len(p.Stays) > 0 {
			return p.Stays[len(p.Stays)-1].Household
		}
	}
	return householdOf(e)
}

// history words all that was ever written about an entity, act by act, newest
// first.
// Amendments and annulments are told on the entries they concern.
func history(w localui.Words, v *register.View, ref population.Ref, about population.ID) ([]entryLine, error) {
	past, err := v.History(ref)
	if err != nil {
		return nil, err
	}
	slices.Reverse(past)
	return acts(w, v, past, about)
}

// headBefore words a change of head by whom the new one follows.
func headBefore(w localui.Words, v *register.View, seq uint64, e population.HeadChanged) string {
	if h, err := v.HouseholdAsOf(e.Household, population.Date{}, seq-1); err == nil && h != nil && h.Head != e.Head {
		if p := v.Person(h.Head); p != nil {
			return w.Text("says.head_for", "name", p.Name)
		}
	}
	return w.Text("says.head")
}
