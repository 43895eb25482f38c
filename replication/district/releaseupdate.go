package district

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"tramxa/replication/link"
)

// fetchTimeout limits one call of Releases.Fetch. The download goes on afterwards.
const fetchTimeout = 30 * time.Minute

// Check returns the release that the hub offers to district servers, or nil if there is none.
func (c *Releases) Check(ctx context.Context, q link.UpdateQuery) (*link.Offer, error) {
	resp, err := c.s.uplink.Get(ctx, OfferPath+"?"+q.Encode(), nil)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	switch resp.StatusCode {
	case http.StatusNoContent:
		return nil, nil
	case http.StatusOK:
		return link.ParseOffer(resp.Body)
	}
	return nil, fmt.Errorf("%w: the hub responded with status %d", link.ErrUnavailable, resp.StatusCode)
}

// Fetch copies a release file from the cache to a file that holds its first have bytes, and returns the
// number of bytes now present. If the file is not cached, Fetch waits for Run to download it.
func (c *Releases) Fetch(ctx context.Context, p link.OfferedPart, to link.DownloadFile, have int64) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	f, err := c.open(p.SHA256)
	if err != nil {
		if f, err = c.await(ctx, p.SHA256); err != nil {
			return have, err
		}
	}
	defer f.Close()
	n, err := io.CopyN(io.NewOffsetWriter(to, have), io.NewSectionReader(f, have, p.Size), p.Size-have)
	return have + n, err
}

// Report does nothing. The hub learns a district's version from its Report.
func (c *Releases) Report(context.Context, link.UpdateReport) error { return nil }
