package phonesync_test

import (
	"context"
	"errors"
	"testing"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/localui/phonesync"
)

// emptyInbox counts the mailboxes that the station closes.
type emptyInbox struct {
	smallMailbox
	shut int
}

func (*emptyInbox) Take(context.Context, uint64, func(uint64, []byte) error) error { return nil }
func (m *emptyInbox) Shut(context.Context, phonemsg.MailboxID) error               { m.shut++; return nil }

func TestNewKeysRevokePostsAndInvitations(t *testing.T) {
	o := newOffice(t)
	_, browser := o.healthPost(false)
	unused := o.invited(blin, true)
	o.rekeyed = true
	o.open()

	// A station that uses a courier may not read its mailbox for weeks.
	o.mailed(99, 0)
	if _, err := o.post.ExportBook(t.Context(), browser.Invitation.Token.Box); !errors.Is(err, phones.ErrNotFound) {
		t.Errorf("the post's extract: got %v, want ErrNotFound", err)
	}
	if _, err := o.post.Invitation(t.Context(), unused.Invitation.Token.Box); !errors.Is(err, phonesync.ErrInvitationExpired) {
		t.Errorf("the unused invitation: got %v, want ErrInvitationExpired", err)
	}
	if got := o.reportDeath(browser); got.New != 1 {
		t.Errorf("the post's waiting message: got %+v, want one new row", got)
	}

	phone, m := o.phone(blin, true), &emptyInbox{smallMailbox: smallMailbox{limit: 99}}
	if x, err := o.post.Exchange(t.Context(), m); err != nil || m.shut != 2 || x.Put != 1 {
		t.Fatalf("got %v, %d closed mailboxes and %d messages; want 2 and the new phone's extract", err, m.shut, x.Put)
	}
	o.succeed(phone.ReadAll(m.messages))
}
