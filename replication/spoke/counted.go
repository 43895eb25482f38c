package spoke

import (
	"context"
	"encoding/json"
	"io"
	"net/http"

	"tramxa/replication/link"
)

// Counted asks the hub whether another commune counts a person. It returns link.ErrNoPart if the
// hub is too old to answer.
func (u *UpdateClient) Counted(ctx context.Context, q link.CountedQuery) (a link.CountedAnswer, err error) {
	err = u.anyNode(ctx, func(ctx context.Context, c *http.Client, addr string) error {
		resp, err := u.do(ctx, c, http.MethodPost, addr, link.CountedPath, q, "")
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		if resp.failure != nil {
			return resp.failure
		}
		return json.NewDecoder(io.LimitReader(resp.Body, link.MaxCounted)).Decode(&a)
	})
	return a, err
}
