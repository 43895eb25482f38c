package courier

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"tramxa/appliance/lib/tuple"
	"tramxa/replication/link"
)

// Queries, requests and results are tuples. Decoders ignore values after the last known one, so
// a later version may append fields.

const (
	// MaxRequests is the maximum number of requests in a file.
	MaxRequests = 1000

	maxText = 300
	maxList = 16
)

// A Query says what a station has, so that the hub's Reply can hold what the station lacks.
type Query struct {
	// Seen is the hub's time in the last response that the station read, in Unix seconds. It
	// keeps an old file from replacing keys or an update report that the hub stored later.
	Seen int64

	Mail  bool   // the station reads its mailbox
	After uint64 // it has stored the messages up to this number, which marks them as read

	Documents   []string    // for each link.Document, its kind as a byte and its version
	SignerRoots string      // link.DocumentVersion of the root certificates
	Circulars   []link.Hash // the circulars that the station has
	ByHash      bool        // it downloads circulars from its district and needs only their hashes

	Update  link.UpdateQuery // without Systems, the station asks for no release
	Offered uint64           // the release whose offer the station has stored, or 0
}

// AddDocument records that the station reads d and has the given version of it.
func (q *Query) AddDocument(d link.Document, version string) {
	q.Documents = append(q.Documents, string([]byte{d.CourierKind})+version)
}

// Lacks reports whether the station reads d and has another content. q may be nil.
func (q *Query) Lacks(d link.Document, content []byte) bool {
	return q != nil && slices.ContainsFunc(q.Documents, func(s string) bool {
		return s != "" && s[0] == d.CourierKind && s[1:] != link.DocumentVersion(content)
	})
}

// Op is the operation of a Request.
type Op uint8

// Operations of a Request.
const (
	OpenBox      Op = 1 // Box; Data is link.Box.Access, Number its expiry in Unix seconds or 0
	CloseBox     Op = 2 // Box
	PutMessage   Op = 3 // Box, Number; Data is the encrypted message
	StoreKeys    Op = 4 // Data is the station's keys, encrypted with its recovery code
	ReportUpdate Op = 5 // Data is a link.UpdateReport as JSON, Number the station's number for it
	StoreResult  Op = 6 // Data is an orders.Report as JSON

	StoreRevocations Op = 7 // Data is the content of link.RevocationsDocument
)

// A Request asks the hub to store something. A station repeats it in each file until it reads
// the Result.
type Request struct {
	Op     Op
	Box    link.BoxID
	Number uint64
	Data   []byte
}

// ID returns a hash of r, which identifies it in a Result.
func (r Request) ID() uint64 {
	sum := sha256.Sum256(r.Marshal())
	return binary.BigEndian.Uint64(sum[:]) >> 8
}

// Marshal returns the encoding of r.
func (r Request) Marshal() []byte {
	var w tuple.Writer
	w.Uint(uint64(r.Op))
	w.Bytes(r.Data)
	w.Uint(r.Number)
	if r.Box != (link.BoxID{}) {
		w.Bytes(r.Box[:])
	}
	return w.Tuple()
}

// ParseRequest decodes the result of Request.Marshal. Data aliases b.
func ParseRequest(b []byte) (Request, error) {
	r := tuple.NewReader(b)
	q := Request{Op: Op(r.Uint(255)), Data: r.Bytes(link.MaxMailMessage), Number: r.Uint(1<<59 - 1)}
	copy(q.Box[:], r.Bytes(len(q.Box)))
	return q, r.Err()
}

// Chunks returns the chunks of a station's file that hold q and requests.
func (q *Query) Chunks(requests []Request) []Chunk {
	var w tuple.Writer
	w.Int(q.Seen)
	w.Bool(q.Mail)
	w.Uint(q.After)
	writeStrings(&w, q.Documents)
	w.String(q.SignerRoots)
	writeHashes(&w, q.Circulars)
	w.Bool(q.ByHash)
	w.String(q.Update.App)
	w.Uint(q.Update.Sequence)
	writeStrings(&w, q.Update.Systems)
	writeHashes(&w, q.Update.From)
	w.Uint(q.Offered)
	chunks := []Chunk{{kindQuery, w.Tuple()}}
	for _, r := range requests[:min(len(requests), MaxRequests)] {
		chunks = append(chunks, Chunk{kindRequest, r.Marshal()})
	}
	return chunks
}

// ParseQuery returns the query and the requests in a station's file. The query is nil if the
// file has none.
func ParseQuery(chunks []Chunk) (q *Query, requests []Request, err error) {
	for _, c := range chunks {
		switch {
		case c.Kind == kindQuery:
			r := tuple.NewReader(c.Bytes)
			q = &Query{Seen: r.Int(), Mail: r.Bool(), After: r.Uint(tuple.MaxInt), Documents: readStrings(r), SignerRoots: r.String(maxText),
				Circulars: readHashes(r, link.MaxHave), ByHash: r.Bool()}
			q.Update = link.UpdateQuery{App: r.String(link.MaxVersion), Sequence: r.Uint(tuple.MaxInt), Systems: readStrings(r), From: readHashes(r, maxList)}
			q.Offered, err = r.Uint(tuple.MaxInt), r.Err()
		case c.Kind == kindRequest && len(requests) < MaxRequests:
			var r Request
			r, err = ParseRequest(c.Bytes)
			requests = append(requests, r)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("courier: chunk of kind %d: %w", c.Kind, err)
		}
	}
	return q, requests, nil
}

func writeStrings(w *tuple.Writer, list []string) {
	w.List(len(list))
	for _, s := range list {
		w.String(s)
	}
}

func readStrings(r *tuple.Reader) (list []string) {
	for range r.List(maxList) {
		list = append(list, r.String(maxText))
	}
	r.End()
	return list
}

func writeHashes(w *tuple.Writer, list []link.Hash) {
	w.List(len(list))
	for _, h := range list {
		w.Bytes(h[:])
	}
}

func readHashes(r *tuple.Reader, limit int) (list []link.Hash) {
	for range r.List(limit) {
		var h link.Hash
		copy(h[:], r.Bytes(len(h)))
		list = append(list, h)
	}
	r.End()
	return list
}
