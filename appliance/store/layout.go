package store

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store/inventory"
)

// Names that this package writes in a station's directory; package inventory lists all files:
//
//	journal/e<epoch>/lane0, lane1   see package journal
//	view/                           badger; can be rebuilt
//	view.bad-<time>/                the last untrusted view
//	checkpoints/<sequence>.txc      the two newest
//	clean.json                      only after a clean shutdown
//	cursor.json                     last record acknowledged by the hub
//	head<lane>[-copied].txw         witnesses of the journals' ends
//	lost.json                       saved records that no source had
//	level.json                      data level for new entries; only if above 1
//	mint.json                       this copy's id and mint; see mintFile
//	verify-*/                       while Verify runs
//	ballast  lock
const (
	viewName   = "view"
	badName    = "view.bad-" // followed by the UTC time, layout 20060102T150405
	verifyName = "verify-"
	ckptName   = "checkpoints"
	ckptExt    = ".txc"
	cleanName  = "clean.json"
	cursorName = "cursor.json"
	levelName  = "level.json"
	mintName   = "mint.json"
	lossName   = inventory.LostName
	lockName   = "lock"
)

func laneDir(dir string, epoch journal.Epoch, lane journal.Lane) string {
	return filepath.Join(dir, "journal", fmt.Sprintf("e%d", epoch), fmt.Sprintf("lane%d", lane))
}

func ckptPath(dir string, seq journal.Seq) string {
	return filepath.Join(dir, ckptName, fmt.Sprintf("%016d%s", seq, ckptExt))
}

func ckptSeq(name string) (journal.Seq, bool) {
	stem, ok := strings.CutSuffix(name, ckptExt)
	if !ok {
		return 0, false
	}
	n, err := strconv.ParseUint(stem, 10, 63)
	return journal.Seq(n), err == nil && filepath.Base(ckptPath("", journal.Seq(n))) == name
}

// checkpoints returns the sequences of the checkpoint files, newest first. It must not modify
// anything, because a running station may be writing a checkpoint concurrently.
func checkpoints(fsys vfs.FS, dir string) ([]journal.Seq, error) {
	folder := filepath.Join(dir, ckptName)
	names, err := fsys.ReadDir(folder)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var seqs []journal.Seq
	for _, name := range names {
		if seq, ok := ckptSeq(name); ok {
			seqs = append(seqs, seq)
		}
	}
	slices.SortFunc(seqs, func(a, b journal.Seq) int { return int(int64(b) - int64(a)) })
	return seqs, nil
}

func syncParent(fsys vfs.FS, name string) error { return fsys.SyncDir(filepath.Dir(name)) }

// removeFile durably removes a file. A missing file is not an error.
func removeFile(fsys vfs.FS, name string) error {
	err := fsys.Remove(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return syncParent(fsys, name)
}
