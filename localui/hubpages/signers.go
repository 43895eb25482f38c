package hubpages

import (
	"bytes"
	"errors"
	"net/http"

	"tramxa/appliance/exchange/signers"
	"tramxa/localui"
	"tramxa/replication/hub"
	"tramxa/replication/province/stations"
)

// signersBody lists the certificate authorities that the province trusts.
type signersBody struct {
	List      []signers.Authority
	Error     string
	Done, May bool
}

func (h *hubPages) addSigners() {
	if h.o.Hub == nil {
		return
	}
	h.handle("GET "+localui.SignersPath, seeWork, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		return h.signersShow(w, v, http.StatusOK, signersBody{Done: r.URL.Query().Has("xong")})
	})
	h.handle("POST "+localui.SignersPath, manage, h.signersImport)
	h.handle("POST "+localui.SignersPath+"/bo", manage, h.signersRemove)
}

func (h *hubPages) signersShow(w http.ResponseWriter, v *localui.Visit, status int, b signersBody) error {
	roots, err := h.o.Hub.SignerRoots()
	if err != nil {
		return err
	}
	b.List, b.May = roots.List(), h.may(v, manage)
	return h.Show(w, v, status, "signers", v.Text("signers.title"), b)
}

func (h *hubPages) signersImport(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	_, file, err := localui.ReadUpload(r)
	if err != nil {
		return err
	}
	return h.signersResult(w, r, v, stations.AddSignerRoots(r.Context(), h.o.Hub, actorOf(r, v), bytes.NewReader(file)))
}

func (h *hubPages) signersRemove(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return h.signersResult(w, r, v, stations.RemoveSignerRoot(r.Context(), h.o.Hub, actorOf(r, v), r.PostForm.Get("dau")))
}

func (h *hubPages) signersResult(w http.ResponseWriter, r *http.Request, v *localui.Visit, err error) error {
	b, status := signersBody{}, http.StatusUnprocessableEntity
	switch {
	case err == nil, errors.Is(err, hub.ErrUnknownRoot): // the form was sent twice
		return localui.Redirect(w, r, localui.SignersPath+"?xong")
	case errors.Is(err, signers.ErrNoCertificate):
		b.Error = v.Text("signers.no_certificate")
	case errors.Is(err, signers.ErrNotAuthority):
		b.Error = v.Text("signers.not_authority")
	case errors.Is(err, signers.ErrTooLarge):
		b.Error = v.Text("signers.too_large", "size", v.Size(signers.MaxRoots))
	default:
		b.Error, status = h.formError(v, err)
	}
	return h.signersShow(w, v, status, b)
}
