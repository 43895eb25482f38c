package spoke

import (
	"crypto/ed25519"
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/replication/batch"
	"tramxa/replication/courier"
	"tramxa/replication/link"
)

// MissingRecords reads a courier file that another installation of this station wrote for the
// hub, and returns its register records that are not in this journal. The two journals are
// equal before the first of them. It returns ErrNotResponse for a file from this installation,
// and ErrRewound if this journal lacks the records that precede the file's.
func (c *Courier) MissingRecords(file []byte) ([]journal.Record, error) {
	o := c.s.o
	pieces, err := courier.Read(file, o.Secret)
	if err != nil {
		return nil, err
	}
	if len(pieces) == 0 || pieces[0].Kind != courier.Hello {
		return nil, courier.ErrAltered
	}
	hello, err := link.ParseHello(pieces[0].Bytes)
	if err != nil {
		return nil, err
	}
	if hello.Install == o.Install {
		return nil, ErrNotResponse
	}
	return c.missingIn(pieces)
}

// missingIn returns the records in the batches among pieces that are not in this journal. With an
// error, it returns those that precede the fault.
func (c *Courier) missingIn(pieces []courier.Chunk) (late []journal.Record, err error) {
	o, l := c.s.o, c.s.lanes[0]
	var end journal.Hash // of the batch before
	for _, p := range pieces {
		if p.Kind != courier.Batch {
			continue
		}
		b, err := batch.Decode(p.Bytes)
		if err == nil {
			err = b.Verify(o.Signer.Public().(ed25519.PublicKey), o.Secret)
		}
		if err != nil {
			return late, fmt.Errorf("%w: %w", courier.ErrAltered, err)
		}
		if b.Origin != l.origin {
			continue
		}
		shared := 0
		switch {
		case len(late) > 0 && b.PreHash != end:
			return late, courier.ErrAltered
		case len(late) > 0:
		case l.checkWatermark(b.First-1, b.PreHash) != nil:
			return late, fmt.Errorf("%w: the courier file starts at record %d", ErrRewound, b.First)
		default:
			hashes := b.Hashes(o.Secret)
			for shared < len(b.Records) && l.checkWatermark(b.Records[shared].Seq, hashes[shared+1]) == nil {
				shared++
			}
		}
		late, end = append(late, b.Records[shared:]...), b.PostHash
	}
	return late, nil
}
