// Package phonetest simulates a collaborator's phone for tests and load tests. It sends and
// receives messages as the app does, and holds its state in memory.
package phonetest

import (
	"crypto/ecdh"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hmac"
	"crypto/hpke"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/population"
)

// Phone is a simulated phone. It is not safe for concurrent use.
type Phone struct {
	Invitation phonemsg.Invitation
	Access     [32]byte // secret for its mailbox at the hub
	Clock      string   // the time reported in its messages
	OldApp     bool     // like the app of 0.4.0, it reads no parts

	Last  uint64 // number of its latest message
	Count uint64 // number of its latest change
	Slips []*Slip

	Answers  []*phonemsg.Answers
	Receipts map[string]phonemsg.Receipt

	Got      uint64 // number of the latest message from the station
	Book     *phonemsg.Book
	Statuses []phonemsg.SlipStatus

	open    *ecdh.PrivateKey
	sign    *ecdsa.PrivateKey
	station []byte            // the station's public signing key
	parts   map[string]string // by sum
}

// Slip is the slip of an area and a month on the phone.
type Slip struct{ phonemsg.Slip }

// New returns a phone with random keys for an invitation.
func New(i phonemsg.Invitation) (*Phone, error) {
	p := &Phone{Invitation: i}
	if _, err := rand.Read(p.Access[:]); err != nil {
		return nil, err
	}
	var err error
	if p.open, err = ecdh.P256().GenerateKey(rand.Reader); err != nil {
		return nil, err
	}
	p.sign, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	return p, err
}

// NewWithKeys returns a phone with the given P-256 private keys.
func NewWithKeys(i phonemsg.Invitation, open, sign []byte) (*Phone, error) {
	p := &Phone{Invitation: i}
	var err error
	if p.open, err = ecdh.P256().NewPrivateKey(open); err != nil {
		return nil, err
	}
	p.sign, err = ecdsa.ParseRawPrivateKey(elliptic.P256(), sign)
	return p, err
}

// AccessHash returns the SHA-256 hash of the phone's mailbox secret. The phone registers it with the hub.
func (p *Phone) AccessHash() [32]byte { return sha256.Sum256(p.Access[:]) }

// Public returns the phone's mailbox ID and public keys.
func (p *Phone) Public() (phonemsg.Phone, error) {
	out := phonemsg.Phone{Box: p.Invitation.Token.Box}
	copy(out.Seal[:], p.open.PublicKey().Bytes())
	sign, err := p.sign.PublicKey.Bytes()
	copy(out.Sign[:], sign)
	return out, err
}

// Write encodes u as the phone's next message.
func (p *Phone) Write(u phonemsg.FromPhone) ([]byte, error) {
	u.V, u.App, u.Clock, u.Got = 1, "lettertest", p.Clock, p.Got
	u.Parts = !p.OldApp
	b, err := json.Marshal(u)
	if err != nil {
		return nil, err
	}
	return p.Seal(b)
}

// Seal encrypts an arbitrary payload as the phone's next message.
func (p *Phone) Seal(payload []byte) ([]byte, error) {
	p.Last++
	return phonemsg.Seal(phonemsg.Header{Box: p.Invitation.Token.Box, Number: p.Last}, p.Invitation.Station[:], p.sign, payload)
}

// Hello returns the phone's first message.
func (p *Phone) Hello(device string) ([]byte, error) {
	k, err := p.Public()
	if err != nil {
		return nil, err
	}
	return p.Write(phonemsg.FromPhone{Kind: phonemsg.KindHello, Hello: &phonemsg.Hello{Secret: p.Invitation.Secret[:], Sign: k.Sign[:], Seal: k.Seal[:], Device: device}})
}

// RequestBook returns a message that asks the station for a fresh extract of the register.
func (p *Phone) RequestBook() ([]byte, error) {
	return p.Write(phonemsg.FromPhone{Kind: phonemsg.KindRequest, Asks: &phonemsg.Asks{Want: phonemsg.WantBook, Held: slices.Sorted(maps.Keys(p.parts))}})
}

// Slip returns the slip for an area and month, creating an empty one if needed.
func (p *Phone) Slip(area population.ID, month population.Period) *Slip {
	for _, s := range p.Slips {
		if s.Area == area && s.Month == month {
			return s
		}
	}
	s := &Slip{phonemsg.Slip{Area: area, Month: month, Rows: []phonemsg.Row{}}}
	p.Slips = append(p.Slips, s)
	return s
}

