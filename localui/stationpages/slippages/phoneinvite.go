package slippages

import (
	"context"
	"errors"
	"html/template"
	"net/http"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/phonesync"
	"tramxa/localui/printout"
	"tramxa/localui/stationpages/pagekit"
)

// phoneInvitation is the printout with which a phone is paired.
type phoneInvitation struct {
	Link  string
	Code  string
	Typed bool   // the hub has the invitation, so the code can be typed
	Until string // last day of validity
	Host  string // address to type if the QR code cannot be scanned
}

// QR returns the link as a QR code.
func (i *phoneInvitation) QR() (template.HTML, error) { return printout.QRSVG(i.Link) }

// phoneInvitation builds the printout. It returns nil if the invitation is used or expired, if
// the site is unknown, or if it is a post's and the user is not the head.
func (s *Pages) phoneInvitation(ctx context.Context, v *localui.Visit, one phones.Phone) (*phoneInvitation, error) {
	if one.Post != 0 && !v.Caller().May(access.Head) {
		return nil, nil
	}
	site := s.Phones.Site()
	i, err := s.Phones.Post.Invitation(ctx, one.ID())
	if errors.Is(err, phonesync.ErrInvitationExpired) || err == nil && site == "" {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	const day = 24 * 60 * 60
	return &phoneInvitation{Link: i.Link(site), Code: i.Code.String(), Typed: one.Waits, Host: strings.TrimPrefix(site, "https://"),
		Until: time.Unix(int64(one.Until)*day, 0).UTC().Format("02/01/2006")}, nil
}

// inviteAll invites the collaborators who lack a phone. Only the head can add the users that some of them need.
func (s *Pages) inviteAll(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	err := s.Registrar.RequireLevel(population.KindPhonePaired)
	if err == nil && v.Caller().May(access.Head) {
		err = s.TerritoryPages.AddCollaboratorUsers(r.Context(), v)
	}
	if err == nil {
		err = s.Phones.Post.InviteAll(r.Context(), v.Caller(), r.PostForm.Get("suc-khoe") != "")
	}
	if err != nil {
		return s.inviteFailed(w, r, v, err)
	}
	if s.Phones.Fetch != nil { // inviteTimeout is too short for two requests per code
		_ = s.Phones.Fetch(r.Context()) // the list reports the codes that the hub lacks
	}
	return localui.Redirect(w, r, pagekit.PhonesPath+"#moi")
}

// printable returns the newest valid invitation of each collaborator who has an area.
func (s *Pages) printable(book *register.View, list []phones.Phone) (invited []phones.Phone) {
	for _, u := range book.Users() {
		i := slices.IndexFunc(list, func(one phones.Phone) bool {
			return one.User == u.Number && one.Post == 0 && s.Phones.Post.IsInvited(one)
		})
		if i >= 0 && !u.Disabled && len(phonesync.AssignedAreas(book, u.Number)) > 0 {
			invited = append(invited, list[i])
		}
	}
	return invited
}

// printInvitations responds with the collaborators' valid invitations as one PDF.
func (s *Pages) printInvitations(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	list, err := s.Phones.Post.List(v.Caller())
	if err != nil {
		return err
	}
	words := localui.Localizer{Locale: s.Locales["vi"], Lang: "vi"} // printouts are always in Vietnamese
	var names, areas []string
	err = s.View(r.Context(), func(book *register.View) error {
		list = s.printable(book, list)
		for _, one := range list {
			names, areas = append(names, writerName(book, one)), append(areas, areaNames(words, phonesync.DeviceAreas(book, one)))
		}
		return nil
	})
	if err != nil {
		return err
	}
	var pages []printout.PhoneInvitation
	for n, one := range list {
		i, err := s.phoneInvitation(r.Context(), v, one)
		if err != nil {
			return err
		}
		if i == nil {
			continue
		}
		pages = append(pages, printout.PhoneInvitation{
			Who: names[n], Areas: areas[n], Link: i.Link, Code: i.Code,
			Steps: []string{words.Text("phone.step_scan"), words.Text("phone.step_pin"), words.Text("phone.step_install")},
			Typed: words.Text("phone.typed") + " " + i.Host + " " + words.Text("phone.typed_code"),
			Until: words.Text("phone.until", "date", i.Until),
		})
	}
	if len(pages) == 0 {
		return localui.Redirect(w, r, pagekit.PhonesPath)
	}
	if err := s.LogAccess(r.Context(), v, access.List("phones"), 0); err != nil {
		return err
	}
	file, err := printout.PhoneInvitations(words.Text("phone.letter"), pages)
	if err != nil {
		return err
	}
	localui.ServePDF(w, "giay-moi.pdf", file)
	return nil
}
