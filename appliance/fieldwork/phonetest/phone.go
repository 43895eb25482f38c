// Package phonetest is a collaborator's phone in Go: it does with letters what the app
// does, for tests and for whole provinces of phones. It keeps everything in memory.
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
	"slices"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/population"
)

// Phone is a phone that was invited. It is for one goroutine.
type Phone struct {
	Invitation phonemsg.Invitation
	Access     [32]byte // its secret towards the hub
	Clock      string   // what its letters say

	Last  uint64 // number of its newest letter
	Count uint64 // number of its newest change
	Slips []*Slip

	Got   uint64 // newest letter of the station
	Book  *phonemsg.Book
	Fates []phonemsg.Fate

	open    *ecdh.PrivateKey
	sign    *ecdsa.PrivateKey
	station []byte // the key that the station signs with
}

// Slip is the slip of an area and a month on the phone.
type Slip struct{ phonemsg.Slip }

// New is a phone that has read an invitation.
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

// With is a phone with known keys, private numbers of P-256.
func With(i phonemsg.Invitation, open, sign []byte) (*Phone, error) {
	p := &Phone{Invitation: i}
	var err error
	if p.open, err = ecdh.P256().NewPrivateKey(open); err != nil {
		return nil, err
	}
	p.sign, err = ecdsa.ParseRawPrivateKey(elliptic.P256(), sign)
	return p, err
}

// Admission is the SHA-256 of the access secret, as the hub is told.
func (p *Phone) Admission() [32]byte { return sha256.Sum256(p.Access[:]) }

// Public is the public half of its keys.
func (p *Phone) Public() (phonemsg.Phone, error) {
	out := phonemsg.Phone{Box: p.Invitation.Token.Box}
	copy(out.Seal[:], p.open.PublicKey().Bytes())
	sign, err := p.sign.PublicKey.Bytes()
	copy(out.Sign[:], sign)
	return out, err
}

// Write seals a letter with the next number.
func (p *Phone) Write(u phonemsg.Up) ([]byte, error) {
	u.V, u.App, u.Clock, u.Got = 1, "lettertest", p.Clock, p.Got
	b, err := json.Marshal(u)
	if err != nil {
		return nil, err
	}
	return p.Seal(b)
}

// Seal makes a letter with the next number out of a payload that may be anything.
func (p *Phone) Seal(payload []byte) ([]byte, error) {
	p.Last++
	return phonemsg.Seal(phonemsg.Head{Box: p.Invitation.Token.Box, Number: p.Last}, p.Invitation.Station[:], p.sign, payload)
}

// Hello is the first letter.
func (p *Phone) Hello(device string) ([]byte, error) {
	k, err := p.Public()
	if err != nil {
		return nil, err
	}
	return p.Write(phonemsg.Up{Kind: phonemsg.KindHello, Hello: &phonemsg.Hello{Secret: p.Invitation.Secret[:], Sign: k.Sign[:], Seal: k.Seal[:], Device: device}})
}

// Asks wants the book anew.
func (p *Phone) Asks() ([]byte, error) {
	return p.Write(phonemsg.Up{Kind: phonemsg.KindAsks, Asks: &phonemsg.Asks{Want: phonemsg.WantBook}})
}

// Slip returns the slip of an area and a month; a new one is empty.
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

// Put saves a row, new or in the place of the one with that ref.
func (p *Phone) Put(s *Slip, ref string, table int, values map[string][]string) {
	p.Count++
	row := phonemsg.Row{Ref: ref, N: p.Count, Table: table, Values: values, At: p.Clock}
	if i := slices.IndexFunc(s.Rows, func(r phonemsg.Row) bool { return r.Ref == ref }); i >= 0 {
		s.Rows[i] = row
		return
	}
	s.Rows = append(s.Rows, row)
}

// Remove takes a row out.
func (p *Phone) Remove(s *Slip, ref string) {
	p.Count++
	s.Rows = slices.DeleteFunc(s.Rows, func(r phonemsg.Row) bool { return r.Ref == ref })
	s.Gone = append(s.Gone, phonemsg.Gone{Ref: ref, N: p.Count})
}

// Send seals a slip as it stands.
func (p *Phone) Send(s *Slip) ([]byte, error) {
	s.Last = p.Count
	return p.Write(phonemsg.Up{Kind: phonemsg.KindSlip, Slip: &s.Slip})
}

func (p *Phone) unseal(b []byte) (phonemsg.Opened, error) {
	key, err := hpke.NewDHKEMPrivateKey(p.open)
	if err != nil {
		return phonemsg.Opened{}, err
	}
	return phonemsg.Unseal(b, key)
}

// Payload is what a letter to the phone says, whoever wrote it.
func (p *Phone) Payload(b []byte) ([]byte, error) {
	o, err := p.unseal(b)
	return o.Payload, err
}

// Read takes a letter of the station. One that was read before is passed over.
func (p *Phone) Read(b []byte) error {
	o, err := p.unseal(b)
	if err != nil {
		return err
	}
	if !o.Head.Down || o.Head.Box != p.Invitation.Token.Box {
		return errors.New("a letter for another phone")
	}
	if o.Head.Number <= p.Got {
		return nil
	}
	var d phonemsg.Down
	if err := json.Unmarshal(o.Payload, &d); err != nil {
		return err
	}
	station := p.station
	if station == nil {
		if !hmac.Equal(d.Proof, phonemsg.Proof(p.Invitation.Secret, d.Key)) {
			return fmt.Errorf("%w: the station's key is not proven", phonemsg.ErrSigned)
		}
		station = d.Key
	}
	if err := o.By(station); err != nil {
		return err
	}
	p.station, p.Got = station, o.Head.Number
	if d.Book != nil {
		p.Book = d.Book
	}
	p.Fates = d.Slips
	return nil
}

// Fate is what became of a slip, as far as the phone was told.
func (p *Phone) Fate(area population.ID, month population.Period) *phonemsg.Fate {
	for i, f := range p.Fates {
		if f.Area == area && f.Month == month {
			return &p.Fates[i]
		}
	}
	return nil
}
