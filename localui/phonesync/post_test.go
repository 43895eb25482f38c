package phonesync_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/phonetest"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/phonesync"
)

var asHead = access.As(population.User{Number: head, Role: population.RoleHead})

func (o *office) succeed(err error) {
	o.T.Helper()
	if err != nil {
		o.T.Fatal(err)
	}
}

// healthPost pairs a browser for a post with the collaborator's area and 24 more.
func (o *office) healthPost(oldApp bool) (population.Post, *phonetest.Phone) {
	o.T.Helper()
	o.succeed(o.App.Store().RaiseLevel(7))
	post := population.Post{Name: "Trà Vi", User: officer, Areas: []population.ID{o.area}}
	for n := range uint32(24) {
		post.Areas = append(post.Areas, o.MustRecord(head, population.AreaDefined{Number: n + 2, Unit: 23764, Hamlet: "Thôn 2", Date: day(2025, 1, 1)}).IDs[0])
	}
	var err error
	post.Number, err = o.post.DefinePost(o.T.Context(), asHead, post)
	o.succeed(err)
	device, err := o.post.InvitePost(o.T.Context(), asHead, post.Number, true)
	o.succeed(err)
	i, err := o.post.Invitation(o.T.Context(), device.ID())
	o.succeed(err)
	p, err := phonetest.New(i.Invitation)
	o.succeed(err)
	p.OldApp = oldApp
	if got := o.take(p.Hello("Windows")).Outcome; got != phonesync.Paired {
		o.T.Fatalf("got %s, want the browser paired", got)
	}
	return post, p
}

// smallMailbox accepts a limited number of messages.
type smallMailbox struct {
	phonesync.Mail
	limit    int
	messages [][]byte
}

func (m *smallMailbox) Put(_ context.Context, _ phonemsg.MailboxID, _ uint64, sealed []byte) error {
	if len(m.messages) == m.limit {
		return phonesync.ErrBoxFull
	}
	m.messages = append(m.messages, sealed)
	return nil
}

// mailed checks that the station sends want messages to a mailbox that accepts limit, and returns them.
func (o *office) mailed(limit, want int) [][]byte {
	o.T.Helper()
	m := &smallMailbox{limit: limit}
	if n, err := o.post.Deliver(o.T.Context(), m); err != nil || n != want {
		o.T.Fatalf("got %d messages and %v, want %d", n, err, want)
	}
	return m.messages
}

func (o *office) reportDeath(p *phonetest.Phone) phonesync.Result {
	s := p.Slip(o.area, o.slip.Month)
	p.Put(s, "d", 3, values("ho", "12", "nguoi", "3", "date", "7", "place", "2"))
	s.Done = true
	return o.take(p.Send(s))
}

func TestOnlyMissingPartsAreSent(t *testing.T) {
	o := newOffice(t)
	post, p := o.healthPost(false)
	o.succeed(p.ReadAll(o.mailed(10, 10)[2:])) // two are lost
	o.open()
	o.succeed(p.ReadAll(o.mailed(99, 15+1)))
	o.take(p.RequestBook())
	o.succeed(p.ReadAll(o.mailed(99, 2+1)))
	if b := p.Book; b == nil || len(b.Areas) != 25 || b.Post != "Trà Vi" || b.Level != 7 {
		t.Fatalf("got %+v, want 25 areas of Trà Vi at level 7", b)
	}
	o.now = o.now.Add(8 * 24 * time.Hour)
	o.mailed(99, 0)

	post.Areas = post.Areas[:3]
	_, err := o.post.DefinePost(t.Context(), asHead, post)
	o.succeed(err)
	o.succeed(p.ReadAll(o.mailed(99, 1)))
	if got := len(p.Book.Areas); got != 3 {
		t.Errorf("got %d areas, want 3", got)
	}
	o.View(func(v *register.View) {
		if got := len(phonesync.AssignedAreas(v, blin)); got != 1 {
			t.Errorf("got %d areas of the collaborator, want 1", got)
		}
	})
}

