package summary

import (
	"bytes"
	"compress/flate"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"sync"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/bounded"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
)

// Version 1 of the format is magic, the fields below, and an Ed25519 signature of all that precedes it.
// Numbers are unsigned varints; strings are a length and the bytes.
//
//	station, month, issue, digest, province, counted, seq, hash
//	body     JSON, deflated
//	totals   deflated: the parts (commune, share, month), the pooling and the pools
//
// The digest is the start of the SHA-256 of the inflated body and totals. A reader ignores JSON fields and
// trailing totals that it does not know, so adding some needs no new version.
const (
	magic   = "TXSM"
	version = 1
)

// Limits on a summary.
const (
	MaxSize     = 1 << 20 // encoded
	maxInflated = 2 << 20 // body or totals
	maxValues   = 1 << 17 // JSON values in a body
	maxParts    = 256     // parts or pools
	maxIssued   = 1000    // editions; the nation stores those of each period in a transaction
)

// Errors for summaries that cannot be accepted.
var (
	ErrMalformed = errors.New("malformed summary")
	ErrVersion   = errors.New("the summary has a newer format: update tramxa")
	ErrSignature = errors.New("the summary is not signed by the expected key")
)

// Signed is an encoded summary with its header.
type Signed struct {
	Header
	Data []byte

	body, totals []byte
}

func appendNumber[N ~uint16 | ~uint32 | ~uint64 | int64 | int](b []byte, n N) []byte {
	return binary.AppendUvarint(b, uint64(n))
}

func appendBytes(b, s []byte) []byte { return append(appendNumber(b, len(s)), s...) }

// A reader reads numbers and strings. After an error it returns zero values.
type reader struct {
	b      []byte
	failed bool
}

func (r *reader) number(limit uint64) uint64 {
	n, size := binary.Uvarint(r.b)
	if size <= 0 || n > limit {
		r.b, r.failed = nil, true
		return 0
	}
	r.b = r.b[size:]
	return n
}

func (r *reader) bytes() (s []byte) {
	if n := r.number(maxInflated); n <= uint64(len(r.b)) {
		s, r.b = r.b[:n], r.b[n:]
	} else {
		r.b, r.failed = nil, true
	}
	return s
}

func (r *reader) array(to []byte) {
	s := r.bytes()
	r.failed = r.failed || len(s) != len(to)
	copy(to, s)
}

// maxIssue leaves room to replace any accepted version.
const maxIssue = 1 << 62

func (e Entry) append(b []byte) []byte {
	return appendBytes(appendNumber(appendNumber(appendNumber(b, e.Station), e.Month), e.Issue), e.Digest[:])
}

// entry reads an Entry. It sets r.failed unless the entry has a valid month and an issue.
func (r *reader) entry() (e Entry) {
	e.Station = journal.Station(r.number(math.MaxUint32))
	e.Month = population.Period(r.number(math.MaxUint16))
	e.Issue = int64(r.number(maxIssue))
	r.array(e.Digest[:])
	r.failed = r.failed || e.Month == 0 || !e.Month.Valid() || e.Issue == 0
	return e
}

// MarshalIndex encodes the list of summaries that a receiver holds.
func MarshalIndex(list []Entry) (b []byte) {
	for _, e := range list {
		b = e.append(b)
	}
	return b
}

// ParseIndex is the inverse of [MarshalIndex].
func ParseIndex(b []byte) (list []Entry, _ error) {
	for r := (reader{b: b}); len(r.b) > 0; {
		list = append(list, r.entry())
		if r.failed {
			return nil, fmt.Errorf("%w: index entry %d", ErrMalformed, len(list))
		}
	}
	return list, nil
}

func (t *Totals) encode() []byte {
	b := appendNumber(nil, len(t.Parts))
	for _, p := range t.Parts {
		b = appendBytes(appendBytes(appendBytes(b, []byte(p.Commune)), []byte(p.Share)), p.Encode())
	}
	b = appendNumber(appendBytes(b, []byte(t.Pooling)), len(t.Pools))
	for _, p := range t.Pools {
		b = appendBytes(b, p.Encode())
	}
	return b
}

