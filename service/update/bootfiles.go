package update

import (
	"io"
	"os"
	"path/filepath"

	"tramxa/appliance/lib/vfs"
)

// bootFileNames has the names of a slot's files on the boot partition, by kind.
var bootFileNames = map[string]string{KindKernel: "vmlinuz", KindInitrd: "initrd.img"}

const reusableName = "reusable.json"

// reusableFiles lists the boot files that a root's installer can copy from its own slot. The station
// cannot read the boot partition, and the installers of 0.4.0 and earlier need every file staged.
type reusableFiles struct {
	Root  Hash            `json:"root"`  // the list is void when another root runs
	Files map[string]Hash `json:"files"` // by kind
}

func (m RootInstaller) openRunning(kind string) (vfs.File, error) {
	return m.fs().OpenFile(filepath.Join(m.Boot, m.Running.String(), bootFileNames[kind]), os.O_RDONLY, 0)
}

// recordReusable writes the reusableFiles of the running root. A failure only costs a larger download.
func (m RootInstaller) recordReusable(root Hash) {
	list := reusableFiles{root, map[string]Hash{}}
	for kind := range bootFileNames {
		if f, err := m.openRunning(kind); err == nil {
			list.Files[kind], _, _ = hashOf(fileReader{f})
			f.Close()
		}
	}
	if b, err := canonical(list); err == nil {
		_ = vfs.WriteFileAtomic(m.dirFS(), filepath.Join(m.Dir, reusableName), b, 0o644)
	}
}

// copyRunning copies the running slot's boot file to w. It returns ErrNoPart if that file is not f.
func (m RootInstaller) copyRunning(w io.Writer, f ManifestFile) error {
	old, err := m.openRunning(f.Kind)
	if err != nil {
		return err
	}
	defer old.Close()
	sum, _, err := hashOf(io.TeeReader(fileReader{old}, w))
	if err == nil && sum != f.SHA256 {
		return ErrNoPart
	}
	return err
}

// reusable returns the hashes of the boot files that need no download while root runs, by kind.
func (s *Store) reusable(root Hash) map[string]Hash {
	var list reusableFiles
	b, err := vfs.ReadFile(s.fs, s.path("root", reusableName), maxState)
	if err != nil || decode("reusable files", b, maxState, &list) != nil || list.Root != root {
		return nil
	}
	return list.Files
}
