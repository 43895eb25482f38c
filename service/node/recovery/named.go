package recovery

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/recovery/backups"
	"tramxa/appliance/recovery/rescue"
	"tramxa/appliance/store"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/station/keylock"
)

// List returns the stations and backups from which a user can name one: those below roots, and those in the
// backup folders of the station in dir, which may be "". Unlike Find, it opens none of them.
func List(ctx context.Context, dir string, roots []string) ([]rescue.Found, error) {
	if dir != "" {
		if c, err := config.ReadStation(dir); err == nil { // a new PC has no settings
			roots = slices.Concat(roots, c.Backup)
		}
	}
	return rescue.Find(ctx, rescue.FindOptions{Roots: roots})
}

// FindAt returns the station or the newest backup at path.
func FindAt(ctx context.Context, path string) (rescue.Found, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return rescue.Found{}, err
	}
	// Keys are stored nearby: in the parent folder, or in its sibling with the suffix "-keys".
	up := filepath.Dir(path)
	list, err := rescue.Find(ctx, rescue.FindOptions{Roots: []string{path, up, up + "-keys", filepath.Dir(up)}, Depth: 2})
	if err != nil {
		return rescue.Found{}, err
	}
	for _, f := range list {
		if f.Path == path || strings.HasPrefix(f.Path, path+string(filepath.Separator)) {
			return f, nil
		}
	}
	return rescue.Found{}, hint.Wrap(fmt.Errorf("there is no station and no copy at %s", path), "'tramxa rescue find' lists the stations and backups")
}

// FindBackup returns the backup with the given number in the folder from, or the newest if number is
// 0. The folder may also be a single backup. If a newer version wrote some of the backups, the
// number is required, because the newest readable backup is then not the latest.
func FindBackup(from string, number int) (rescue.Found, error) {
	from, err := filepath.Abs(from)
	if err != nil {
		return rescue.Found{}, err
	}
	list, err := backups.Find(nil, from)
	if serr := checkSingleStation(from); serr != nil {
		return rescue.Found{}, serr
	}
	newer := errors.Is(err, journal.ErrNewer)
	switch {
	case newer && len(list) > 0 && number == 0:
		last := list[len(list)-1]
		return rescue.Found{}, hint.Wrap(err, fmt.Sprintf("use that version; --copy %d takes the newest that this one reads, up to record %d", last.Number, last.Manifest.Seq))
	case err != nil && !(newer && len(list) > 0):
		return rescue.Found{}, ExplainNewerVersion(err)
	case len(list) == 0: // the error says what is missing
		c, err := backups.OpenFolder(nil, from)
		return rescue.Found{Kind: rescue.Backup, Path: from, Backup: c}, ExplainNewerVersion(err)
	}
	for _, c := range slices.Backward(list) { // the newest is last
		if number == 0 || c.Number == number {
			return rescue.DescribeBackup(c), nil
		}
	}
	if err != nil {
		return rescue.Found{}, ExplainNewerVersion(err)
	}
	return rescue.Found{}, fmt.Errorf("there is no backup %d in %s; the backups are numbered %d to %d", number, from, list[0].Number, list[len(list)-1].Number)
}

// checkSingleStation returns an error if a folder holds backups of more than one station,
// including backups that only a newer version can read.
func checkSingleStation(place string) error {
	entries, err := os.ReadDir(place)
	if err != nil {
		return nil // the caller reports this error
	}
	var folders []string
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), "station-") {
			continue
		}
		if list, _, err := backups.List(nil, filepath.Join(place, e.Name())); len(list) > 0 || errors.Is(err, journal.ErrNewer) {
			folders = append(folders, e.Name())
		}
	}
	if len(folders) < 2 {
		return nil
	}
	return hint.Wrap(fmt.Errorf("%s holds backups of more than one station", place), "name the folder of one: "+strings.Join(folders, ", "))
}

// KeySource specifies where the keys of a backup come from.
type KeySource struct {
	File string
	Code bool   // read the recovery code from Std
	Dir  string // a local station whose key file is the default; may be ""
	Std  cliout.Stdio
}

// Open returns the keys of backup f, using the recovery code, k.File, or the key file of the station in k.Dir.
func (k KeySource) Open(f rescue.Found) (store.Keys, error) {
	switch {
	case k.Code:
		typed, err := k.Std.AskRecoveryCode(cliout.PromptRecoveryCode)
		if err != nil {
			return store.Keys{}, err
		}
		return DecryptKeys(f, typed)
	case k.File == "":
		c, err := config.ReadStation(k.Dir)
		if err != nil {
			cause, _ := hint.Split(err) // its advice to create a station is wrong here
			return store.Keys{}, hint.New(cause, "give the station's --dir, its --key FILE, or --code and the code from the recovery sheet")
		}
		if err := keylock.Admit(k.Dir, c.Key); err != nil {
			return store.Keys{}, err
		}
		k.File = c.Key
	}
	return store.ReadKeys(vfs.OS, k.File)
}

// DecryptKeys returns the keys of one backup or station, for any secret that Plan.Unlock takes.
func DecryptKeys(f rescue.Found, typed string) (store.Keys, error) {
	c := &candidate{Found: f}
	if p := (&Plan{copies: []*candidate{c}}); p.Unlock(context.Background(), typed) {
		c.keys.Locked = f.Locked()
		return *c.keys, nil
	}
	// Reading the keys directly yields the reason. It succeeds for a copy without a genesis, which Unlock cannot match.
	code, err := backups.ParseRecoveryCode(typed)
	if err != nil {
		return store.Keys{}, err
	}
	var b []byte
	if f.EncryptedKeys != "" {
		b, err = vfs.ReadFile(vfs.OS, f.EncryptedKeys, backups.KeysFileSize)
	} else {
		b, err = f.Backup.EncryptedKeys()
	}
	if err != nil {
		return store.Keys{}, hint.Wrap(fmt.Errorf("read the encrypted keys: %w", err), "without "+backups.KeysFileName+" the code cannot be used; give the key file")
	}
	keys, err := backups.OpenKeys(b, code)
	if err != nil {
		return store.Keys{}, err
	}
	if len(f.Genesis.Key) > 0 && !f.Genesis.Key.Equal(keys.Signer.Public()) {
		return store.Keys{}, journal.ErrWrongKey
	}
	keys.Locked = f.Locked()
	return keys, nil
}

// FindBackups returns the newest backup in the folder from, and the station's other backups there. The newest
// may have copied damage that an older one lacks. It fails if keys are another station's.
func FindBackups(from string, keys store.Keys) ([]rescue.Found, error) {
	newest, err := FindBackup(from, 0)
	if err != nil {
		return nil, err
	}
	fsys, dir := newest.Backup.FS()
	if _, err := store.OpenBackupWithKeys(fsys, dir, keys); err != nil {
		return nil, err
	}
	list, err := backups.Find(nil, newest.Backup.Folder)
	var found []rescue.Found
	for _, b := range slices.Backward(list) {
		found = append(found, rescue.DescribeBackup(b))
	}
	return found, err
}
