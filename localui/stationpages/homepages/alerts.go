package homepages

import (
	"context"
	"net/http"

	"tramxa/appliance"
	"tramxa/appliance/access"
	"tramxa/appliance/journal"
	"tramxa/localui"
)

const lossPath = "/mat-ban-ghi"

// Losses reports the saved records that the station has lost; see appliance.Station.
type Losses interface {
	Losses() []appliance.Loss
	AcknowledgeLosses(ctx context.Context, by access.Caller) error
}

// alerts holds what the home page says about lost records and a reset password.
type alerts struct {
	Lost                 []string
	Register             bool // the register, not only the access log, has lost records
	Searched             bool // the backups were just searched
	MaySearch, MayAccept bool
	Reset                []string
}

func (s *Pages) alerts(r *http.Request, v *localui.Visit) (a alerts) {
	now := s.Status().Now
	if s.HeadReset != nil {
		for _, e := range s.HeadReset.Recent() {
			a.Reset = append(a.Reset, v.Text("headreset.notice", "login", e.Login, "time", v.Clock(e.At, now)))
		}
	}
	if s.Losses == nil {
		return a
	}
	for _, l := range s.Losses.Losses() {
		what := v.Text("loss.access")
		if l.Lane == journal.LaneRegister {
			what, a.Register = v.Text("loss.register"), true
		}
		switch {
		case l.Records == 0:
			a.Lost = append(a.Lost, v.Text("loss.some", "what", what))
		case l.Since.IsZero():
			a.Lost = append(a.Lost, v.Text("loss.count", "what", what, "n", v.Num(int(l.Records))))
		default:
			a.Lost = append(a.Lost, v.Text("loss.since", "what", what, "n", v.Num(int(l.Records)), "time", v.Clock(l.Since, now)))
		}
	}
	by := access.As(v.User)
	a.Searched, a.MayAccept = r.URL.Query().Has("da-tim"), by.May(access.Head)
	a.MaySearch = by.May(access.Write) && s.AdminPages.Maintenance.RepairItems != nil
	return a
}

func (s *Pages) lossPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) (err error) {
	to := "/"
	switch do, repair := r.PostForm.Get("viec"), s.AdminPages.Maintenance.RepairItems; {
	case do == "da-biet" && s.Losses != nil:
		err = s.Losses.AcknowledgeLosses(r.Context(), access.As(v.User))
	case do == "lay-lai" && repair != nil:
		to, err = "/?da-tim=1", repair(r.Context())
	default:
		err = localui.ErrBadInput
	}
	if err != nil {
		return err
	}
	return localui.Redirect(w, r, to)
}
