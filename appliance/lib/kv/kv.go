// Package kv declares badger's database and transaction as interfaces that name no badger type.
//
// Go compiles the methods of a generic type again in each package that can reach it through a
// struct field or a method signature, even an unexported one, and badger's types reach a large
// generic cache. Types that other packages use therefore hold a [DB] or a [Txn]. Operations
// whose signatures need badger's types are functions, which cost only their callers.
package kv

import "github.com/dgraph-io/badger/v4"

// A DB is a *badger.DB in managed mode.
type DB interface {
	MaxBatchCount() int64
	MaxBatchSize() int64
	SetDiscardTs(ts uint64)
	VerifyChecksum() error
	Close() error
}

// A Txn is a *badger.Txn.
type Txn interface {
	Set(key, value []byte) error
	Delete(key []byte) error
	CommitAt(ts uint64, callback func(error)) error
	Discard()
}

// Badger returns db's concrete type.
func Badger(db DB) *badger.DB { return db.(*badger.DB) }

// Begin starts a transaction that reads at timestamp ts, and may write if update is set.
func Begin(db DB, ts uint64, update bool) Txn { return Badger(db).NewTransactionAt(ts, update) }

// Get calls [badger.Txn.Get].
func Get(txn Txn, key []byte) (*badger.Item, error) { return txn.(*badger.Txn).Get(key) }

// NewIterator calls [badger.Txn.NewIterator].
func NewIterator(txn Txn, o badger.IteratorOptions) *badger.Iterator {
	return txn.(*badger.Txn).NewIterator(o)
}
