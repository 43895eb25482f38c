package hubpages

import (
	"cmp"
	"net/http"

	"tramxa/localui"
	"tramxa/replication/province/stations"
)

// keyInvitationBody is the template data of an invitation for new access keys.
type keyInvitationBody struct {
	stations.NewInvitation
	Ends  string
	Theft stations.Theft // zero if the PC still works
}

// keysPost reports a theft, or invites a working PC to replace its keys. It does not redirect, because the code cannot be retrieved later.
func (h *hubPages) keysPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	s, err := h.standingOf(r)
	if err != nil {
		return err
	}
	var b keyInvitationBody
	switch office, do := h.o.Stations.Office, r.PostForm.Get("do"); {
	case do == "rekey":
		b.NewInvitation, err = office.InviteNewKeys(r.Context(), actorOf(r, v), s.Station)
	case do != "stolen":
		err = localui.ErrBadInput
	case r.PostForm.Get("sure") == "":
		err = errNotSure
	default:
		b.NewInvitation, b.Theft, err = office.ReportTheft(r.Context(), actorOf(r, v), s.Station)
	}
	if err != nil {
		return h.standingShow(w, r, v, err)
	}
	b.Ends, b.Name = h.viewOfInvited(b.PendingInvitation).Ends, cmp.Or(b.Name, b.Commune)
	return h.Show(w, v, http.StatusOK, "key-invitation", v.Text("theft.letter", "n", s.Station), b)
}