// Put adds a row to s or replaces the row with the same ref.
func (p *Phone) Put(s *Slip, ref string, table int, values map[string][]string) {
	p.Count++
	row := phonemsg.Row{Ref: ref, N: p.Count, Table: table, Values: values, At: p.Clock}
	if i := slices.IndexFunc(s.Rows, func(r phonemsg.Row) bool { return r.Ref == ref }); i >= 0 {
		s.Rows[i] = row
		return
	}
	s.Rows = append(s.Rows, row)
}

// Remove deletes a row from s.
func (p *Phone) Remove(s *Slip, ref string) {
	p.Count++
	s.Rows = slices.DeleteFunc(s.Rows, func(r phonemsg.Row) bool { return r.Ref == ref })
	s.Gone = append(s.Gone, phonemsg.DeletedRow{Ref: ref, N: p.Count})
}

// Send returns a message with the current state of s.
func (p *Phone) Send(s *Slip) ([]byte, error) {
	s.Last = p.Count
	return p.Write(phonemsg.FromPhone{Kind: phonemsg.KindSlip, Slip: &s.Slip})
}

func (p *Phone) unseal(b []byte) (phonemsg.Unverified, error) {
	key, err := hpke.NewDHKEMPrivateKey(p.open)
	if err != nil {
		return phonemsg.Unverified{}, err
	}
	return phonemsg.Unseal(b, key)
}

// Payload decrypts a message to the phone without verifying its sender.
func (p *Phone) Payload(b []byte) ([]byte, error) {
	o, err := p.unseal(b)
	return o.Payload, err
}

// Read verifies and applies a message from the station. It ignores duplicates.
func (p *Phone) Read(b []byte) error {
	o, err := p.unseal(b)
	if err != nil {
		return err
	}
	if !o.Header.Down || o.Header.Box != p.Invitation.Token.Box {
		return errors.New("message is for another phone")
	}
	if o.Header.Number <= p.Got {
		return nil
	}
	var d phonemsg.ToPhone
	if err := json.Unmarshal(o.Payload, &d); err != nil {
		return err
	}
	station := p.station
	if station == nil {
		if !hmac.Equal(d.Proof, phonemsg.KeyProof(p.Invitation.Secret, d.Key)) {
			return fmt.Errorf("%w: invalid proof of the station's key", phonemsg.ErrSignature)
		}
		station = d.Key
	}
	if err := o.Verify(station); err != nil {
		return err
	}
	if (d.Part != nil || d.Index != nil) && (p.OldApp || !p.assemble(&d)) {
		return nil
	}
	p.station, p.Got = station, o.Header.Number
	if d.Book != nil {
		p.Book = d.Book
	}
	p.Statuses, p.Receipts = d.Slips, d.Receipts
	return nil
}

// ReadAll reads the messages of a file.
func (p *Phone) ReadAll(messages [][]byte) error {
	for _, m := range messages {
		if err := p.Read(m); err != nil {
			return err
		}
	}
	return nil
}

// assemble stores a part, or completes an index from the stored parts. It reports whether d has become a whole book.
func (p *Phone) assemble(d *phonemsg.ToPhone) bool {
	if d.Part != nil {
		if p.parts == nil {
			p.parts = make(map[string]string)
		}
		p.parts[d.Part.Sum] = d.Part.Text
		return false
	}
	used, whole := make(map[string]string), true
	decode := func(sums []string, v any) {
		var text []byte
		for _, sum := range sums {
			used[sum] = p.parts[sum]
			text, whole = append(text, used[sum]...), whole && used[sum] != ""
		}
		whole = whole && json.Unmarshal(text, v) == nil
	}
	for _, sums := range d.Index.Areas {
		var a phonemsg.Area
		decode(sums, &a)
		d.Areas, d.Visits = append(d.Areas, a), append(d.Visits, a.Visits...)
	}
	for _, sums := range d.Index.Slips {
		var list []phonemsg.SlipStatus
		decode(sums, &list)
		d.Slips = append(d.Slips, list...)
	}
	for _, sums := range d.Index.Rounds {
		var r phonemsg.Round
		decode(sums, &r)
		d.Rounds = append(d.Rounds, r)
	}
	if whole {
		p.parts = used
	}
	return whole
}

// Status returns the last status that the phone received for a slip, or nil.
func (p *Phone) Status(area population.ID, month population.Period) *phonemsg.SlipStatus {
	for i, f := range p.Statuses {
		if f.Area == area && f.Month == month {
			return &p.Statuses[i]
		}
	}
	return nil
}
