package slippages

import (
	"context"
	"errors"
	"html/template"
	"strings"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/localui"
	"tramxa/localui/phonesync"
	"tramxa/localui/printout"
)

// phoneInvitation is the printout with which a phone is paired.
type phoneInvitation struct {
	QR    template.HTML
	Link  string
	Code  string
	Typed bool   // the hub has the invitation, so the code can be typed
	Until string // last day of validity
	Host  string // address to type if the QR code cannot be scanned
}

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
	out := &phoneInvitation{Link: i.Link(site), Code: i.Code.String(), Typed: one.Waits, Host: strings.TrimPrefix(site, "https://"),
		Until: time.Unix(int64(one.Until)*day, 0).UTC().Format("02/01/2006")}
	out.QR, err = printout.QRSVG(out.Link)
	return out, err
}
