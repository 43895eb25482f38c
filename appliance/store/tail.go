package store

import (
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
)

// checkTail returns an error if lane 0 ends, at head, before a record known to have been
// durable. The journal alone cannot detect this: a flipped bit in the last group can look like
// a torn write, and a missing last segment leaves no trace. Only the cursor, the clean marker
// and the checkpoints reveal it.
func checkTail(head, known journal.Seq, source string) error {
	if known <= head {
		return nil
	}
	return fmt.Errorf("%s record %d: %w", source, known, &journal.Damage{
		Segment: "the newest segment", From: head + 1, To: known, Open: true, Cause: "the journal ends too early, detected",
	})
}

// knownDurable returns the highest sequence that a file outside the journal shows to have been
// durable, and a description of that evidence.
func knownDurable(fsys vfs.FS, dir string, origin journal.Origin) (known journal.Seq, source string, err error) {
	c, _, err := readCursor(fsys, dir)
	if err != nil {
		return 0, "", err
	}
	known, source = c.Seq, "the hub has acknowledged"
	m, ok, err := readMarker(fsys, dir)
	if err != nil {
		return 0, "", err
	}
	if ok && m.Seq > known {
		known, source = m.Seq, "the last clean stop had"
	}
	seqs, err := checkpoints(fsys, dir)
	if err != nil {
		return 0, "", err
	}
	for _, seq := range seqs {
		info, err := readCheckpointInfo(fsys, ckptPath(dir, seq))
		if err == nil && info.Origin == origin && info.Seq > known {
			known, source = info.Seq, "a checkpoint has"
		}
	}
	return known, source, nil
}
