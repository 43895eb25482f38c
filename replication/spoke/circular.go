package spoke

import (
	"context"
	"net/url"

	"tramxa/replication/link"
)

// Circular returns the hub's oldest circular that is not in have, or nil if there is none. The
// caller must verify its signature.
func (u *UpdateClient) Circular(ctx context.Context, have []link.Hash) (file []byte, err error) {
	q := make(url.Values)
	for _, h := range have {
		q.Add("have", h.String())
	}
	return u.getOptional(ctx, link.CircularPath+"?"+q.Encode(), link.MaxCircular, nil)
}
