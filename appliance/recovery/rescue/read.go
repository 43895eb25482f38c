package rescue

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store/inventory"
)

// An UnreadableRange is a part of a file that could not be read. The copy has zeros in its place.
type UnreadableRange struct {
	File   string `json:"file"` // relative to the station's directory, with slashes
	Offset int64  `json:"offset"`
	Length int64  `json:"length"` // -1: the whole file, of unknown size
}

// Large blocks are read first, so that the readable data is safe before retries stress the disk.
const (
	bigBlock   = 256 << 10
	smallBlock = 4 << 10
	tries      = 3
)

// stationFiles returns the sorted relative names of the files below dir, except scratch files
// and those in omit. bad lists the entries that cannot be read.
func stationFiles(dir string, omit []string) (list []string, bad []UnreadableRange) {
	_ = filepath.WalkDir(dir, func(name string, e fs.DirEntry, err error) error {
		rel, rerr := filepath.Rel(dir, name)
		if rerr != nil {
			return rerr
		}
		slashed := filepath.ToSlash(rel)
		if err != nil {
			bad = append(bad, UnreadableRange{File: slashed, Length: -1})
			return nil
		}
		probe := slashed
		if e.IsDir() {
			probe += "/file"
		}
		k := inventory.KindOf(probe)
		worthless := k != nil && k.Scratch || slices.Contains(omit, rel)
		switch {
		case worthless && e.IsDir():
			return fs.SkipDir
		case !worthless && e.Type().IsRegular():
			list = append(list, slashed)
		}
		return nil
	})
	return list, bad
}

// copier copies files off a disk that may be failing.
type copier struct {
	ctx      context.Context
	fs       vfs.FS // of source and destination
	from, to string
	progress func(done, total int64)

	done, total int64
	files       int
	bad         []UnreadableRange
}

// run copies the files and then retries the unreadable ranges in small blocks. It fails only if
// a write fails or ctx is done.
func (c *copier) run(list []string) error {
	for _, name := range list {
		if n, err := c.fs.Stat(c.src(name)); err == nil {
			c.total += n
		}
	}
	var again []UnreadableRange
	for _, name := range list {
		holes, err := c.file(name)
		if err != nil {
			return err
		}
		again = append(again, holes...)
	}
	for _, r := range again {
		if err := c.refill(r); err != nil {
			return err
		}
	}
	return nil
}

func (c *copier) src(name string) string { return filepath.Join(c.from, filepath.FromSlash(name)) }
func (c *copier) dst(name string) string { return filepath.Join(c.to, filepath.FromSlash(name)) }

// file copies one file in large blocks and returns the ranges that it could not read.
func (c *copier) file(name string) (holes []UnreadableRange, err error) {
	in, err := c.fs.OpenFile(c.src(name), os.O_RDONLY, 0)
	if err != nil {
		c.bad = append(c.bad, UnreadableRange{File: name, Length: -1})
		return nil, nil
	}
	defer in.Close()
	size, err := in.Size()
	if err != nil {
		c.bad = append(c.bad, UnreadableRange{File: name, Length: -1})
		return nil, nil
	}
	if err := c.fs.MkdirAll(filepath.Dir(c.dst(name)), 0o700); err != nil {
		return nil, err
	}
	out, err := c.fs.OpenFile(c.dst(name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	buf := make([]byte, bigBlock)
	for off := int64(0); off < size && err == nil; off += bigBlock {
		n := int(min(bigBlock, size-off))
		if !read(in, buf[:n], off, 1) {
			clear(buf[:n])
			holes = append(holes, UnreadableRange{File: name, Offset: off, Length: int64(n)})
		}
		if _, err = out.WriteAt(buf[:n], off); err == nil {
			err = c.ctx.Err()
		}
		c.done += int64(n)
		if c.progress != nil {
			c.progress(c.done, c.total)
		}
	}
	if err == nil {
		err = out.Sync()
	}
	c.files++
	return holes, errors.Join(err, out.Close())
}

// read reports whether it could fill p from off within the given number of attempts.
func read(f vfs.File, p []byte, off int64, times int) bool {
	for range times {
		n, err := f.ReadAt(p, off)
		if n == len(p) && (err == nil || err == io.EOF) {
			return true
		}
	}
	return false
}

// refill retries an unreadable range in small blocks and writes those that it can read to the copy.
func (c *copier) refill(r UnreadableRange) (err error) {
	in, err := c.fs.OpenFile(c.src(r.File), os.O_RDONLY, 0)
	if err != nil {
		c.bad = append(c.bad, r)
		return nil
	}
	defer in.Close()
	out, err := c.fs.OpenFile(c.dst(r.File), os.O_RDWR, 0)
	if err != nil {
		return err
	}
	buf := make([]byte, smallBlock)
	for off := r.Offset; off < r.Offset+r.Length && err == nil; off += smallBlock {
		n := int(min(smallBlock, r.Offset+r.Length-off))
		if read(in, buf[:n], off, tries) {
			_, err = out.WriteAt(buf[:n], off)
		} else {
			c.note(UnreadableRange{File: r.File, Offset: off, Length: int64(n)})
		}
		if err == nil {
			err = c.ctx.Err()
		}
	}
	if err == nil {
		err = out.Sync()
	}
	return errors.Join(err, out.Close())
}

func (c *copier) note(r UnreadableRange) {
	if n := len(c.bad); n > 0 && c.bad[n-1].File == r.File && c.bad[n-1].Offset+c.bad[n-1].Length == r.Offset {
		c.bad[n-1].Length += r.Length
		return
	}
	c.bad = append(c.bad, r)
}

// checkSpace checks that the disk of dir, which need not exist, has need bytes free plus a margin.
func checkSpace(fsys vfs.FS, dir string, need int64) error {
	for up := dir; ; up = filepath.Dir(up) {
		free, err := fsys.Free(up)
		if errors.Is(err, fs.ErrNotExist) && filepath.Dir(up) != up {
			continue
		}
		if err != nil {
			return fmt.Errorf("get free disk space: %w", err)
		}
		const beside = 64 << 20
		if free < uint64(need)+beside {
			return hint.Wrap(fmt.Errorf("%w: %d MiB free, %d MiB are needed", ErrNoSpace, free>>20, (need+beside)>>20), "use a larger USB drive or disk")
		}
		return nil
	}
}
