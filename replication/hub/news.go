package hub

import (
	"encoding/binary"
	"hash/crc32"

	"tramxa/appliance/journal"
	"tramxa/replication/fsm"
	"tramxa/replication/link"
)

// newsCapability returns the welcome capability with a checksum of the releases, circulars and trusted
// root certificates available to a station. The station polls only when it changes, because on some
// networks a poll costs more than a day's records.
func newsCapability(v *fsm.View, s journal.Station) (string, error) {
	newest, err := v.NewestCircular()
	if err != nil {
		return "", err
	}
	what := binary.BigEndian.AppendUint64(nil, newest)
	roots, err := v.Document(string(signerRoots) + "/" + signerRootsKey)
	if err != nil {
		return "", err
	}
	if roots.Version != 0 {
		what = binary.BigEndian.AppendUint64(what, roots.Version)
	}
	rounds, err := v.Document(link.RoundsDocument.Name + "/" + StationDocumentKey)
	if err != nil {
		return "", err
	}
	err = v.Releases(func(r fsm.ReleaseRow) error {
		if r.Open(s) {
			what = binary.BigEndian.AppendUint64(what, r.Sequence)
			what = binary.BigEndian.AppendUint64(what, r.Resumed)
		}
		return nil
	})
	return link.DownloadsCapability(crc32.ChecksumIEEE(what)) + link.RoundsSuffix(rounds.Body), err
}