func decodeTotals(b []byte) (t Totals, err error) {
	r := reader{b: b}
	for range r.number(maxParts) {
		p := Part{Piece: Piece{string(r.bytes()), string(r.bytes())}}
		if p.Month, err = indicator.DecodeMonth(r.bytes()); err != nil {
			return Totals{}, fmt.Errorf("%w: %w", ErrMalformed, err)
		}
		t.Parts = append(t.Parts, p)
	}
	t.Pooling = string(r.bytes())
	for range r.number(maxParts) {
		p, err := indicator.DecodePoolMonth(r.bytes())
		if err != nil {
			return Totals{}, fmt.Errorf("%w: %w", ErrMalformed, err)
		}
		t.Pools = append(t.Pools, p)
	}
	if r.failed {
		return Totals{}, fmt.Errorf("%w: totals", ErrMalformed)
	}
	return t, nil
}

// A Draft is a summary that is encoded but not yet compressed or signed.
type Draft struct {
	Header
	body, totals []byte
}

// Draft encodes s and computes its Digest.
func (s *Summary) Draft() (*Draft, error) {
	body, err := json.Marshal(&s.Body)
	d := &Draft{s.Header, body, s.Totals.encode()}
	d.Digest = digest(d.body, d.totals)
	return d, err
}

func digest(body, totals []byte) Digest {
	sum := sha256.Sum256(append(appendBytes(nil, body), totals...))
	return Digest(sum[:len(Digest{})])
}

// Compressors are reused, because a new one takes longer than a summary does.
var deflaters, inflaters sync.Pool

func deflate(plain []byte) []byte {
	var b bytes.Buffer
	w, _ := deflaters.Get().(*flate.Writer)
	if w == nil {
		w, _ = flate.NewWriter(nil, flate.DefaultCompression) // the level is valid
	}
	defer deflaters.Put(w)
	w.Reset(&b)
	_, _ = w.Write(plain) // a bytes.Buffer does not fail
	_ = w.Close()
	return b.Bytes()
}

func inflate(packed []byte) ([]byte, error) {
	r, _ := inflaters.Get().(io.ReadCloser)
	if r == nil {
		r = flate.NewReader(nil)
	}
	defer inflaters.Put(r)
	_ = r.(flate.Resetter).Reset(bytes.NewReader(packed), nil) // never fails
	plain, err := bounded.ReadAll(r, maxInflated, errTooLarge)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return plain, nil
}

var errTooLarge = errors.New("the summary is too large")

// Sign compresses and signs d as the given issue.
func (d *Draft) Sign(key ed25519.PrivateKey, issue int64) (Signed, error) {
	h := d.Header
	h.Issue = issue
	b := h.append(append([]byte(magic), version))
	b = appendBytes(appendBytes(b, []byte(h.Province)), []byte(h.Counted.String()))
	b = appendBytes(appendNumber(b, h.Seq), h.Hash[:])
	b = appendBytes(appendBytes(b, deflate(d.body)), deflate(d.totals))
	if max(len(d.body), len(d.totals)) > maxInflated || len(b)+ed25519.SignatureSize > MaxSize {
		return Signed{}, errTooLarge
	}
	return Parse(append(b, ed25519.Sign(key, b)...))
}

// Parse reads the header of an encoded summary. It checks neither the signature nor the contents.
func Parse(data []byte) (Signed, error) {
	if len(data) <= len(magic)+ed25519.SignatureSize || len(data) > MaxSize {
		return Signed{}, ErrMalformed
	}
	if string(data[:len(magic)]) != magic || data[len(magic)] == 0 { // the version follows the magic
		return Signed{}, ErrMalformed
	}
	if data[len(magic)] > version {
		return Signed{}, ErrVersion
	}
	r := reader{b: data[len(magic)+1 : len(data)-ed25519.SignatureSize]}
	s := Signed{Data: data}
	s.Entry = r.entry()
	s.Province = string(r.bytes())
	err := s.Counted.UnmarshalText(r.bytes())
	s.Seq = journal.Seq(r.number(math.MaxUint64))
	r.array(s.Hash[:])
	s.body = r.bytes()
	s.totals = r.bytes()
	const maxProvinceLen = 8
	decoded := err == nil && !r.failed && len(r.b) == 0
	if !decoded || !s.Counted.Exact() || len(s.Province) > maxProvinceLen {
		return Signed{}, fmt.Errorf("%w: header", ErrMalformed)
	}
	return s, nil
}

// Verify checks the signature and the contents of an encoded summary. The caller must check that the
// key may sign for its Province and Station.
func Verify(data []byte, key ed25519.PublicKey) (Signed, error) {
	s, err := VerifySignature(data, key)
	if err == nil {
		_, err = s.Decode()
	}
	if err != nil {
		return Signed{}, err
	}
	return s, nil
}

