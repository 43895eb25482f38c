package fsm

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/kv"
	"tramxa/appliance/lib/stall"
	"tramxa/appliance/register"
	"tramxa/replication/batch"
)

// View is a read-only view of the state at one raft index. It is valid only inside the function
// that received it, and is not safe for concurrent use.
type View struct {
	txn        kv.Txn
	at         AppliedPosition
	batchCache *batchCache
	onRegister func(*View, *register.View) // see Options.OnRegister
	progress   *stall.Meter                // see Options.Progress
}

// Applied returns the position of the last raft command that the view reflects.
func (v *View) Applied() AppliedPosition { return v.at }

func (v *View) get(key []byte) ([]byte, bool, error) {
	item, err := kv.Get(v.txn, key)
	if errors.Is(err, badger.ErrKeyNotFound) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, err
	}
	b, err := item.ValueCopy(nil)
	return b, err == nil, err
}

func row[T any](v *View, key []byte, decode func([]byte) (T, error)) (T, bool, error) {
	var zero T
	b, ok, err := v.get(key)
	if err != nil || !ok {
		return zero, false, err
	}
	t, err := decode(b)
	if err != nil {
		return zero, false, fmt.Errorf("row of table %q: %w", key[1], err)
	}
	return t, true, nil
}

// FoldVersion returns the current fold version.
func (v *View) FoldVersion() (uint32, error) {
	m, err := v.meta()
	return m.Fold, err
}

// Incarnation returns the hub's random ID, which InitCluster sets, or zero before that.
func (v *View) Incarnation() ([8]byte, error) {
	m, err := v.meta()
	return m.Incarnation, err
}

func (v *View) meta() (metaRow, error) {
	m, ok, err := row(v, stateKey(tableMeta), decodeMeta)
	if !ok {
		m.Fold = 1
	}
	return m, err
}

// Station returns a station's row; false when it was never registered.
func (v *View) Station(n journal.Station) (StationRow, bool, error) {
	return row(v, stationKey(n), func(b []byte) (StationRow, error) { return decodeStation(n, b) })
}

// Epoch returns the row of one epoch of a station.
func (v *View) Epoch(n journal.Station, e journal.Epoch) (EpochRow, bool, error) {
	return row(v, epochKey(n, e), decodeEpoch)
}

// Stations calls fn for every station in order of number.
func (v *View) Stations(fn func(StationRow) error) error {
	return scan(v, stateKey(tableStation), 4, fn, func(id, value []byte) (StationRow, error) {
		return decodeStation(journal.Station(binary.BigEndian.Uint32(id)), value)
	})
}

// Units calls fn for every administrative unit, ordered by code and start date.
func (v *View) Units(fn func(UnitRow) error) error {
	return v.each(stateKey(tableUnit), true, func(_, value []byte) error {
		u, err := decodeUnit(value)
		if err != nil {
			return err
		}
		return fn(u)
	})
}

// Unit returns the newest row of the administrative unit with the given code.
func (v *View) Unit(code string) (u UnitRow, ok bool, err error) {
	err = v.each(append(append(stateKey(tableUnit), code...), 0), true, func(_, value []byte) error {
		u, err = decodeUnit(value)
		ok = err == nil
		return err
	})
	return u, ok, err
}

// Batches calls fn in order for the archived batches of a lane, starting with the one that
// contains record from. The bytes are valid only during the call.
func (v *View) Batches(s journal.Station, e journal.Epoch, l journal.Lane, from journal.Seq, fn func(first journal.Seq, b []byte) error) error {
	start, _, err := v.findBatch(s, e, l, from)
	if err != nil {
		return err
	}
	prefix := lanePrefix(tableBatch, s, e, l)
	opt := badger.IteratorOptions{Prefix: prefix, PrefetchValues: true, PrefetchSize: 4}
	it := kv.NewIterator(v.txn, opt)
	defer it.Close()
	for it.Seek(be64(clone(prefix), start)); it.Valid(); it.Next() {
		first := journal.Seq(binary.BigEndian.Uint64(it.Item().Key()[len(prefix):]))
		if err := it.Item().Value(func(b []byte) error { return fn(first, b) }); err != nil {
			return err
		}
	}
	return nil
}

// ArchivedBatch returns a copy of the archived batch that contains record at, or nil if there is none.
func (v *View) ArchivedBatch(s journal.Station, e journal.Epoch, l journal.Lane, at journal.Seq) ([]byte, error) {
	first, end, err := v.findBatch(s, e, l, at)
	if err != nil || first == 0 || at > end.Last {
		return nil, err
	}
	b, ok, err := v.get(batchKey(tableBatch, s, e, l, first))
	if err == nil && !ok {
		err = fmt.Errorf("the archived batch at record %d of station %d is missing", first, s)
	}
	return b, err
}

// scan decodes the rows under prefix in key order and calls fn for each.
// Every key must be prefix followed by an id of idSize bytes.
func scan[T any](v *View, prefix []byte, idSize int, fn func(T) error, decode func(id, value []byte) (T, error)) error {
	return v.each(prefix, true, func(key, value []byte) error {
		if len(key) != len(prefix)+idSize {
			return fmt.Errorf("row of table %q: key has %d bytes", prefix[1], len(key))
		}
		row, err := decode(key[len(prefix):], value)
		if err != nil {
			return fmt.Errorf("row of table %q: %w", prefix[1], err)
		}
		return fn(row)
	})
}

