package adopt

import (
	"cmp"
	"crypto/ed25519"
	"errors"
	"fmt"
	"maps"
	"slices"

	"tramxa/appliance/codelist"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/reporting/circular"
	"tramxa/appliance/reporting/report"
)

// Why a circular that is signed and understood is still not taken.
var (
	ErrNoProvince = errors.New("this station does not know the server of its province, so nothing can be proven to be signed by it")
	ErrClosed     = errors.New("a form of this circular begins in a month that is closed here; the province must sign one that begins later")
	ErrAgain      = errors.New("this circular is in force here already")
	ErrNewer      = hint.New("this circular counts what this version of the program does not know yet", "update tramxa first")
)

// Change is what a circular would change at a station.
type Change struct {
	Name  string `json:"name"`
	Forms []Form `json:"forms,omitempty"`
	Codes []Code `json:"codes,omitempty"`
	// Reports is how they go out from then on; nil: as before.
	Reports *circular.Reports `json:"reports,omitempty"`
	entry   population.LayoutAdopted
}

// Form is a form that changes.
type Form struct {
	Form    string            `json:"form"`
	Layout  string            `json:"layout"`
	From    population.Period `json:"from"`
	Lines   int               `json:"lines"` // on the paper, headings too
	Added   []string          `json:"added,omitempty"`
	Dropped []string          `json:"dropped,omitempty"`
}

// Code is a code that is new, is called differently or ends.
type Code struct {
	List    codelist.List   `json:"list"`
	Code    population.Code `json:"code"`
	Vi      string          `json:"vi"`
	En      string          `json:"en"`
	From    population.Date `json:"from,omitzero"`
	To      population.Date `json:"to,omitzero"`
	Records int             `json:"records,omitempty"` // persons who have the code that ends
}

// Look reads a signed file and compares it with what is in force. today is the day on
// which it would be adopted. Errors wrap those of package circular, report.ErrLayout,
// ErrClosed, ErrAgain or ErrNewer.
func Look(v *register.View, file []byte, hub ed25519.PublicKey, today population.Date) (*Change, error) {
	c, err := circular.Open(file, hub)
	if err != nil {
		return nil, err
	}
	for _, l := range v.Layouts() {
		if e, ok := l.Entry.(population.LayoutAdopted); ok && slices.Equal(e.File, file) {
			return nil, ErrAgain
		}
	}
	ch := &Change{Name: c.Name, Reports: c.Reports, entry: population.LayoutAdopted{Name: c.Name, Date: today, File: file}}
	if c.Reports != nil && v.PeriodClosed(c.Reports.From) {
		return nil, ErrClosed // the papers of signed reports would be others
	}
	if err := ch.forms(v, c); err != nil {
		return nil, err
	}
	return ch, ch.codes(v, c)
}

// Entry is what puts the circular in force.
func (c *Change) Entry() population.Entry { return c.entry }

func (c *Change) forms(v *register.View, of circular.Circular) error {
	layouts, err := report.LayoutsOf(of)
	if err != nil {
		return err
	}
	known, err := report.Known(v)
	if err != nil {
		return err
	}
	for _, l := range layouts {
		if l.Level > register.Newest() {
			return ErrNewer
		}
		if v.PeriodClosed(l.From) {
			return ErrClosed
		}
		if slices.ContainsFunc(known, func(k report.Layout) bool { return k.ID == l.ID }) {
			return fmt.Errorf("%w: there is a form %s already; the new one needs an id of its own", report.ErrLayout, l.ID)
		}
		was := current(known, l)
		f := Form{Form: l.Form, Layout: l.ID, From: l.From, Lines: len(l.Rows)}
		f.Added, f.Dropped = missing(l.Rows, was.Rows), missing(was.Rows, l.Rows)
		c.Forms = append(c.Forms, f)
	}
	return nil
}

// current is the layout that l takes the place of; one without rows when it is new.
func current(known []report.Layout, l report.Layout) (was report.Layout) {
	for _, k := range known {
		if k.Form == l.Form && k.From <= l.From && k.From >= was.From {
			was = k
		}
	}
	return was
}

// missing names the rows of a that count what no row of b counts.
func missing(a, b []report.LayoutRow) (names []string) {
	for _, r := range a {
		if !r.Heading && !slices.ContainsFunc(b, func(o report.LayoutRow) bool { return o.Formula == r.Formula }) {
			names = append(names, r.Code+" "+r.Vi)
		}
	}
	return names
}

func (c *Change) codes(v *register.View, of circular.Circular) error {
	ending := make(map[key]int)
	for _, l := range slices.Sorted(maps.Keys(of.Codes)) {
		for _, it := range of.Codes[l] {
			c.Codes = append(c.Codes, Code{List: l, Code: it.Code, Vi: it.Vi, En: it.En, From: it.From, To: it.To})
			if !it.To.IsZero() {
				ending[key{l, it.Code}] = 0
			}
		}
	}
	if len(ending) == 0 {
		return nil
	}
	err := count(v, ending)
	for i, it := range c.Codes {
		if !it.To.IsZero() {
			c.Codes[i].Records = ending[key{it.List, it.Code}]
		}
	}
	return cmp.Or(err, v.Err())
}

type key struct {
	list codelist.List
	code population.Code
}

// count adds to codes how many persons of the book have them now.
func count(v *register.View, codes map[key]int) error {
	add := func(l codelist.List, code population.Code) {
		if _, ends := codes[key{l, code}]; ends {
			codes[key{l, code}]++
		}
	}
	err := v.Persons(func(p *population.Person) bool {
		if p.Active() {
			add(codelist.Relation, p.Relation)
			add(codelist.Education, p.Education)
			add(codelist.Marital, p.Marital)
			add(codelist.Residence, p.Residence)
			add(codelist.Ethnicity, p.Ethnicity)
		}
		return true
	})
	if err != nil {
		return err
	}
	return v.Healths(func(h *population.HealthState) bool {
		if m := timeline.Of(v, h.ID).Unstopped(); m != nil {
			add(codelist.Contraception, m.Method)
		}
		return true
	})
}
