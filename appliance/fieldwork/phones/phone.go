package phones

import (
	"slices"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
)

// Phone is a phone as the station knows it. Times are of the station's clock.
type Phone struct {
	Version int            `json:"version"`
	Box     phonemsg.Bytes `json:"box"`              // of 16 bytes
	Number  uint32         `json:"number,omitempty"` // in the register; 0: invited, and not heard of yet
	User    uint32         `json:"user"`             // the collaborator
	Health  bool           `json:"health,omitempty"` // keeps the tables about health

	By      uint32    `json:"by"` // who invited
	Invited time.Time `json:"invited"`
	Until   uint32    `json:"until"`            // last day of the invitation, as letter.Token has it
	Code    string    `json:"code,omitempty"`   // to be typed, until the phone is heard of
	Waits   bool      `json:"waits,omitempty"`  // the province has the invitation for the code
	Closed  bool      `json:"closed,omitempty"` // withdrawn, lost, or another's
	Shut    bool      `json:"shut,omitempty"`   // and the province knows it

	// UserSeq is the newest entry about the user at the time of the invitation. A later
	// entry that disables her closes the phone.
	UserSeq uint64 `json:"user_seq,omitempty"`

	Heard time.Time `json:"heard,omitzero"`
	App   string    `json:"app,omitempty"`   // release on the phone
	Up    uint64    `json:"up,omitempty"`    // newest letter that came
	Got   uint64    `json:"got,omitempty"`   // newest letter that the phone has
	Down  uint64    `json:"down,omitempty"`  // newest letter to the phone that the province took
	Wants bool      `json:"wants,omitempty"` // the book anew
	Book  Sent      `json:"book,omitzero"`
	Told  string    `json:"told,omitempty"` // sum of what it was told of its slips

	Slips []Slip `json:"slips,omitempty"`
	Late  []Late `json:"late,omitempty"`
}

// Sent is the book that went to a phone last.
type Sent struct {
	At    time.Time         `json:"at"`
	Month population.Period `json:"month"` // that was open
	Sum   string            `json:"sum"`
	Areas string            `json:"areas,omitempty"` // sum of the ids of the areas in it
	Homes []population.ID   `json:"homes,omitempty"` // the households in it
}

// Slip is what a phone sent of the slip of an area and a month.
type Slip struct {
	Area   population.ID     `json:"area"`
	Month  population.Period `json:"month"`
	Letter uint64            `json:"letter"`          // the newest that was about it
	Came   time.Time         `json:"came,omitzero"`   // and when
	Last   uint64            `json:"last"`            // newest change that came
	Known  uint64            `json:"known,omitempty"` // newest change on the phone, as another letter tells
	Done   bool              `json:"done,omitempty"`  // handed in
	Note   string            `json:"note,omitempty"`
	Refs   []string          `json:"refs,omitempty"` // rows that are on the phone
	Moved  []Moved           `json:"moved,omitempty"`

	// These fields reveal a slip that was lost or replaced by an older one.
	Placed    map[string]uint64 `json:"placed,omitzero"`     // change number of each row that the station's slip should have, by ref
	Lines     int               `json:"lines,omitempty"`     // of the station's slip after the letter
	Lost      int               `json:"lost,omitempty"`      // its count of lost changes then
	Unapplied bool              `json:"unapplied,omitempty"` // the letter came while the slip was unreadable
}

// Home returns the slip that holds a row: this one, unless the officer has moved the row.
func (s Slip) Home(ref string) slip.Key {
	k := s.Key()
	for _, m := range s.Moved {
		if m.Ref == ref {
			k.Month = m.Month
		}
	}
	return k
}

// Moved is a row that went to the slip of another month.
type Moved struct {
	Ref   string            `json:"ref"`
	Month population.Period `json:"month"`
}

// Key says which slip it is.
func (s Slip) Key() slip.Key { return slip.Key{Area: s.Area, Month: s.Month} }

// Why says why a row is not in its slip.
type Why string

// Why a row is late.
const (
	SlipClosed Why = "closed"  // the slip is in the book already
	RowInBook  Why = "in_book" // the row is, as it was before
	RowGone    Why = "gone"    // she removed it, and it is in the book
	TooOld     Why = "old"     // nobody looks at the slip of that month any more
	TooSoon    Why = "soon"    // the month is still to come
	NoArea     Why = "area"    // the book has no such area
	NotHers    Why = "others"  // the area is another collaborator's
	NoRoom     Why = "room"    // the slip cannot hold it
	Damaged    Why = "damaged" // the slip cannot be read

	ClosedNew  Why = "phone_closed"      // a closed phone sent a new row
	ClosedEdit Why = "phone_closed_edit" // a closed phone changed a row that is in a slip
	ClosedGone Why = "phone_closed_gone" // a closed phone removed such a row
)

// Late is a row that waits for the officer, because it has no place in its slip.
type Late struct {
	Area  population.ID     `json:"area"`
	Month population.Period `json:"month"`
	Row   phonemsg.Row      `json:"row"`
	Why   Why               `json:"why"`
	At    time.Time         `json:"at"`
}

// ID is the phone's mailbox.
func (p Phone) ID() (id phonemsg.BoxID) {
	copy(id[:], p.Box)
	return id
}

// Slip returns what came of a slip; nothing yet: an empty one.
func (p Phone) Slip(k slip.Key) Slip {
	for _, s := range p.Slips {
		if s.Key() == k {
			return s
		}
	}
	return Slip{Area: k.Area, Month: k.Month}
}

// maxSlips bounds how many slips are remembered: five areas for two years.
const maxSlips = 120

// SetSlip keeps what came of a slip.
func (p *Phone) SetSlip(s Slip) {
	p.Slips = slices.DeleteFunc(slices.Clone(p.Slips), func(old Slip) bool { return old.Key() == s.Key() })
	p.Slips = append(p.Slips, s)
	if len(p.Slips) > maxSlips {
		slices.SortStableFunc(p.Slips, func(a, b Slip) int { return int(a.Month) - int(b.Month) })
		p.Slips = p.Slips[1:]
	}
}

// SetLate keeps a row for the officer, in the place of what came of it before.
func (p *Phone) SetLate(l Late) {
	p.Late = append(p.without(l.Row.Ref), l)
}

// TakeLate takes a row off the list; false: somebody has done that.
func (p *Phone) TakeLate(ref string) (Late, bool) {
	i := slices.IndexFunc(p.Late, func(l Late) bool { return l.Row.Ref == ref })
	if i < 0 {
		return Late{}, false
	}
	l := p.Late[i]
	if p.Late = p.without(ref); len(p.Late) == 0 {
		p.Late = nil
	}
	return l, true
}

func (p *Phone) without(ref string) []Late {
	return slices.DeleteFunc(slices.Clone(p.Late), func(l Late) bool { return l.Row.Ref == ref })
}
