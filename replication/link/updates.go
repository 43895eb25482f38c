package link

import (
	"context"
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strconv"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/bounded"
	"tramxa/appliance/lib/strictjson"
)

// Software updates use plain HTTP requests on the link port, with the same certificates:
//
//	GET  /v1/update?app=VERSION&sequence=N&system=S&from=HASH   204, or 200 and an Offer
//	GET  /v1/update/part/HASH                                    the bytes, with Range
//	POST /v1/update/report                                       a Report; 204 when it is committed
//	GET  /v1/update/circular?have=HASH                           204, or 200 and the oldest circular not listed
//	GET  /v1/update/signers?have=HASH                            204, or 200 and the province's root certificates
//
// system, from and have may be repeated. Any node serves all requests but the report, to which
// a follower responds with 421 and a NotLeaderError.

// Paths and limits of update requests. Sizes are in bytes.
const (
	UpdatePath = "/v1/update"
	PartPath   = UpdatePath + "/part/"
	ReportPath = UpdatePath + "/report"
	// CircularPath is where new forms and code lists are fetched.
	CircularPath = UpdatePath + "/circular"

	// MaxHave is the most circulars that a station can list in a request.
	MaxHave = 200
	// MaxCircular is the size limit of a circular, including its signature.
	MaxCircular = 60_000

	maxSystems = 8
	maxApp     = 64
	maxReport  = 4 << 10

	// MaxVersion and MaxReason bound the texts of a Report.
	MaxVersion = 64
	MaxReason  = 500

	// MaxOffer bounds an offer as JSON: 64 KiB of manifest in base64 and 256 parts.
	MaxOffer = 256 << 10
)

// Hash is the SHA-256 of a file, written in hexadecimal in JSON and URLs. The zero value means no file.
type Hash [32]byte

func (h Hash) String() string {
	if h == (Hash{}) {
		return ""
	}
	return hex.EncodeToString(h[:])
}

// ParseHash parses the output of Hash.String. It accepts only lower-case digits.
func ParseHash(s string) (h Hash, err error) {
	if s == "" {
		return h, nil
	}
	b, err := hex.DecodeString(s)
	if err != nil || len(b) != len(h) || hex.EncodeToString(b) != s {
		return h, fmt.Errorf("%w: %q is not a hash of 64 lower-case hexadecimal digits", ErrProtocol, cut(s, 80))
	}
	return Hash(b), nil
}

func cut(s string, n int) string { return s[:min(len(s), n)] }

func (h Hash) MarshalText() ([]byte, error) { return []byte(h.String()), nil }

func (h *Hash) UnmarshalText(b []byte) (err error) {
	*h, err = ParseHash(string(b))
	return err
}

// Peer is a station that was authenticated by the TLS handshake.
type Peer struct {
	Station journal.Station
	Key     ed25519.PublicKey
}

// UpdateQuery describes a station that checks for a newer release.
type UpdateQuery struct {
	App      string   // the running version
	Sequence uint64   // its release number; 0 if it was not installed from a release
	Systems  []string // platforms that the station can use, e.g. "linux/amd64", "image/amd64/root"
	From     []Hash   // files that the station has and can apply a patch to
}

// Encode returns the URL query that ParseUpdateQuery reads.
func (a UpdateQuery) Encode() string {
	q := url.Values{"app": {a.App}, "sequence": {strconv.FormatUint(a.Sequence, 10)}, "system": a.Systems}
	for _, h := range a.From {
		q.Add("from", h.String())
	}
	return q.Encode()
}

// DownloadFile is the destination of a download. *os.File implements it.
type DownloadFile interface {
	io.ReaderAt
	io.WriterAt
}

// Offer is a release that a station may install now. The station must verify Manifest against
// Signatures; the other fields are not signed.
type Offer struct {
	Sequence   uint64        `json:"sequence"`
	Version    string        `json:"version"`
	Manifest   []byte        `json:"manifest"`
	Signatures []byte        `json:"signatures"`
	Parts      []OfferedPart `json:"parts"`           // patches first
	After      int64         `json:"after,omitempty"` // delay in seconds from the start of the night, to spread the load
}

