package population

import "slices"

// FoldArea returns the state of an area, as set by its last live AreaDefined entry.
func FoldArea(id ID, live []LiveEntry) Area {
	a := Area{ID: id}
	for _, l := range inOrder(live) {
		if e, ok := l.Entry.(AreaDefined); ok {
			a.Number, a.Unit, a.Hamlet = e.Number, e.Unit, e.Hamlet
			a.Collaborator, a.Closed = e.Collaborator, e.Closed
		}
		a.Last = max(a.Last, l.Seq)
	}
	return a
}

// FoldUser returns the state of the user with the given number.
func FoldUser(number uint32, live []LiveEntry) User {
	u := User{Number: number}
	for _, l := range inOrder(live) {
		switch e := l.Entry.(type) {
		case UserCreated:
			u.Login, u.Name, u.Role, u.Areas = e.Login, e.Name, e.Role, slices.Clone(e.Areas)
		case UserChanged:
			u.Name, u.Role, u.Areas, u.Disabled = e.Name, e.Role, slices.Clone(e.Areas), e.Disabled
		}
		u.Last = max(u.Last, l.Seq)
	}
	return u
}

// FoldOperation returns the state of the operation that began at sequence number id. It reads
// the operation's OperationBegun and OperationEnded entries, and the OperationBegun of any
// operation that undoes it.
func FoldOperation(id uint64, live []LiveEntry) Operation {
	o := Operation{ID: id}
	for _, l := range inOrder(live) {
		switch e := l.Entry.(type) {
		case OperationBegun:
			switch id {
			case l.Seq:
				o.What, o.Source, o.Digest, o.Rows = e.What, e.Source, slices.Clone(e.Digest), e.Rows
			case e.Undoes:
				o.Undone = true
			}
		case OperationEnded:
			o.Taken, o.Refused, o.Ended, o.Broken = e.Taken, e.Refused, true, e.Broken
		}
	}
	return o
}

// Phone is a collaborator's phone or a health post's browser.
type Phone struct {
	Number uint32
	User   uint32
	Name   string
	Keys   []byte
	Health bool
	Since  Date
	Post   uint32 // the post's number, or 0; set by register.View.Phones
	Closed bool
}

// FoldPhone returns the state of a phone. Pairing a closed phone again reopens it.
func FoldPhone(number uint32, live []LiveEntry) Phone {
	p := Phone{Number: number}
	for _, l := range inOrder(live) {
		switch e := l.Entry.(type) {
		case PhonePaired:
			p = Phone{Number: number, User: e.User, Name: e.Name, Keys: slices.Clone(e.Keys), Health: e.Health, Since: e.Date}
		case PhoneClosed:
			p.Closed = true
		}
	}
	return p
}

// PrivacyCase is a data subject's request or an incident, logged as the law on personal data requires.
type PrivacyCase struct {
	Number uint32
	What   Code
	Person ID          // the requester, or 0
	Due    Date        // deadline of the next step; zero if there is none
	Steps  []LiveEntry // CaseNoted, oldest first
}

// FoldPrivacyCase computes the state of a data subject's request or an incident from its live entries.
func FoldPrivacyCase(number uint32, live []LiveEntry) PrivacyCase {
	c := PrivacyCase{Number: number}
	for _, l := range inOrder(live) {
		if e, ok := l.Entry.(CaseNoted); ok {
			c.Steps = append(c.Steps, l)
			c.What, c.Due = e.What, e.Due
			if e.Person != 0 {
				c.Person = e.Person
			}
		}
	}
	return c
}
