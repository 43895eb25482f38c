package replay

import (
	"context"
	"path/filepath"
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
// again replays them again, so the result describes the current register. records must not be empty.
func (l *Replayer) Add(ctx context.Context, records []journal.Record) (*LateFile, error) {
	l.adding.Lock()
	defer l.adding.Unlock()
	if err := PrepareRejoin(l.storeOptions()); err != nil {
		return nil, err
	}
	if err := l.Station.Store().AddBranch(ctx, records); err != nil {
		return nil, err
	}
	folder, err := l.branchFolder(records)
	if err != nil {
		return nil, err
	}
	if err := l.reopen(folder); err != nil {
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