// An OfferedPart describes a downloadable file of an offered release that the station can use.
type OfferedPart struct {
	SHA256 Hash   `json:"sha256"`
	Size   int64  `json:"size"`
	System string `json:"system"`
	From   Hash   `json:"from,omitzero"` // if set, the part is a patch against this file
}

// UpdateReport is a station's progress in installing a release. Stage is one of staged, trying,
// confirmed, rolled_back, refused and failed. Version and Reason are plain text of at most 64
// and 500 bytes, without personal data.
type UpdateReport struct {
	Sequence uint64 `json:"sequence"`
	Stage    string `json:"outcome"`
	Running  uint64 `json:"running,omitempty"` // release that runs now
	Version  string `json:"version,omitempty"` // version that runs now
	Reason   string `json:"reason,omitempty"`
}

// ParseUpdateReport reads exactly one report and rejects unknown fields.
func ParseUpdateReport(r io.Reader) (UpdateReport, error) {
	var rep UpdateReport
	return rep, strictJSON(r, maxReport, &rep)
}

// ParseOffer reads exactly one offer and ignores unknown fields.
func ParseOffer(r io.Reader) (*Offer, error) {
	b, err := bounded.ReadAll(r, MaxOffer, fmt.Errorf("%w: offer exceeds %d bytes", ErrProtocol, MaxOffer))
	if err != nil {
		return nil, err
	}
	var o Offer
	if err := json.Unmarshal(b, &o); err != nil {
		return nil, fmt.Errorf("%w: offer: %w", ErrProtocol, err)
	}
	if o.Sequence == 0 || len(o.Manifest) == 0 || len(o.Parts) == 0 {
		return nil, fmt.Errorf("%w: an offered release lacks its number, manifest or files", ErrProtocol)
	}
	for _, p := range o.Parts {
		if p.SHA256 == (Hash{}) || p.Size <= 0 {
			return nil, fmt.Errorf("%w: an offered release file lacks its hash or size", ErrProtocol)
		}
	}
	return &o, nil
}

func strictJSON(r io.Reader, max int64, into any) error {
	b, err := bounded.ReadAll(r, max, fmt.Errorf("%w: the JSON body exceeds %d bytes", ErrProtocol, max))
	if err != nil {
		return err
	}
	if err := strictjson.Unmarshal(b, into); err != nil {
		return fmt.Errorf("%w: %w", ErrProtocol, err)
	}
	return nil
}

// Releases handles stations' update requests. It must be safe for concurrent use. Its methods
// return the errors below.
type Releases interface {
	// OfferRelease returns the newest release that matches the query, or nil if there is none.
	OfferRelease(ctx context.Context, p Peer, a UpdateQuery) (*Offer, error)
	// OpenReleasePart opens a file of a release.
	OpenReleasePart(ctx context.Context, p Peer, h Hash) (io.ReadSeekCloser, error)
	// SubmitReport stores a report and returns when it is committed.
	SubmitReport(ctx context.Context, p Peer, r UpdateReport) error
}

// Province serves what else a station fetches below UpdatePath. It must be safe for concurrent use.
type Province interface {
	// Circular returns the oldest circular that is not in have, or nil if there is none.
	Circular(ctx context.Context, p Peer, have []Hash) ([]byte, error)
	// SignerRootsFor returns the province's root certificates as concatenated DER.
	SignerRootsFor(ctx context.Context, p Peer) ([]byte, error)
}

// Errors returned by Releases and Province.
var (
	// ErrFenced means that the station is fenced or its key is not that of its current epoch.
	ErrFenced = errors.New("this epoch of the station is fenced")
	// ErrNoPart means that no release available to the station contains the file.
	ErrNoPart = errors.New("no offered release has this file")
	// ErrUnavailable means that this node cannot serve the request now. Retry later or on another node.
	ErrUnavailable = errors.New("temporarily unavailable")
	// ErrConflict means that the request conflicts with the hub's state. A retry would fail too.
	ErrConflict = errors.New("request rejected")
)

// NotLeaderError means that the node is not the leader. Leader is the leader's link address, or
// "" if it is unknown.
type NotLeaderError struct {
	Leader string `json:"leader"`
}

func (e *NotLeaderError) Error() string { return "this node does not lead the hub" }

// retryLater is the Retry-After delay sent with ErrUnavailable.
const retryLater = 30 * time.Second
