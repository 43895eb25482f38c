package fsm

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/kv"
)

// Release returns the row of a release.
func (v *View) Release(sequence uint64) (ReleaseRow, bool, error) {
	return row(v, releaseKey(tableRelease, sequence), func(b []byte) (ReleaseRow, error) { return decodeRelease(sequence, b) })
}

// Releases calls fn for every release, oldest first.
func (v *View) Releases(fn func(ReleaseRow) error) error {
	return scan(v, stateKey(tableRelease), 8, fn, func(id, value []byte) (ReleaseRow, error) {
		return decodeRelease(binary.BigEndian.Uint64(id), value)
	})
}

// Manifest returns the signed manifest of a release.
func (v *View) Manifest(sequence uint64) (Manifest, bool, error) {
	return row(v, releaseKey(tableManifest, sequence), decodeManifest)
}

// ReleaseParts returns the descriptions of a release's files.
func (v *View) ReleaseParts(sequence uint64) ([]ReleasePart, error) {
	parts, _, err := row(v, releaseKey(tableParts, sequence), decodeParts)
	return parts, err
}

// LatestUpdateReport returns a station's latest update report.
func (v *View) LatestUpdateReport(s journal.Station) (UpdateRow, bool, error) {
	return row(v, updateKey(s), func(b []byte) (UpdateRow, error) { return decodeUpdate(s, b) })
}

// ReleaseOutcome returns a station's progress in installing a release.
func (v *View) ReleaseOutcome(sequence uint64, s journal.Station) (OutcomeRow, bool, error) {
	return row(v, outcomeKey(sequence, s), func(b []byte) (OutcomeRow, error) { return decodeOutcome(s, b) })
}

// ReleaseOutcomes calls fn for every station that has reported on a release.
func (v *View) ReleaseOutcomes(sequence uint64, fn func(OutcomeRow) error) error {
	return scan(v, releaseKey(tableOutcome, sequence), 4, fn, func(id, value []byte) (OutcomeRow, error) {
		return decodeOutcome(journal.Station(binary.BigEndian.Uint32(id)), value)
	})
}

// maxSequence is greater than every release number.
const maxSequence = uint64(math.MaxUint64)

// OfferedReleases calls fn, newest first and until fn returns true, for each release newer than number
// running that station s may install: one that has reached s's ring, can be installed directly, and has
// not failed on s since it was last resumed.
func (v *View) OfferedReleases(s journal.Station, running uint64, fn func(ReleaseRow) (enough bool, err error)) error {
	it := kv.NewIterator(v.txn, badger.IteratorOptions{Prefix: stateKey(tableRelease), Reverse: true, PrefetchValues: true, PrefetchSize: 8})
	defer it.Close()
	prefix := stateKey(tableRelease)
	for it.Seek(releaseKey(tableRelease, maxSequence)); it.Valid(); it.Next() {
		sequence := binary.BigEndian.Uint64(it.Item().Key()[len(prefix):])
		if sequence <= running {
			return nil
		}
		b, err := it.Item().ValueCopy(nil)
		if err != nil {
			return err
		}
		r, err := decodeRelease(sequence, b)
		if err != nil {
			return fmt.Errorf("row of table %q: %w", tableRelease, err)
		}
		if !r.Open(s) || running < r.MinFrom {
			continue
		}
		o, tried, err := v.ReleaseOutcome(sequence, s)
		if err != nil {
			return err
		}
		if tried && o.Stage.Bad() && o.Index > r.Resumed {
			continue
		}
		if enough, err := fn(r); err != nil || enough {
			return err
		}
	}
	return nil
}
