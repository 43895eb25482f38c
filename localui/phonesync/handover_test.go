package phonesync_test

import (
	"context"
	"testing"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phonetest"
	"tramxa/appliance/population"
	"tramxa/localui/phonesync"
)

// directMail delivers each message to its phone immediately.
type directMail struct {
	phonesync.Mail
	phones map[phonemsg.MailboxID]*phonetest.Phone
}

func (m directMail) Put(_ context.Context, to phonemsg.MailboxID, _ uint64, sealed []byte) error {
	return m.phones[to].Read(sealed)
}

func TestPhonesFollowAreaHandoverAtOnce(t *testing.T) {
	o := newOffice(t)
	o.MustRecord(officer, population.AreaDefined{Number: 2, Unit: 23764, Hamlet: "Thôn 2", Collaborator: hnhan, Date: day(2025, 1, 1)})
	old, successor := o.phone(blin, true), o.phone(hnhan, true)
	mail := directMail{phones: map[phonemsg.MailboxID]*phonetest.Phone{old.Invitation.Token.Box: old, successor.Invitation.Token.Box: successor}}
	deliver := func() int {
		n, err := o.post.Deliver(t.Context(), mail)
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	deliver()
	if n := deliver(); n != 0 {
		t.Fatalf("%d letters without a change", n)
	}
	o.MustRecord(officer, population.AreaDefined{ID: o.area, Number: 1, Unit: 23764, Hamlet: "Thôn 1", Collaborator: hnhan, Date: day(2026, 12, 20)})
	deliver()
	if old.Book.Areas == nil || len(old.Book.Areas) != 0 || len(successor.Book.Areas) != 2 {
		t.Errorf("the old phone has %d areas and the successor's %d, want 0 and 2", len(old.Book.Areas), len(successor.Book.Areas))
	}
	if n := deliver(); n != 0 {
		t.Errorf("%d more letters after the hand-over", n)
	}
}
