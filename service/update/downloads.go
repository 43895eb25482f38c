package update

import (
	"errors"
	"io/fs"

	"tramxa/appliance/lib/crcjson"
	"tramxa/appliance/lib/vfs"
)

// The downloader's state has a file of its own, because launchers parse state.json strictly.
const (
	downloadsName = "downloads.json"
	maxDownloads  = 512 << 10 // bytes
)

// LoadDownloadState decodes the value that SaveDownloadState stored, if any, into v.
func (s *Store) LoadDownloadState(v any) error {
	b, err := vfs.ReadFile(s.fs, s.path(downloadsName), maxDownloads)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return crcjson.Decode(b, v)
}

// SaveDownloadState durably stores v as JSON.
func (s *Store) SaveDownloadState(v any) error {
	b, err := crcjson.Encode(v)
	if err != nil {
		return err
	}
	return vfs.WriteFileAtomic(s.fs, s.path(downloadsName), b, 0o600)
}
