package inventory

import "slices"

// removedEntry marks an item that was removed on purpose, so that replication can tell it
// from one that is lost.
var removedEntry = entry{state: abandoned, digest: "removed"}

// Removed returns the sorted names of the replicated items that were removed on purpose.
func (inv *Inventory) Removed() (names []string) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	for name, e := range inv.ledger() {
		if e == removedEntry {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// Merge combines two versions of an item's content. ok is false if the kind has no way to
// combine them.
func (k *Kind) Merge(newer, older []byte) (content []byte, ok bool) {
	if k == nil || k.merge == nil {
		return nil, false
	}
	content, err := k.merge(newer, older)
	return content, err == nil
}
