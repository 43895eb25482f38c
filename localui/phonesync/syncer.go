package phonesync

import (
	"context"
	"errors"
	"sync"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/query"
	"tramxa/localui"
)

// Options configures a Syncer. Fields are required unless they document a nil value.
type Options struct {
	slipentry.Approver
	Phones  *phones.Store
	Rolls   *round.Rolls // if nil, the Syncer keeps its own
	Keys    *phonemsg.Station
	Station uint32
	Epoch   uint32
	CopyID  string            // identifies this copy of the station; a change makes it resend all slip statuses
	Commune string            // the commune's name, shown on the phone
	Now     func() time.Time  // the station's clock
	Words   localui.Localizer // in the collaborators' language
	Health  func() bool       // whether health tables are enabled; nil means no
	Metered func() bool       // whether the connection is metered, which makes extracts rarer; nil means no
	// LogAccess, if not nil, is called before an area's register is sent to a phone, to write
	// the access log.
	LogAccess func(ctx context.Context, user uint32, area population.ID) error
	// Entries, if not nil, returns the encoded entries of the areas for the rules on the phone.
	Entries func(v *register.View, areas []population.ID, health bool) ([]byte, error)
}

// Syncer exchanges messages with a station's phones. It is safe for concurrent use.
type Syncer struct {
	o          Options
	applyMu    sync.Mutex // one message at a time
	exchangeMu sync.Mutex // one exchange at a time
	inviteMu   sync.Mutex // one InviteAll at a time
	closeMu    sync.Mutex // one RevokePhone at a time

	// retryAt holds when to try again for a post whose mailbox is missing or full, because each attempt
	// rebuilds a large extract and adds to the access log. exchangeMu guards it.
	retryAt map[phonemsg.MailboxID]time.Time
}

// New returns a Syncer.
func New(o Options) (*Syncer, error) {
	if o.Phones == nil || o.Keys == nil || o.Now == nil || o.Station == 0 || o.Slips == nil {
		return nil, errors.New("phonesync: Phones, Keys, Slips, Now and Station are required")
	}
	if o.Rolls == nil {
		o.Rolls = &round.Rolls{Ask: query.SubjectIDs}
	}
	if o.Health == nil {
		o.Health = func() bool { return false }
	}
	if o.Metered == nil {
		o.Metered = func() bool { return false }
	}
	return &Syncer{o: o, retryAt: make(map[phonemsg.MailboxID]time.Time)}, nil
}

// Errors of Invite and Invitation that are shown to the user.
var (
	ErrNotCollaborator    = errors.New("the user is not a collaborator")
	ErrNoAreas            = errors.New("the collaborator has no area")
	ErrInvitationExpired  = errors.New("the invitation is no longer valid")
	ErrTooManyInvitations = errors.New("too many unused invitations")
)

func (p *Syncer) view(ctx context.Context, fn func(v *register.View) error) error {
	return p.o.View(ctx, func(v *register.View) error {
		if err := fn(v); err != nil {
			return err
		}
		return v.Err()
	})
}

// AssignedAreas lists the open areas that are assigned to a user, by number.
func AssignedAreas(v *register.View, user uint32) []*population.Area {
	return openAreas(v, v.Territory().AreasOf(user))
}

// DeviceAreas lists the open areas that a phone or a post's browser serves.
func DeviceAreas(v *register.View, device phones.Phone) []*population.Area {
	if device.Post != 0 {
		return openAreas(v, v.Post(device.Post).Areas)
	}
	return AssignedAreas(v, device.User)
}

func openAreas(v *register.View, ids []population.ID) (list []*population.Area) {
	for _, id := range ids {
		if a := v.Area(id); a != nil && !a.Closed {
			list = append(list, a)
		}
	}
	return list
}
