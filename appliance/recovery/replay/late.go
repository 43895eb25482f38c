package replay

import (
	"bytes"
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/store"
)

// LateFile is the result of importing a courier file from a PC that this station has since replaced.
type LateFile struct {
	Records int `json:"records"` // records that this journal lacked
	Left    int `json:"left"`    // commands pending in Replayer.List

	// Each command in those records is counted in one of these fields.
	Recorded    int `json:"recorded"`     // recorded again by this import
	Present     int `json:"present"`      // already in the book
	NotRecorded int `json:"not_recorded"` // listed in Replayer.List
}

// Add stores the records of a replaced PC's courier file as a branch, and replays them. Adding them
// again replays them again, so the result describes the current register. Of two branches of which one
// continues the other, only the longer is replayed and listed. records must not be empty.
func (l *Replayer) Add(ctx context.Context, records []journal.Record) (*LateFile, error) {
	l.adding.Lock()
	defer l.adding.Unlock()
	if err := PrepareRejoin(l.storeOptions()); err != nil {
		return nil, err
	}
	var shorter []string
	err := l.EachBranch(ctx, func(folder string, other []journal.Record) bool {
		n := min(len(records), len(other))
		if slices.EqualFunc(records[:n], other[:n], sameRecord) {
			if shorter = append(shorter, folder); len(other) > n {
				records = other
			}
		}
		return true
	})
	if err != nil {
		return nil, err
	}
	if err := l.Station.Store().AddBranch(ctx, records); err != nil {
		return nil, err
	}
	folder, err := l.branchFolder(records)
	if err != nil {
		return nil, err
	}
	if err := l.reopen(folder, shorter); err != nil {
		return nil, err
	}
	results, err := l.replayAll(ctx)
	if err != nil {
		return nil, err
	}
	res, ok := results[folder]
	if !ok {
		return nil, hint.New("the courier file's records were not replayed", "import it again")
	}
	return &LateFile{Records: len(records), Left: len(l.List()), Recorded: res.recorded,
		Present: res.present + len(res.left) - res.listed, NotRecorded: res.listed}, nil
}

func sameRecord(a, b journal.Record) bool {
	return a.Seq == b.Seq && bytes.Equal(a.Head, b.Head) && bytes.Equal(a.Body, b.Body)
}

// EachBranch calls fn with the folder name and the records of each branch of the register, until fn returns false.
// It skips a branch that is empty or cannot be read.
func (l *Replayer) EachBranch(ctx context.Context, fn func(folder string, records []journal.Record) bool) error {
	branches, err := store.Branches(l.storeOptions())
	for _, b := range branches {
		if b.Lane != journal.LaneRegister {
			continue
		}
		var records []journal.Record
		err := store.ReadBranch(ctx, l.storeOptions(), b, func(r journal.Record) error {
			records = append(records, journal.Record{Seq: r.Seq, Head: bytes.Clone(r.Head), Body: bytes.Clone(r.Body)})
			return nil
		})
		if err != nil {
			l.Log.Warn("cannot read a branch", "from", b.From, "error", err)
		} else if len(records) > 0 && !fn(filepath.Base(b.Folder), records) {
			break
		}
	}
	return cmp.Or(err, ctx.Err())
}

// branchFolder returns the name of the folder in which Store.AddBranch has stored records.
func (l *Replayer) branchFolder(records []journal.Record) (string, error) {
	last, err := records[len(records)-1].Envelope()
	if err != nil {
		return "", err
	}
	branches, err := store.Branches(l.storeOptions())
	if err != nil {
		return "", err
	}
	made := time.Unix(last.At, 0).UTC().Format("20060102T150405") + "-" + strconv.Itoa(len(records))
	for _, b := range branches {
		if b.Lane == journal.LaneRegister && b.From == records[0].Seq && b.Made == made {
			return filepath.Base(b.Folder), nil
		}
	}
	return "", hint.New("the courier file's records were not stored", "import it again")
}