// each calls fn for the rows under prefix in key order. key and value are valid only during the call.
func (v *View) each(prefix []byte, values bool, fn func(key, value []byte) error) error {
	it := kv.NewIterator(v.txn, badger.IteratorOptions{Prefix: prefix}) // prefetching would start a goroutine for each row
	defer it.Close()
	for it.Rewind(); it.Valid(); it.Next() {
		item := it.Item()
		if !values {
			if err := fn(item.Key(), nil); err != nil {
				return err
			}
			continue
		}
		var said error
		err := item.Value(func(b []byte) error {
			said = fn(item.Key(), b)
			return said
		})
		if err != nil && said == nil {
			return fmt.Errorf("%w: a row cannot be read: %w", ErrDamaged, err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// findBatch returns the first sequence and the index row of the last archived batch that starts
// at or before at. first is 0 if there is none.
func (v *View) findBatch(s journal.Station, e journal.Epoch, l journal.Lane, at journal.Seq) (first journal.Seq, end indexRow, err error) {
	prefix := lanePrefix(tableIndex, s, e, l)
	it := kv.NewIterator(v.txn, badger.IteratorOptions{Prefix: prefix, Reverse: true, PrefetchValues: true, PrefetchSize: 1})
	defer it.Close()
	it.Seek(be64(clone(prefix), at))
	if !it.Valid() {
		return 0, indexRow{}, nil
	}
	first = journal.Seq(binary.BigEndian.Uint64(it.Item().Key()[len(prefix):]))
	err = it.Item().Value(func(b []byte) error {
		end, err = decodeIndex(b)
		return err
	})
	return first, end, err
}

// HashAt returns the chain hash at a sequence from 0 to the lane's watermark.
func (v *View) HashAt(s journal.Station, e journal.Epoch, l journal.Lane, at journal.Seq) (journal.Hash, error) {
	ep, ok, err := v.Epoch(s, e)
	if err != nil {
		return journal.Hash{}, err
	}
	if !ok {
		return journal.Hash{}, fmt.Errorf("%w: the hub has no epoch %d of station %d", journal.ErrNotFound, e, s)
	}
	if at == 0 {
		g, err := journal.ParseGenesis(ep.Genesis)
		if err != nil {
			return journal.Hash{}, err
		}
		return journal.InitialChainHash(g, l), nil
	}
	first, end, err := v.findBatch(s, e, l, at)
	if err != nil {
		return journal.Hash{}, err
	}
	switch {
	case first == 0 || at > end.Last:
		return journal.Hash{}, fmt.Errorf("%w: the hub has no record %d of station %d", journal.ErrNotFound, at, s)
	case at == end.Last:
		return end.Post, nil
	}
	raw, ok, err := v.get(batchKey(tableBatch, s, e, l, first))
	if err != nil {
		return journal.Hash{}, err
	}
	if !ok {
		return journal.Hash{}, fmt.Errorf("the archived batch at record %d of station %d is missing", first, s)
	}
	b, err := v.batchCache.decode(raw)
	if err != nil {
		return journal.Hash{}, fmt.Errorf("decode the archived batch at record %d of station %d: %w", first, s, err)
	}
	return hashInside(b, ep.Secret, at), nil
}

// hashInside returns the chain hash at a sequence from First-1 to Last of b.
func hashInside(b *batch.Batch, secret journal.Secret, at journal.Seq) journal.Hash {
	chain := journal.Chain{Secret: secret, Lane: b.Origin.Lane, Seq: b.First - 1, Hash: b.PreHash}
	for _, r := range b.Records {
		if chain.Seq == at {
			break
		}
		chain.Add(r.Head, r.Body)
	}
	return chain.Hash
}

// Hash returns the SHA-256 of all replicated rows in key order, each encoded as be32 length ‖
// key ‖ be32 length ‖ value. It reads the whole state.
func (v *View) Hash() (journal.Hash, error) { return v.HashWithCheck(func() error { return nil }) }

// HashWithCheck is like Hash, but periodically calls the function going and stops if that fails.
func (v *View) HashWithCheck(going func() error) (journal.Hash, error) {
	sum := newRowHash()
	rows := 0
	err := v.all(func(key, value []byte) error {
		if rows++; rows%1024 == 0 {
			if err := going(); err != nil {
				return err
			}
		}
		return sum.row(key, value)
	})
	if err != nil {
		return journal.Hash{}, err
	}
	return sum.hash(), nil
}

type rowHash struct{ sum hash.Hash }

func newRowHash() rowHash { return rowHash{sha256.New()} }

func (h rowHash) row(key, value []byte) error {
	var n [4]byte
	for _, b := range [][]byte{key, value} {
		binary.BigEndian.PutUint32(n[:], uint32(len(b)))
		h.sum.Write(n[:])
		h.sum.Write(b)
	}
	return nil
}

func (h rowHash) hash() journal.Hash { return journal.Hash(h.sum.Sum(nil)) }

// Register returns a view of a station's register.
func (v *View) Register(s journal.Station) *register.View {
	open := register.NewReplicaView // also correct if the search rows are stored, so it is safe after an error
	if fold, err := v.FoldVersion(); err == nil && fold < searchlessFold {
		open = register.NewView
	}
	r := open(v.txn, s)
	if v.onRegister != nil {
		v.onRegister(v, r)
	}
	return r
}

// RegisterHash returns the hash of a station's rows. At every fold version, it is comparable with the
// station's own.
func (v *View) RegisterHash(s journal.Station) (journal.Hash, error) { return v.Register(s).Hash() }
