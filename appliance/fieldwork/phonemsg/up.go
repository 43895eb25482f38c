package phonemsg

import (
	"crypto/subtle"
	"encoding/json"
	"fmt"
	"regexp"

	"tramxa/appliance/population"
)

// Kind says what a letter is about.
type Kind string

// The kinds of letters from a phone.
const (
	KindHello Kind = "hello" // the first: who she is
	KindSlip  Kind = "slip"  // the slip of an area and a month, as it stands
	KindAsks  Kind = "asks"  // she wants something
)

// Bytes stand in letters as base64url.
type Bytes []byte

// MarshalText implements encoding.TextMarshaler.
func (b Bytes) MarshalText() ([]byte, error) { return b64.AppendEncode(nil, b), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (b *Bytes) UnmarshalText(text []byte) (err error) {
	*b, err = b64.AppendDecode(nil, text)
	return err
}

// Up is what a phone writes. Fields that a later app adds are passed over. The parts of
// another kind are nil.
type Up struct {
	V     int    `json:"v"`
	Kind  Kind   `json:"kind"`
	App   string `json:"app,omitempty"`   // its release
	Clock string `json:"clock,omitempty"` // of the phone, RFC 3339; it may be wrong
	Got   uint64 `json:"got,omitempty"`   // newest letter to the phone that it has for good

	*Hello
	*Slip
	*Asks
}

// Hello introduces a phone.
type Hello struct {
	Secret Bytes  `json:"secret"` // of the invitation
	Sign   Bytes  `json:"sign"`   // public key, P-256
	Seal   Bytes  `json:"seal"`   // public key, P-256
	Device string `json:"device"`
}

// Slip is the whole slip of an area and a month, as it stands on the phone.
type Slip struct {
	Area  population.ID     `json:"area"`
	Month population.Period `json:"month"`
	Rows  []Row             `json:"rows"`
	Gone  []Gone            `json:"gone,omitempty"` // rows that she removed
	Last  uint64            `json:"last"`           // newest change of the phone, in whatever slip
	Done  bool              `json:"done,omitempty"` // she hands it in
	Note  string            `json:"note,omitempty"`
	Have  []Have            `json:"have,omitempty"` // all slips on the phone
}

// Have says how far a slip is on the phone, so that the station sees what did not come.
type Have struct {
	Area  population.ID     `json:"area"`
	Month population.Period `json:"month"`
	Last  uint64            `json:"last"` // newest change of it
}

// Row is a row of a slip; Ref, Table and Values are those of slip.Row.
type Row struct {
	Ref       string              `json:"ref"`
	N         uint64              `json:"n"` // number of its last change; the phone counts 1, 2, 3 … and never again
	Table     int                 `json:"table"`
	Values    map[string][]string `json:"values"`
	At        string              `json:"at,omitempty"`
	Unchecked bool                `json:"unchecked,omitempty"` // the phone had no rules yet
}

// Gone is a row that was removed.
type Gone struct {
	Ref string `json:"ref"`
	N   uint64 `json:"n"`
}

// Asks is a wish.
type Asks struct {
	Want string `json:"want"` // WantBook
}

// WantBook asks for the book anew.
const WantBook = "book"

const (
	maxWord = 200
	maxNote = 2000
	maxRows = 2000
)

var refs = regexp.MustCompile(`^[0-9A-Za-z-]{1,24}$`)

func parseUp(b []byte) (u Up, err error) {
	if err := json.Unmarshal(b, &u); err != nil {
		return u, fmt.Errorf("%w: what the letter says: %w", ErrFormat, err)
	}
	if !u.sound() {
		return u, fmt.Errorf("%w: what the letter says, kind %.20q", ErrFormat, u.Kind)
	}
	return u, nil
}

func (u Up) sound() bool {
	if u.V < 1 || len(u.App) > maxWord || len(u.Clock) > maxWord {
		return false
	}
	switch u.Kind {
	case KindHello:
		return u.Hello != nil && len(u.Device) <= maxWord
	case KindSlip:
		return u.Slip != nil && u.Slip.sound()
	case KindAsks:
		return u.Asks != nil && len(u.Want) <= maxWord
	}
	return true // of a later app; the caller says so
}

func (s Slip) sound() bool {
	if s.Area == 0 || s.Month == 0 || !s.Month.Valid() || len(s.Note) > maxNote || len(s.Rows) > maxRows || len(s.Gone) > maxRows || len(s.Have) > maxRows {
		return false
	}
	seen := make(map[string]bool)
	once := func(ref string, n uint64) bool {
		if seen[ref] || !refs.MatchString(ref) || n == 0 || n > s.Last {
			return false
		}
		seen[ref] = true
		return true
	}
	for _, r := range s.Rows {
		if !once(r.Ref, r.N) {
			return false
		}
	}
	for _, g := range s.Gone {
		if !once(g.Ref, g.N) {
			return false
		}
	}
	return true
}

// Open reads a letter of a phone that is known.
func (s *Station) Open(letter []byte, from Phone) (Up, error) {
	o, err := Unseal(letter, s.open)
	if err != nil {
		return Up{}, err
	}
	if o.Head.Down || o.Head.Box != from.Box {
		return Up{}, ErrSigned
	}
	if err := o.By(from.Sign[:]); err != nil {
		return Up{}, err
	}
	return parseUp(o.Payload)
}

// Meet reads the first letter of a phone that was invited: it has the secret of the
// invitation, and brings the keys.
func (s *Station) Meet(letter []byte) (Up, Phone, error) {
	o, err := Unseal(letter, s.open)
	if err != nil {
		return Up{}, Phone{}, err
	}
	u, err := parseUp(o.Payload)
	if err != nil {
		return u, Phone{}, err
	}
	p := Phone{Box: o.Head.Box}
	if u.Kind != KindHello || o.Head.Down || copy(p.Seal[:], u.Seal) != len(u.Seal) || copy(p.Sign[:], u.Sign) != len(u.Sign) {
		return u, p, fmt.Errorf("%w: not the first letter of a phone", ErrFormat)
	}
	secret := s.Secret(p.Box)
	if subtle.ConstantTimeCompare(secret[:], u.Secret) != 1 {
		return u, p, ErrSigned
	}
	if err := p.check(); err != nil {
		return u, p, err
	}
	return u, p, o.By(p.Sign[:])
}
