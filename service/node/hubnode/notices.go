package hubnode

import (
	"encoding/json"
	"io"
	"net/http"

	"tramxa/appliance/exchange/notice"
	"tramxa/appliance/journal"
	"tramxa/replication/hub"
	"tramxa/service/node/cliout"
)

// NoticeRequest is the request body of 'hub notice'.
type NoticeRequest struct {
	notice.Notice
	To []journal.Station `json:"to"` // empty means all stations
}

func notify(h *hub.Hub, w http.ResponseWriter, r *http.Request) error {
	b, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	var o NoticeRequest
	if err := json.Unmarshal(b, &o); err != nil {
		return cliout.Usagef("invalid notice: %v", err)
	}
	letter, err := o.Marshal()
	if err != nil {
		return cliout.Refusedf("%w", err)
	}
	done, err := h.NotifyStations(r.Context(), letter, o.To...)
	if err != nil {
		return err
	}
	return cliout.WriteJSON(w, map[string]any{"notice": o.Title, "stations": done})
}
