package fsm

import (
	"errors"

	"tramxa/appliance/journal"
	"tramxa/replication/batch"
)

// validatedBatch is the result of validating a batch, with the rows needed to apply it.
type offer struct {
	verdict Verdict
	batch   *batch.Batch
	station StationRow
	epoch   EpochRow
}

// batchVersions returns the highest batch version that a fold version accepts, so that old and
// new nodes decide alike during an update.
func batchVersions(fold uint32) byte { return 1 }

// Validate returns the result that submitting a batch would have now. It is advisory, and keeps
// invalid batches out of the raft log. For an acceptable batch it also returns the value for
// SubmitBatch.Cache, which saves every node from decoding the batch again.
func (v *View) Judge(raw []byte) (_ Verdict, crib []byte, err error) {
	o, err := v.judge(raw, nil)
	if err == nil && o.verdict.Outcome == Accepted {
		crib = o.batch.Crib()
	}
	return o.verdict, crib, err
}

// validate runs the cheap checks first. An invalid batch is reported in the result; an error is
// a failure of this node's disk.
func (v *View) judge(raw, crib []byte) (offer, error) {
	no := func(o Outcome, reason string) (offer, error) {
		return offer{verdict: Verdict{Outcome: o, Reason: reason}}, nil
	}
	fold, err := v.Fold()
	if err != nil {
		return offer{}, err
	}
	if len(raw) > 3 && string(raw[:3]) == "TXB" && raw[3] > batchVersions(fold) {
		return no(NotUnderstood, "the hub must be updated before it can accept this batch")
	}
	h, err := batch.Peek(raw)
	if err != nil {
		return no(unreadable(err), "batch is malformed or exceeds its limits")
	}
	st, ok, err := v.Station(h.Origin.Station)
	if err != nil {
		return offer{}, err
	}
	switch {
	case !ok || h.Origin.Epoch > st.Epoch || h.Origin.Lane >= Lanes:
		return no(Unregistered, "station, epoch or lane is not registered")
	case h.Origin.Epoch < st.Epoch || st.Fenced:
		return no(Fenced, "this epoch of the station has ended")
	case h.Origin.Mint != st.Mint:
		return no(WrongMint, "the mint number is not the epoch's")
	}
	ep, ok, err := v.Epoch(st.Station, st.Epoch)
	if err != nil {
		return offer{}, err
	}
	if !ok {
		return offer{}, errors.New("epoch row of a registered station is missing")
	}
	// Gaps and duplicates are detected from the header alone. Neither changes the state, so
	// neither needs a verified signature.
	mark := st.Lane[h.Origin.Lane]
	known := func(s journal.Seq) (journal.Hash, error) { return v.HashAt(st.Station, st.Epoch, h.Origin.Lane, s) }
	if h.First > mark.Seq+1 || h.Last <= mark.Seq {
		early, err := place(mark, claim{First: h.First, Last: h.Last, Pre: h.PreHash, Post: h.PostHash}, known)
		if err != nil || early.Outcome != Fork {
			return offer{verdict: early}, err
		}
	}
	b, chained := batch.DecodeCrib(raw, crib, ep.Secret)
	if !chained {
		if b, err = v.unpacked.decode(raw); err != nil {
			return no(unreadable(err), "batch is malformed or exceeds its limits")
		}
	}
	if b.VerifySignature(ep.Key) != nil {
		return no(BadSignature, "not signed by the station's key")
	}
	if !chained && b.VerifyChain(ep.Secret) != nil {
		return no(BadChain, "records do not match the batch's chain hashes")
	}
	o := offer{batch: b, station: st, epoch: ep}
	o.verdict, err = place(mark, claim{First: b.First, Last: b.Last, Pre: b.PreHash, Post: b.PostHash,
		At: func(s journal.Seq) journal.Hash { return hashInside(b, ep.Secret, s) }}, known)
	return o, err
}

func unreadable(err error) Outcome {
	if errors.Is(err, batch.ErrNewer) {
		return NotUnderstood
	}
	return Malformed
}
