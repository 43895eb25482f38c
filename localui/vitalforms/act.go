// Package vitalforms turns birth and death certificates (package vital) into the forms of the
// station, for somebody to confirm. Page and verb share it.
//
// Nothing is written twice. The key of a command follows from the paper, and a birth or death
// that came into the book another way is recognised by the person and the day.
package vitalforms

import (
	"context"
	"net/url"
	"strings"

	"tramxa/appliance/exchange/signers"
	"tramxa/appliance/exchange/vitalcert"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/rules"
	"tramxa/localui"
)

// The states of an act.
const (
	Ready    = "ready"    // nothing speaks against it
	Check    = "check"    // somebody must look: Doubts say at what
	Known    = "known"    // the book has it
	Stranger = "stranger" // the person is not found, or is not in the commune now
	Altered  = "altered"  // the paper is not what was signed
	Recorded = "recorded" // just now
)

// Act is a paper held against the book.
type Act struct {
	ID     string          `json:"id"`
	State  string          `json:"state"`
	Paper  vitalcert.Paper `json:"paper"`
	Person population.ID   `json:"person,omitempty"` // the mother or who died; of a known birth the child
	Doubts []string        `json:"doubts,omitempty"`
	Seq    uint64          `json:"seq,omitempty"` // of the entry that was written from this paper

	Form    *forms.Form `json:"-"` // nil unless Ready or Check
	Values  url.Values  `json:"-"` // of the form, with the command's key
	command registrar.Command
}

// Open reports whether the act can be written.
func (a Act) Open() bool { return a.State == Ready || a.State == Check }

// Registrar is *registrar.Registrar.
type Registrar interface {
	Check(context.Context, uint32, registrar.Command) (registrar.Answer, error)
	Record(context.Context, uint32, registrar.Command) (registrar.Answer, error)
}

// Clerk is a user at the book. All fields are required.
type Clerk struct {
	localui.Words
	View      func(context.Context, func(*register.View) error) error
	Registrar Registrar
	User      uint32
	Today     population.Date
	Roots     signers.Roots // may be empty
}

// Look says what would become of a paper. It writes nothing.
func (c Clerk) Look(ctx context.Context, p vitalcert.Paper) (a Act, err error) {
	err = c.View(ctx, func(v *register.View) error {
		a = c.Propose(v, p)
		return v.Err()
	})
	if err != nil || a.command.Entries == nil {
		return a, err
	}
	answer, err := c.Registrar.Check(ctx, c.User, a.command)
	if answer.Status != registrar.StatusPassed {
		for _, f := range answer.Findings {
			a.doubt(rules.Text(rules.ViDates(f), c.Lang))
		}
	}
	return a, err
}

// Confirm writes a paper that is Ready. With a reason it also writes one that wanted a look,
// unless a rule forbids it.
func (c Clerk) Confirm(ctx context.Context, p vitalcert.Paper, reason string) (Act, error) {
	a, err := c.Look(ctx, p)
	if err != nil || a.command.Entries == nil || a.State == Check && reason == "" {
		return a, err
	}
	answer, err := c.Registrar.Record(ctx, c.User, a.command)
	if answer.Status == registrar.StatusAsk && reason != "" {
		for _, f := range answer.Findings {
			a.command.Confirm = append(a.command.Confirm, population.Confirmation{Rule: f.Rule, Reason: reason})
		}
		answer, err = c.Registrar.Record(ctx, c.User, a.command)
	}
	if err != nil {
		return a, err
	}
	if answer.Status != registrar.StatusRecorded || answer.Repeat {
		return c.Look(ctx, p)
	}
	a.State, a.Seq = Recorded, answer.Seqs[0]
	return a, nil
}

func (a *Act) doubt(text string) {
	if a.Doubts = append(a.Doubts, text); a.State == Ready {
		a.State = Check
	}
}

// Propose is Look without the rules.
func (c Clerk) Propose(v *register.View, p vitalcert.Paper) Act {
	p.CheckSigner(c.Roots, c.Today)
	a := Act{ID: p.ID(), State: Ready, Paper: p}
	if p.Signature.State == vitalcert.Altered {
		a.State = Altered
		return a
	}
	a.command.Key, a.Seq = keyOf(v, p)
	who, sure := p.Person.Find(v)
	if who != nil {
		a.Person = who.ID
		c.inBook(v, &a, who)
	}
	switch {
	case a.Seq != 0:
		a.State, a.Doubts = Known, nil
	case a.State == Known:
		if !sure {
			a.doubt(c.Text("vital.unsure", "name", who.Name, "born", who.Born.Vi()))
		}
	case who == nil || !who.Active():
		a.State = Stranger
	default:
		c.doubts(&a, who, sure)
		c.fill(v, &a, who)
	}
	if len(p.Unread) > 0 && a.State != Known {
		a.doubt(c.Text("vital.unread", "fields", strings.Join(p.Unread, ", ")))
	}
	return a
}

// inBook looks whether the book has the birth or the death.
func (c Clerk) inBook(v *register.View, a *Act, who *population.Person) {
	if a.Paper.Kind == vitalcert.Birth {
		if child, doubt := a.Paper.FindChild(v, who); child != nil {
			a.State, a.Person = Known, child.ID
		} else if doubt {
			a.doubt(c.Text("vital.twin"))
		}
	} else if who.Dead {
		if a.State = Known; who.Died != a.Paper.Date {
			a.doubt(c.Text("vital.other_day", "day", who.Died.Vi()))
		}
	}
}

func (c Clerk) doubts(a *Act, who *population.Person, sure bool) {
	p, s := a.Paper, a.Paper.Signature
	for _, d := range []struct {
		is  bool
		key string
	}{
		{!sure, "vital.unsure"},
		{s.State != vitalcert.Intact, "vital.compare"},
		{!s.Until.IsZero() && !p.Date.IsZero() && s.Until.Days() < p.Date.First().Days(), "vital.expired"},
		{s.Trust == signers.UnknownIssuer || s.Trust == signers.Expired, "signers.compare"},
		{p.Child.NoneLives, "vital.none_lives"},
		{p.Child.Surrogate, "vital.surrogate"},
		{p.Kind == vitalcert.Death && who.Relation == population.RelHead, "vital.head"},
		{a.command.Key.Seq%tries > 1, "vital.annulled"},
	} {
		if d.is {
			a.doubt(c.Text(d.key, "name", who.Name, "born", who.Born.Vi()))
		}
	}
}

// A paper's commands have this device, and its mark with a running number below tries.
const (
	device = 1<<31 - 1
	tries  = 256
)

// keyOf returns the entry that was written from a paper and stands, or else the key for one.
func keyOf(v *register.View, p vitalcert.Paper) (key registrar.Key, written uint64) {
	for try := uint64(1); try < tries; try++ {
		key = registrar.Key{Device: device, Seq: p.Mark()*tries + try}
		seqs, _ := v.Repeat(key.Device, key.Seq)
		if len(seqs) == 0 {
			break
		}
		if _, live := v.Entry(seqs[0]); live {
			return key, seqs[0]
		}
	}
	return key, 0
}
