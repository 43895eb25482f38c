package spoke

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"time"

	"tramxa/appliance/lib/bounded"
	"tramxa/replication/courier"
	"tramxa/replication/district"
	"tramxa/replication/link"
)

// maxCircularMisses is how often a station fails to download a circular from its district before it
// asks the hub to put circulars into its responses. A district that is served by USB drive has none.
const maxCircularMisses = 2

// offerLifetime is how long a CarriedOffer is valid. The hub cannot stop a release at a station that
// it does not reach, so an offer must be renewed.
const offerLifetime = 3 * 24 * time.Hour

// A CarriedOffer is the hub's offer of a release, as it arrived in courier responses.
type CarriedOffer struct {
	Offer *link.Offer `json:"offer,omitempty"` // nil if there is none
	At    time.Time   `json:"at"`              // when the hub last made or renewed it
}

// Sequence returns the number of the offered release, or 0.
func (o CarriedOffer) Sequence() uint64 {
	if o.Offer == nil {
		return 0
	}
	return o.Offer.Sequence
}

// Renew returns the offer after a reply that the hub wrote at the given time.
func (o CarriedOffer) Renew(a *courier.Reply, at time.Time) CarriedOffer {
	switch {
	case a.Offer != nil:
		return CarriedOffer{a.Offer, at}
	case a.Offered == o.Sequence():
		return CarriedOffer{o.Offer, at}
	}
	return CarriedOffer{}
}

// DistrictUpdates is the source of releases for a station that has a district. Its methods are those
// of UpdateClient.
type DistrictUpdates struct {
	Hub      *UpdateClient // may be nil if DistrictOptions.HubDown is always true
	District *DistrictLink
	Offer    CarriedOffer
}

// Check asks the hub or, if that is down, returns the carried offer unless it has expired.
func (u *DistrictUpdates) Check(ctx context.Context, q link.UpdateQuery) (*link.Offer, error) {
	if !u.District.o.HubDown() {
		return u.Hub.Check(ctx, q)
	}
	root, _ := courier.RootQuery(q)
	if age := u.District.s.now().Sub(u.Offer.At); u.Offer.Sequence() <= min(q.Sequence, root.Sequence) || age > offerLifetime || age < -maxClockLead {
		return nil, nil
	}
	return u.Offer.Offer, nil
}

// Fetch downloads from the district if the hub is down or the district has the file already.
func (u *DistrictUpdates) Fetch(ctx context.Context, p link.OfferedPart, to DownloadFile, have int64) (int64, error) {
	d := u.District
	defer d.o.Client.Close()
	if d.o.HubDown() || d.hasFile(ctx, p.SHA256) {
		var err error
		if have, err = d.updateClient().Fetch(ctx, p, to, have); err == nil {
			return have, nil
		}
		if d.o.HubDown() || errors.Is(err, ErrPartMismatch) {
			return have, fmt.Errorf("download the release from the district, which may still be downloading it: %w", err)
		}
	}
	return u.Hub.Fetch(ctx, p, to, have)
}

// FetchUnmetered downloads a release file from the district alone. It returns link.ErrUnavailable if the
// file would first have to cross the district's own uplink, unless that is known to be up and unmetered.
func (d *DistrictLink) FetchUnmetered(ctx context.Context, p link.OfferedPart, to DownloadFile, have int64) (int64, error) {
	defer d.o.Client.Close()
	st := d.Status()
	if free := st.Relays && !st.Metered && st.Err == nil && st.CutOff.IsZero(); !free && !d.hasFile(ctx, p.SHA256) {
		return have, link.ErrUnavailable
	}
	return d.updateClient().Fetch(ctx, p, to, have)
}

func (d *DistrictLink) updateClient() *UpdateClient {
	return &UpdateClient{Dialer: new(link.Dialer), Addresses: []string{d.o.Address}, Log: d.s.o.Log, transport: districtTransport{d.o.Client},
		Busy: func() bool { return d.Status().Sending }}
}

// Report sends r to the hub. While that is down, reports travel in courier files instead; see Extras.
func (u *DistrictUpdates) Report(ctx context.Context, r link.UpdateReport) error {
	if u.District.o.HubDown() {
		return errNoWelcome
	}
	return u.Hub.Report(ctx, r)
}

type districtTransport struct{ client *district.Client }

func (t districtTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	return t.client.Do(req.Clone(req.Context()))
}

// hasFile reports whether the district has a release file in its cache.
func (d *DistrictLink) hasFile(ctx context.Context, hash link.Hash) bool {
	resp, err := d.requestFile(ctx, http.MethodHead, hash)
	if err != nil {
		return false
	}
	resp.Body.Close()
	return resp.StatusCode == http.StatusOK
}

func (d *DistrictLink) requestFile(ctx context.Context, method string, hash link.Hash) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, link.PartPath+hash.String(), nil)
	if err != nil {
		return nil, err
	}
	return d.o.Client.Do(req)
}

// downloadCirculars adds to a the circulars that it names by hash.
func (d *DistrictLink) downloadCirculars(ctx context.Context, a *courier.Reply) {
	misses := d.state().CircularMisses
	for _, hash := range a.CircularHashes {
		var file []byte
		resp, err := d.requestFile(ctx, http.MethodGet, hash)
		if err == nil {
			file, err = bounded.ReadAll(resp.Body, link.MaxCircular, link.ErrProtocol)
			resp.Body.Close()
		}
		if err != nil || sha256.Sum256(file) != hash {
			d.s.o.Log.Info("the district does not have a circular yet", "hash", hash.String(), "error", err)
			d.save(func(v *districtState) { v.CircularMisses = misses + 1 })
			return
		}
		a.Circulars = append(a.Circulars, file)
	}
	if misses > 0 && len(a.Circulars) == 0 {
		d.save(func(v *districtState) { v.CircularMisses = 0 })
	}
}
