package inventory

import (
	"context"
	"errors"
	"iter"
)

// Export calls put with the name and bytes of each file that belongs in a backup. It verifies
// each, so that Problems is up to date afterward.
//
// Export never exports a damaged file. It substitutes data from earlier(name), the item's files
// in earlier backups, newest first. Any remaining loss is recorded in the backup's ledger, so
// that neither the backup nor a station restored from it appears complete.
func (inv *Inventory) Export(ctx context.Context, earlier func(name string) iter.Seq[[]byte], put func(name string, file []byte) error) error {
	defer inv.scan()()
	names, err := inv.names()
	if err != nil {
		return err
	}
	lost := make(map[string]entry)
	for _, name := range names {
		if err := ctx.Err(); err != nil {
			return err
		}
		file, err := inv.export(name, earlier, lost)
		if err == nil && file != nil {
			err = put(name, file)
		}
		if err != nil {
			return err
		}
	}
	inv.mu.Lock()
	for name, e := range inv.entries {
		if e.state == abandoned {
			lost[name] = e
		}
	}
	inv.mu.Unlock()
	if len(lost) == 0 {
		return nil
	}
	return put(LedgerName, marshalLedger(lost))
}

// export returns the bytes of one item for a backup, or nil to leave it out.
func (inv *Inventory) export(name string, earlier func(string) iter.Seq[[]byte], lost map[string]entry) ([]byte, error) {
	k := KindOf(name)
	if !k.Backup {
		return nil, nil
	}
	inv.mu.Lock()
	defer inv.mu.Unlock()
	file, current, bad := inv.load(k, name)
	if _, problem := inv.problems[name]; !problem {
		if bad != nil { // derived, or removed meanwhile
			return nil, nil
		}
		return file, nil
	}
	content, whole, found := inv.repair(k, name, file, current, bad == nil, inv.decodeAll(k, name, earlier(name)))
	if !whole {
		e := inv.entries[name]
		e.state = incomplete
		lost[name] = e
	}
	switch {
	case found, k.AppendOnly && errors.Is(bad, ErrDamaged) && len(content) > 0:
		return inv.encode(k, name, content)
	case bad == nil:
		return file, nil
	}
	return nil, nil
}
