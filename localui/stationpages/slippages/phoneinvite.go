package slippages

import (
	"context"
	"errors"
	"html/template"
	"strings"
	"time"

	"tramxa/appliance/fieldwork/phones"
	"tramxa/localui/phonesync"
	"tramxa/localui/printout"
)

// phoneInvitation is the slip of paper by which a phone is paired.
type phoneInvitation struct {
	QR    template.HTML
	Link  string
	Code  string
	Typed bool   // the province has the invitation for the code
	Until string // last day
	Host  string // what she types in the browser, when she cannot scan
}

// phoneInvitation makes the slip; nil: the phone has been heard of, or it is over.
func (s *Pages) phoneInvitation(ctx context.Context, one phones.Phone, site string) (*phoneInvitation, error) {
	i, err := s.Phones.Post.Invitation(ctx, one.ID())
	if errors.Is(err, phonesync.ErrOver) || err == nil && site == "" {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	const day = 24 * 60 * 60
	out := &phoneInvitation{Link: i.Link(site), Code: i.Code.String(), Typed: one.Waits, Host: strings.TrimPrefix(site, "https://"),
		Until: time.Unix(int64(one.Until)*day, 0).UTC().Format("02/01/2006")}
	out.QR, err = printout.QrSVG(out.Link)
	return out, err
}
