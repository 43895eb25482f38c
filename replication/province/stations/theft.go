package stations

import (
	"cmp"
	"context"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/staff"
)

const thefts docstore.Collection[Theft] = "thefts"

// A Theft holds the facts for a breach notice, as the hub knew them when the theft was reported.
type Theft struct {
	Reported    time.Time `json:"reported"`
	By          string    `json:"by"`
	LastContact time.Time `json:"last_contact,omitzero"`
	Generation  uint32    `json:"generation"` // of the stolen keys
	Locked      *bool     `json:"locked"`     // whether the station had a lock; nil if unknown
	Exposed     *Exposure `json:"exposed"`    // nil if the hub has no register of the station, or cannot read it
}

// Exposure counts the data in the hub's replica. The PC may have held more.
type Exposure struct {
	Persons         int `json:"persons"` // including those who have left or died
	Residents       int `json:"residents"`
	PersonalNumbers int `json:"personal_numbers"`
	Health          int `json:"health"` // persons with health entries
	Accounts        int `json:"accounts"`
	Phones          int `json:"phones"`
}

// ReportTheft revokes a station's access keys and invites its new PC. Until that has registered new keys, another call
// only renews the invitation.
func (o *Service) ReportTheft(ctx context.Context, by staff.Actor, s journal.Station) (NewInvitation, Theft, error) {
	_, err1 := o.row(ctx, by, s)
	status, err2 := o.Status(s)
	if err := cmp.Or(err1, err2); err != nil {
		return NewInvitation{}, Theft{}, err
	}
	var theft Theft
	letter, err := o.inviteNewKeys(ctx, by, s, "station.stolen", func(v *fsm.View) ([]docstore.Edit, error) {
		access, err1 := hub.AccessOf(v, s)
		last, err2 := thefts.Get(v, keyOf(s))
		a := &access.Value
		if theft = last.Value; !last.Found() || theft.Generation != a.Generation {
			theft = Theft{Reported: o.now(), By: by.Login, LastContact: status.LastContact, Generation: a.Generation, Exposed: exposure(v.Register(s))}
		}
		a.Revoked = cmp.Or(a.Revoked, o.now())
		return []docstore.Edit{hub.AccessRecords.Put(access), thefts.Set(keyOf(s), theft)}, cmp.Or(err1, err2)
	})
	return letter, theft, err
}

// exposure returns no error, because an unreadable register must not delay the revocation.
func exposure(book *register.View) *Exposure {
	e := Exposure{Accounts: len(book.Users())}
	err1 := book.Persons(func(p *population.Person) bool {
		if p.Same != 0 {
			return true
		}
		e.Persons++
		if p.Active() {
			e.Residents++
		}
		if p.Number != "" {
			e.PersonalNumbers++
		}
		return true
	})
	patients := map[population.ID]bool{}
	err2 := book.EachHealth(func(h *population.HealthState) bool {
		patients[cmp.Or(book.MergedInto(h.ID), h.ID)] = true
		return true
	})
	e.Health = len(patients)
	for _, phone := range book.Phones() {
		if !phone.Closed {
			e.Phones++
		}
	}
	if cmp.Or(err1, err2, book.Err()) != nil || book.Applied() == 0 {
		return nil
	}
	return &e
}