func TestDeliveryPausesAtAFullMailbox(t *testing.T) {
	o := newOffice(t)
	_, p := o.healthPost(false)
	for _, resume := range []func(){
		func() { o.now = o.now.Add(time.Hour) },
		func() { o.now = o.now.Add(-24 * time.Hour) },
		o.post.Resume,
	} {
		o.succeed(p.ReadAll(o.mailed(5, 5)))
		o.now = o.now.Add(10 * time.Minute)
		o.mailed(99, 0)
		resume()
	}
	o.succeed(p.ReadAll(o.mailed(99, 10+1)))
	if p.Book == nil {
		t.Error("got no book, want one")
	}
}

func TestTheBookFollowsApprovalAndUndo(t *testing.T) {
	for _, c := range []struct {
		device       string
		first, later int // messages
	}{{"phone", 1, 1}, {"metered", 1, 1}, {"post", 26, 2}, {"post with an old app", 1, 1}} {
		t.Run(c.device, func(t *testing.T) {
			o := newOffice(t)
			var p *phonetest.Phone
			if o.metered = c.device == "metered"; o.metered || c.device == "phone" {
				p = o.phone(blin, true)
			} else {
				_, p = o.healthPost(c.device != "post")
			}
			sync := func(messages, members int) {
				t.Helper()
				o.succeed(p.ReadAll(o.mailed(99, messages)))
				if got := len(p.Book.Areas[0].Households[0].Members); got != members {
					t.Fatalf("got %d members, want %d", got, members)
				}
				o.mailed(99, 0)
			}
			sync(c.first, 3)
			o.reportDeath(p)
			sync(1, 3)
			o.approve()
			sync(c.later, 2)
			var death uint64
			o.View(func(v *register.View) { death = v.Person(o.members[2]).Last })
			o.MustConfirm(officer, "đã hỏi", population.Annulment{First: death, Last: death, Common: population.Common{Note: "nhầm người"}})
			sync(c.later, 3)
		})
	}
}

// TestAPostIsRevoked runs with the browser's file, and with the journal alone.
func TestAPostIsRevoked(t *testing.T) {
	changeUser := func(role population.Role, disabled bool) func(*office, population.Post) {
		return func(o *office, _ population.Post) {
			o.MustRecord(head, population.UserChanged{Number: officer, Name: "Trần Văn Nam", Role: role, Disabled: disabled})
		}
	}
	for name, change := range map[string]func(*office, population.Post){
		"promoted": changeUser(population.RoleHead, false),
		"disabled": changeUser(population.RoleOfficer, true),
		"demoted":  changeUser(population.RoleCollaborator, false),
		"closed":   func(o *office, post population.Post) { o.succeed(o.post.ClosePost(t.Context(), asHead, post.Number)) },
		"replaced": func(o *office, post population.Post) {
			post.User = head
			_, err := o.post.DefinePost(t.Context(), asHead, post)
			o.succeed(err)
		},
	} {
		for _, restored := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " ", restored), func(t *testing.T) {
				t.Parallel()
				o := newOffice(t)
				post, p := o.healthPost(false)
				if restored {
					o.succeed(os.RemoveAll(filepath.Join(o.Options.Dir, phones.Dir)))
					o.open()
				}
				change(o, post)
				r := o.reportDeath(p)
				o.tell(p)
				want := [3]int{0, 1, 0}
				if name == "promoted" {
					want = [3]int{1, 0, 25}
				}
				if got := [3]int{r.New, r.Pending, len(p.Book.Areas)}; got != want {
					t.Errorf("new rows, held rows, areas: got %v, want %v", got, want)
				}
			})
		}
	}
}

func TestInvalidPosts(t *testing.T) {
	o := newOffice(t)
	o.healthPost(false)
	areas := []population.ID{o.area}
	for _, post := range []population.Post{
		{Name: " ", User: officer, Areas: areas},
		{Name: "trà  vi", User: officer, Areas: areas},
		{Name: "A", User: blin, Areas: areas},
		{Name: "A", Areas: areas},
		{Name: "A", User: officer},
		{Name: "A", User: officer, Areas: []population.ID{o.home}},
		{Number: 2, Name: "A", User: officer, Areas: areas},
	} {
		if _, err := o.post.DefinePost(t.Context(), asHead, post); !errors.Is(err, phonesync.ErrInvalidPost) {
			t.Errorf("%+v: got %v, want ErrInvalidPost", post, err)
		}
	}
}
