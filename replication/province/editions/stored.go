package editions

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/klauspost/compress/zstd"

	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/province/submissions"
)

// An edition has a document in submissions.IssuedReports, which the nation receives, a record under the same key, and
// a body. The body is the JSON of a storedSum, compressed with zstd and cut into pieces that fit a write.
const (
	records docstore.Collection[record] = "report-edition-record"
	pieces  docstore.Collection[[]byte] = "report-edition-body" // by the body's hash and the piece's index
)

const (
	pieceSize = 128 << 10
	maxBody   = 64 << 20 // uncompressed; the year of the largest province takes 5 MB
)

// A record says who signed an edition, and where its body is.
type record struct {
	Maker  string    `json:"maker"`
	Head   string    `json:"head"`
	By     string    `json:"by"`
	At     time.Time `json:"at"`
	SHA256 string    `json:"sha256"` // of the compressed body
	Pieces int       `json:"pieces"`
}

// A storedSum has the labels with the values, so that an edition does not depend on the layouts of a later release.
type storedSum struct {
	Report *report.Report     `json:"report"`
	Lines  []submissions.Line `json:"lines"`
}

func pieceKey(hash string, i int) string { return fmt.Sprintf("%s/%d", hash, i) }

func hashOf(body []byte) string { return fmt.Sprintf("%x", sha256.Sum256(body)) }

func encode(sum *submissions.Sum) ([]byte, error) {
	var body bytes.Buffer
	z, err := zstd.NewWriter(&body, zstd.WithEncoderConcurrency(1))
	if err != nil {
		return nil, err
	}
	if err := json.NewEncoder(z).Encode(storedSum{sum.Report, sum.Lines}); err != nil {
		return nil, err
	}
	err = z.Close()
	return body.Bytes(), err
}

func decode(body []byte) (*submissions.Sum, error) {
	z, err := zstd.NewReader(bytes.NewReader(body), zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxBody))
	if err != nil {
		return nil, err
	}
	defer z.Close()
	var s storedSum
	if err := json.NewDecoder(io.LimitReader(z, maxBody)).Decode(&s); err != nil {
		return nil, err
	}
	return submissions.RestoreSum(s.Report, s.Lines)
}

// writeBody stores the body of sum and describes it in r. No edition refers to it until r is stored.
func writeBody(ctx context.Context, store docstore.Store, sum *submissions.Sum, r *record) error {
	body, err := encode(sum)
	if err != nil {
		return err
	}
	r.SHA256 = hashOf(body)
	for piece := range slices.Chunk(body, pieceSize) {
		if err := docstore.Write(ctx, store, pieces.Set(pieceKey(r.SHA256, r.Pieces), piece)); err != nil {
			return err
		}
		r.Pieces++
	}
	return nil
}

// load returns the sum as it was signed.
func (e Edition) load(v docstore.Reader) (*submissions.Sum, error) {
	var body []byte
	for i := range e.record.Pieces {
		d, err := pieces.Get(v, pieceKey(e.record.SHA256, i))
		if err != nil {
			return nil, err
		}
		body = append(body, d.Value...)
	}
	if hashOf(body) != e.record.SHA256 {
		return nil, fmt.Errorf("edition %d of %s is damaged; restore the server from a backup", e.Number, e.Period)
	}
	sum, err := decode(body)
	if err != nil {
		return nil, fmt.Errorf("edition %d of %s: %w", e.Number, e.Period, err)
	}
	e.mark(sum)
	return sum, nil
}

// mark makes sum name the edition on its pages and in its files.
func (e Edition) mark(sum *submissions.Sum) {
	sum.Signed = &report.Signature{Issue: e.Number, Date: e.Date,
		Signers: []report.Signer{{As: report.SignerMaker, Name: e.Maker}, {As: report.SignerOfficeHead, Name: e.Head}}}
	sum.Cover.Edition = &report.CoverEdition{Number: e.Number, Date: e.Date, Reason: e.Reason}
}
