package link

import (
	"crypto/sha256"
	"net/http"
)

// SignersPath is where a station fetches the province's root certificates for signed documents.
// The response is 204 if the parameter have is the hash of the current list, which may be
// empty.
const SignersPath = UpdatePath + "/signers"

// MaxSigners is the maximum size in bytes of the root certificates served at SignersPath.
const MaxSigners = 60_000

func (h *Hub) signers(w http.ResponseWriter, r *http.Request, p Peer) error {
	have, err := ParseHash(r.URL.Query().Get("have"))
	if err != nil {
		return err
	}
	der, err := h.o.Province.SignerRootsFor(r.Context(), p)
	if err != nil {
		return err
	}
	if have == sha256.Sum256(der) {
		w.WriteHeader(http.StatusNoContent)
		return nil
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	_, err = w.Write(der)
	return err
}
