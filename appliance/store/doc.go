// Package store manages a station's data directory: the journal, the view (a badger database
// that holds the register folded from the journal), and the checkpoint files from which the
// view is quickly rebuilt.
//
// The journal is the source of truth. Update returns after one append and one fsync of the
// journal. The view is never synced, and is trusted only after a clean shutdown has recorded a
// checksum of each of its files. Otherwise it is set aside and rebuilt from the newest valid
// checkpoint and the records after it. DESIGN.md in package appliance describes the startup
// order and the guarantees under each kind of fault.
//
// One goroutine writes. It takes the queued commands, at most 64, folds them in order in one
// transaction, appends their records as one group, and then acknowledges them all. There is no
// batching timer.
//
// The package also defines the key file, the clean marker, the cursor, the lock and the backup
// manifest. It refuses to run in a second process or a 32-bit build, to write on a nearly full
// disk or after a failed fsync, and to open a journal that has records of a newer version
// (journal.ErrNewer) or ends before a record known to have been durable. It does not validate
// entries; the register and the rules do.
package store
