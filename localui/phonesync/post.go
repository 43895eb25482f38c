package phonesync

import (
	"context"
	"errors"
	"sync"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
)

// Options of a Post. Those that may be nil say so.
type Options struct {
	slipentry.Desk
	Phones  *phones.Phones
	Keys    *phonemsg.Station
	Station uint32
	Epoch   uint32
	Copy    string           // identifies this copy of the station; when it changes, phones are told again which slips it has
	Commune string           // what the phone calls the station's place
	Now     func() time.Time // the station's clock
	Words   localui.Words    // of the collaborators' language
	Health  func() bool      // whether the station keeps the tables about health; nil: it does not
	Metered func() bool      // whether the station's line costs: then the book goes once a month; nil: it does not
	// Given keeps in the access log that a collaborator's phone gets the book of an area,
	// before it does; nil: not kept.
	Given func(ctx context.Context, user uint32, area population.ID) error
	// Entries are what the rules on a phone read of some areas; nil: none.
	Entries func(v *register.View, areas []population.ID, health bool) ([]byte, error)
}

// Post is a station's. Methods may be called from any goroutine.
type Post struct {
	o       Options
	taking  sync.Mutex // one letter at a time
	sends   sync.Mutex // one exchange at a time
	closing sync.Mutex // one Close at a time
}

// New returns the post of a station.
func New(o Options) (*Post, error) {
	if o.Phones == nil || o.Keys == nil || o.Now == nil || o.Station == 0 || o.Slips == nil {
		return nil, errors.New("phonepost: phones, keys, slips, clock and the station's number are required")
	}
	if o.Health == nil {
		o.Health = func() bool { return false }
	}
	if o.Metered == nil {
		o.Metered = func() bool { return false }
	}
	return &Post{o: o}, nil
}

// Errors that a person can act on.
var (
	ErrNoCollaborator = errors.New("this user is no collaborator")
	ErrNoAreas        = errors.New("the collaborator has no area")
	ErrOver           = errors.New("the invitation is over")
	ErrTooMany        = errors.New("too many invitations wait")
)

func (p *Post) view(ctx context.Context, fn func(v *register.View) error) error {
	return p.o.View(ctx, func(v *register.View) error {
		if err := fn(v); err != nil {
			return err
		}
		return v.Err()
	})
}

// Areas lists the open areas that are assigned to a user, by number.
func Areas(v *register.View, user uint32) (list []*population.Area) {
	for _, id := range v.Territory().AreasOf(user) {
		if a := v.Area(id); a != nil && !a.Closed {
			list = append(list, a)
		}
	}
	return list
}
