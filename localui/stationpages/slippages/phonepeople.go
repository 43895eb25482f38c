package slippages

import (
	"slices"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/users"
	"tramxa/localui"
	"tramxa/localui/phonesync"
)

type phonePerson struct {
	Number uint32 // of her user; 0 if she has none
	Name   string
	Areas  string
	Phones []phoneLine // newest first
	Href   string      // of her newest phone or valid invitation; "" if she has none
	InUse  bool        // she has a phone that a new one could replace
}

// isInvitable reports whether she needs an invitation and can get one.
func (p phonePerson) isInvitable() bool { return p.Number != 0 && p.Areas != "" && p.Href == "" }

// phonePerson describes a collaborator who has a user. list has the station's devices, newest first.
func (s *Pages) phonePerson(v *localui.Visit, book *register.View, u *population.User, list []phones.Phone) phonePerson {
	p := phonePerson{Number: u.Number, Name: u.Name, Areas: areaNames(v.Localizer, phonesync.AssignedAreas(book, u.Number))}
	for _, phone := range list {
		if phone.User != u.Number || phone.Post != 0 || phone.Closed {
			continue
		}
		expired := phone.Number == 0 && !s.Phones.Post.IsInvited(phone)
		if expired && len(p.Phones) > 0 {
			continue
		}
		if !expired && p.Href == "" {
			p.Href = phoneHref(phone)
		}
		p.Phones = append(p.Phones, s.phoneLine(v, book, phone))
		p.InUse = p.InUse || phone.IsInUse()
	}
	return p
}

func isActiveCollaborator(u *population.User) bool {
	return u != nil && u.Role == population.RoleCollaborator && !u.Disabled
}

// phoneCounts summarizes the list of collaborators.
type phoneCounts struct {
	Working, Silent, Unpaired int

	Uninvited int // collaborators whom the user can invite together
	NeedHead  int // collaborators whom only the head can invite, because they have no user
	Printable int // valid invitations
	Unsent    int // of these, the ones whose code the hub lacks
}

// addPeople lists and counts the collaborators. Those who need a reminder come first.
func (s *Pages) addPeople(b *phonesBody, v *localui.Visit, book *register.View, list []phones.Phone) {
	var working, silent, unpaired []phonePerson
	for _, u := range book.Users() {
		if !isActiveCollaborator(u) {
			continue
		}
		switch p := s.phonePerson(v, book, u, list); {
		case slices.ContainsFunc(p.Phones, func(l phoneLine) bool { return l.State.Class == "good" }):
			working = append(working, p)
		case p.InUse:
			silent = append(silent, p)
		default:
			unpaired = append(unpaired, p)
		}
	}
	onPaper := users.WithoutUser(book.Territory())
	for _, c := range onPaper {
		unpaired = append(unpaired, phonePerson{Name: c.Name, Areas: areaNames(v.Localizer, phonesync.AssignedAreas(book, c.Number))})
	}
	b.People = slices.Concat(silent, unpaired, working)
	b.Counts = phoneCounts{Working: len(working), Silent: len(silent), Unpaired: len(unpaired), Uninvited: len(s.Phones.Post.Uninvited(book))}
	if v.Caller().May(access.Head) {
		b.Counts.Uninvited += len(onPaper)
	} else {
		b.Counts.NeedHead = len(onPaper)
	}
	b.Invites = b.Counts.Uninvited > 0 || slices.ContainsFunc(unpaired, phonePerson.isInvitable)
	for _, phone := range s.printable(book, list) {
		b.Counts.Printable++
		if !phone.Waits {
			b.Counts.Unsent++
		}
	}
}

func areaNames(w localui.Localizer, areas []*population.Area) string {
	var names []string
	for _, a := range areas {
		names = append(names, w.AreaName(a))
	}
	return strings.Join(names, ", ")
}
