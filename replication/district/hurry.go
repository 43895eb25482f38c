package district

import (
	"context"
	"net/http"
)

const hurryPath = "/v1/hurry"

// Hurry asks the district to contact the hub now, because a user is waiting. A district with a metered
// uplink keeps to its schedule.
func (c *Client) Hurry(ctx context.Context) error {
	return c.call(ctx, http.MethodPut, hurryPath, "", nil, nil)
}

func (s *Server) serveHurry(w http.ResponseWriter, _ *http.Request, _ visitor) {
	if !s.o.Metered {
		s.Wake()
	}
	w.WriteHeader(http.StatusNoContent)
}
