package hubpages

import (
	"errors"
	"net/http"

	"tramxa/localui"
	"tramxa/replication/hub"
)

const finalizePath = "/hoan-tat"

// Errors of StaffOptions.Finalize that the page explains.
var (
	ErrNoBackupKey  = errors.New("finalizing requires a backup, and this node has no backup key yet")
	ErrBackupFailed = errors.New("the backup failed, so the hub was not finalized")
)

var blockerTexts = map[string]string{
	hub.BlockDown:  "finalize.hub.down",
	hub.BlockOld:   "finalize.hub.old",
	hub.BlockTrial: "finalize.hub.trial",
}

type finalizeBody struct {
	hub.Levels
	Blockers []string
	Manage   bool
	Error    string
}

func (h *hubPages) finalizePage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return h.finalizeShow(w, r, v, "")
}

func (h *hubPages) finalizeShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, fault string) (err error) {
	b := finalizeBody{Manage: h.may(v, manage), Error: fault}
	if b.Levels, err = h.o.Hub.Levels(); err != nil {
		return err
	}
	if !b.Final() {
		for _, blocker := range h.o.Hub.FinalizeBlockers(r.Context()) {
			b.Blockers = append(b.Blockers, v.Text(blockerTexts[blocker.Reason], "id", blocker.Node))
		}
	}
	return h.Show(w, v, localui.FormStatus(fault), "finalize-hub", v.Text("finalize.title"), b)
}

func (h *hubPages) finalizePost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	switch err := h.o.Staff.Finalize(r.Context(), actorOf(r, v), r.PostForm.Get("viec") == "cac-tram"); {
	case errors.As(err, new(hub.BlockedError)):
		return h.finalizeShow(w, r, v, v.Text("finalize.hub.blocked"))
	case errors.Is(err, ErrNoBackupKey):
		return h.finalizeShow(w, r, v, v.Text("finalize.hub.no_key"))
	case errors.Is(err, ErrBackupFailed):
		h.Log.Error("hubpages: finalize", "error", err)
		return h.finalizeShow(w, r, v, v.Text("finalize.hub.no_backup"))
	case err != nil:
		return err
	}
	return localui.Redirect(w, r, finalizePath)
}
