package phonesync_test

import (
	"errors"
	"slices"
	"testing"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/localui/phonesync"
)

func TestOnlyValidInvitationsCountTowardTheLimit(t *testing.T) {
	const limit = 400
	o := newOffice(t)
	by := access.As(population.User{Number: officer, Role: population.RoleOfficer})
	for range limit {
		_, err := o.post.Invite(t.Context(), by, blin, false)
		o.check(err)
	}
	if _, err := o.post.Invite(t.Context(), by, blin, false); !errors.Is(err, phonesync.ErrTooManyInvitations) {
		t.Errorf("got %v, want %v", err, phonesync.ErrTooManyInvitations)
	}
	o.now = o.now.AddDate(0, 0, phonesync.InvitationDays+1)
	for range 2 {
		o.check(o.post.InviteAll(t.Context(), by, false))
	}
	if got := len(o.phones.List()) - limit; got != 1 {
		t.Errorf("got %d new invitations after the others expired, want 1", got)
	}
}

func TestPhoneLearnsFormerNumbers(t *testing.T) {
	o := newOffice(t)
	date := day(2026, 12, 1)
	target := o.MustConfirm(officer, "test", population.AreaDefined{Number: 2, Unit: 23764, Hamlet: "Thôn 1", Collaborator: hnhan, Date: day(2025, 1, 1)}).IDs[0]
	area := population.AreaDefined{Number: 3, Unit: 23764, Hamlet: "Thôn 1", Date: day(2025, 1, 1)}
	area.ID = o.MustConfirm(officer, "test", area).IDs[0]
	o.MustConfirm(officer, "test", population.HouseholdChanged{Household: o.home, Area: area.ID, Number: population.HouseholdNumber{Number: 4}, Date: day(2026, 6, 1)})
	area.Closed, area.Date = true, date
	o.MustConfirm(officer, "test", population.HouseholdChanged{Household: o.home, Area: target, Number: population.HouseholdNumber{Number: 5}, Date: date}, area)
	p := o.phone(hnhan, false)
	o.tell(p)
	if got, want := p.Book.Areas[0].Households[0].Former, []string{"3-4"}; !slices.Equal(got, want) {
		t.Errorf("got former numbers %q, want %q", got, want)
	}
}
