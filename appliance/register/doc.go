// Package register derives the current state of a commune's population register from its
// journal and stores it in badger: the entries by sequence number, the state of every person,
// household, area, user and operation, and their indexes. Applying journal records to these
// rows is called folding. The station and the hub run the same code and produce identical rows,
// which can always be rebuilt from the journal.
//
// The state of an entity is a pure function of its live (not annulled) entries; see package
// population. An amendment, an annulment or a late entry recomputes only the entities that it
// affects. keys.go describes the row layout.
//
// [Tx.Apply] runs no validation rules, reads no clock and never fails because of a record's
// content. A record above the active data level is stored as pending; a record with malformed
// bytes or invalid references is stored as quarantined. The caller opens the database and
// commits transactions.
//
// # Usage
//
//	tx := register.Begin(txn, station)
//	tx.Savepoint()
//	outcome, err := tx.Apply(mint, record)   // for each record
//	tx.Release()                             // or tx.Rollback()
//	err = tx.Flush()                         // writes the rows to txn
//	err = txn.CommitAt(ts, nil)
//
// Apply buffers its writes until Flush, so a rollback leaves txn untouched and a row that
// changes many times is written once. A Tx is not safe for concurrent use.
package register
