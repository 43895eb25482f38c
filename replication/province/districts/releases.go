package districts

import (
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"tramxa/replication/district"
	"tramxa/replication/link"
)

// downloadTimeout limits one request for a part of a release file. Districts ask for small ranges.
const downloadTimeout = 10 * time.Minute

// serveOffer tells a district which release it may install.
func (o *Service) serveOffer(w http.ResponseWriter, r *http.Request, d District) {
	q, err := link.ParseUpdateQuery(r)
	if err != nil {
		district.Refuse(w, district.Invalid)
		return
	}
	switch offer, err := o.Hub.Releases.DistrictOffer(q); {
	case err != nil:
		o.fail(w, d.ID, err)
	case offer == nil:
		w.WriteHeader(http.StatusNoContent)
	default:
		_ = json.NewEncoder(w).Encode(offer) // the district retries
	}
}

// serveDownload serves a release file or a circular for a district's cache.
func (o *Service) serveDownload(w http.ResponseWriter, r *http.Request, d District) {
	hash, err := link.ParseHash(r.PathValue("hash"))
	if err != nil {
		district.Refuse(w, district.Invalid)
		return
	}
	switch file, err := o.Hub.Releases.OpenDistrictFile(d.Stations, hash); {
	case errors.Is(err, link.ErrNoPart):
		w.WriteHeader(http.StatusNotFound)
	case err != nil:
		o.fail(w, d.ID, err)
	default:
		defer file.Close()
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(downloadTimeout)) // Write reports a closed connection
		w.Header()["Content-Type"] = nil
		http.ServeContent(w, r, "", time.Time{}, file)
	}
}
