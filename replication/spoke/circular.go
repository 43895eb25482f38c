package spoke

import (
	"context"
	"net/url"

	"tramxa/replication/link"
)

// Circular returns the oldest circular of the hub that is none of have, nil when there is
// none. Who takes it verifies the signature.
func (u *Updates) Circular(ctx context.Context, have []link.Hash) (file []byte, err error) {
	q := make(url.Values)
	for _, h := range have {
		q.Add("have", h.String())
	}
	return u.getOptional(ctx, link.CircularPath+"?"+q.Encode(), link.MaxCircular, nil)
}
