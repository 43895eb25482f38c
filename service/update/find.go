package update

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
)

// maxFound limits the number of files that OpenBundleFiles opens.
const maxFound = 64

// BundleFiles is a set of open files that may be bundles. Opening them needs only read permission, so a
// process can do it before dropping privileges.
type BundleFiles struct{ files []openFile }

type openFile struct {
	path string
	file *os.File
	err  error
}

// OpenBundleFiles opens the named files and, in each named directory, *.tramup and
// tram-update/*.tramup. The caller must close the result.
func OpenBundleFiles(places ...string) *BundleFiles {
	c := &BundleFiles{}
	for _, name := range bundleNames(places) {
		f, err := os.Open(name)
		c.files = append(c.files, openFile{name, f, err})
	}
	return c
}

// Close closes the files. Bundles found in them can no longer be read.
func (c *BundleFiles) Close() error {
	var errs []error
	for _, f := range c.files {
		if f.err == nil {
			errs = append(errs, f.file.Close())
		}
	}
	return errors.Join(errs...)
}

func bundleNames(places []string) []string {
	var names []string
	for _, place := range places {
		info, err := os.Stat(place)
		if err != nil || !info.IsDir() {
			names = append(names, place)
			continue
		}
		for _, dir := range []string{place, filepath.Join(place, USBDir)} {
			entries, err := os.ReadDir(dir)
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				names = append(names, dir)
			}
			for _, e := range entries {
				if !e.IsDir() && strings.EqualFold(filepath.Ext(e.Name()), BundleExt) && !strings.HasPrefix(e.Name(), ".") {
					names = append(names, filepath.Join(dir, e.Name()))
				}
			}
		}
	}
	return names[:min(len(names), maxFound)]
}

// A FoundBundle is the result of verifying one file as a bundle.
type FoundBundle struct {
	Path    string
	Release Release // valid if Err is nil
	Bundle  *Bundle // set by VerifyBundles if Err is nil
	Err     error
}

// FindBundles verifies the bundles among the named files and directories. It leaves no file open.
func (s *Store) FindBundles(places ...string) ([]FoundBundle, error) {
	c := OpenBundleFiles(places...)
	found, err := s.VerifyBundles(c)
	for i := range found {
		found[i].Bundle = nil
	}
	return found, errors.Join(err, c.Close())
}

// VerifyBundles verifies the bundles in c. It returns the newest release first and invalid files last.
func (s *Store) VerifyBundles(c *BundleFiles) ([]FoundBundle, error) {
	trust, err := s.TrustedKeys()
	if err != nil {
		return nil, refusalOr(err)
	}
	var found []FoundBundle
	for _, f := range c.files {
		one := FoundBundle{Path: f.path}
		if one.Bundle, one.Err = f.open(trust); one.Err == nil {
			one.Release = one.Bundle.Release
		}
		found = append(found, one)
	}
	// An invalid file has sequence 0.
	slices.SortStableFunc(found, func(a, b FoundBundle) int { return cmp.Compare(b.Release.Sequence, a.Release.Sequence) })
	return found, nil
}

func (f openFile) open(trust Trust) (*Bundle, error) {
	if f.err != nil {
		return nil, f.err
	}
	info, err := f.file.Stat()
	if err != nil {
		return nil, &BundleReadError{err}
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%w: %s is not a file", ErrFormat, f.path)
	}
	return OpenBundle(f.file, info.Size(), trust)
}

// NewestInstallable returns the newest bundle that may be installed now, with any warnings. If there is
// none, the error says why the first bundle cannot be installed.
func (s *Store) NewestInstallable(found []FoundBundle, c InstallOptions) (FoundBundle, []i18n.Text, error) {
	var first error
	for _, f := range found {
		err := f.Err
		if err == nil {
			var warnings []i18n.Text
			if warnings, err = s.Check(f.Release, c); err == nil {
				return f, warnings, nil
			}
		}
		if errors.Is(err, fs.ErrNotExist) {
			err = &Refusal{ReasonSource, i18n.Sprintf(
				"Không tìm thấy %s. Hãy kiểm tra lại tên hoặc cắm lại USB.",
				"%s does not exist; check the name, or plug in the USB drive again", f.Path), err}
		}
		first = cmp.Or(first, err)
	}
	if first == nil {
		first = refuse(ReasonNothing, i18n.Sprintf(
			"Không tìm thấy gói cập nhật (*%s, hoặc trong thư mục %s). Hãy cắm USB, hoặc chỉ rõ tệp bằng --from.",
			"no bundle was found (*%s, or in the folder %s); plug in the USB drive or name the file with --from", BundleExt, USBDir))
	}
	return FoundBundle{}, nil, refusalOr(first)
}