// VerifySignature is like [Verify], but does not decode the contents, which takes most of the time.
func VerifySignature(data []byte, key ed25519.PublicKey) (Signed, error) {
	s, err := Parse(data)
	if err != nil {
		return Signed{}, err
	}
	if n := len(data) - ed25519.SignatureSize; len(key) != ed25519.PublicKeySize || !ed25519.Verify(key, data[:n], data[n:]) {
		return Signed{}, ErrSignature
	}
	return s, nil
}

// Decode returns the whole summary.
func (s *Signed) Decode() (*Summary, error) {
	body, err1 := inflate(s.body)
	totals, err2 := inflate(s.totals)
	if err := errors.Join(err1, err2); err != nil {
		return nil, err
	}
	if digest(body, totals) != s.Digest {
		return nil, fmt.Errorf("%w: wrong digest", ErrMalformed)
	}
	all, err := s.decodeBody(body)
	if err == nil {
		all.Totals, err = decodeTotals(totals)
	}
	if err != nil {
		return nil, err
	}
	return all, nil
}

// DecodeBody returns the summary without its Totals.
func (s *Signed) DecodeBody() (*Summary, error) {
	body, err := inflate(s.body)
	if err != nil {
		return nil, err
	}
	return s.decodeBody(body)
}

// DecodeTotals returns only the Totals.
func (s *Signed) DecodeTotals() (Totals, error) {
	totals, err := inflate(s.totals)
	if err != nil {
		return Totals{}, err
	}
	return decodeTotals(totals)
}

func (s *Signed) decodeBody(body []byte) (*Summary, error) {
	// Each list element takes up to a few hundred bytes of memory, however short its text is.
	if bytes.Count(body, []byte(",")) > maxValues {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, errTooLarge)
	}
	all := &Summary{Header: s.Header}
	err := json.Unmarshal(body, &all.Body)
	if err == nil {
		err = all.check()
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return all, nil
}

// check verifies what readers rely on.
func (s *Summary) check() error {
	foreign := func(station journal.Station) bool { return s.Station != 0 && station != s.Station }
	if s.Book != nil && s.Book.Station != s.Station || slices.ContainsFunc(slices.Concat(s.Filings, s.QuarterFilings, s.YearFilings), func(f Filing) bool { return foreign(f.Station) }) {
		return errors.New("data of another station")
	}
	if s.Month > population.PeriodOf(s.Counted) && !s.Withdrawn() {
		return errors.New("a month after the day of the count")
	}
	for i := 1; s.Land != nil && i < len(s.Land.Communes); i++ {
		if s.Land.Communes[i-1].Code >= s.Land.Communes[i].Code {
			return errors.New("unsorted communes")
		}
	}
	if slices.ContainsFunc(s.spans(), func(s *coverage.Span) bool { return !slices.IsSorted(s.Gaps) }) {
		return errors.New("unsorted gaps")
	}
	if s.Calendar != nil {
		if err := s.Calendar.Check(); err != nil {
			return err
		}
	}
	if s.Due.Days < 0 || s.Due.Days > 100 {
		return errors.New("invalid deadline")
	}
	if len(s.Issued) > maxIssued {
		return errors.New("too many editions")
	}
	for _, l := range s.Layouts {
		if err := l.Check(); err != nil {
			return err
		}
	}
	return nil
}

// spans returns the spans of all books in b.
func (b *Body) spans() (list []*coverage.Span) {
	if b.Book != nil {
		list = append(list, &b.Book.Span)
	}
	for i := range b.Stations {
		list = append(list, &b.Stations[i].Span)
	}
	for _, members := range b.Members {
		for i := range members {
			list = append(list, &members[i].Span)
		}
	}
	return list
}

// Withdrawn reports whether the sender no longer has the month, as after a restore or a wrong clock.
func (b *Body) Withdrawn() bool { return b.Book == nil && b.Land == nil }

// withdrawnDigest is the Digest of every summary that withdraws a month.
var withdrawnDigest = sync.OnceValue(func() Digest {
	d, _ := new(Summary).Draft() // an empty Body always encodes
	return d.Digest
})

// Withdraws reports whether e withdraws its month.
func (e Entry) Withdraws() bool { return e.Digest == withdrawnDigest() }
