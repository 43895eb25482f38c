package pack

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// ErrInvalid is wrapped by every error about invalid input.
var ErrInvalid = errors.New("invalid package input")

// Entry is one file, directory or symbolic link inside a package.
type Entry struct {
	Path string      // with slashes, clean, not absolute
	Mode fs.FileMode // permissions, and fs.ModeDir or fs.ModeSymlink
	Link string      // target of a symbolic link
	Data []byte      // content of a file
}

// Tree lists the files of a package, in any order.
type Tree []Entry

// full returns t with its missing parent directories added, sorted by path. The error wraps
// ErrInvalid for a duplicate path or one that leaves the tree.
func (t Tree) full() (Tree, error) {
	seen := make(map[string]bool)
	var out Tree
	for _, e := range t {
		if e.Path == "" || e.Path == "." || path.Clean(e.Path) != e.Path || path.IsAbs(e.Path) || strings.HasPrefix(e.Path, "..") || strings.Contains(e.Path, `\`) {
			return nil, fmt.Errorf("%w: invalid path %q", ErrInvalid, e.Path)
		}
		if seen[e.Path] {
			return nil, fmt.Errorf("%w: duplicate path %q", ErrInvalid, e.Path)
		}
		seen[e.Path] = true
		out = append(out, e)
	}
	for _, e := range t {
		for dir := path.Dir(e.Path); dir != "." && !seen[dir]; dir = path.Dir(dir) {
			seen[dir] = true
			out = append(out, Entry{Path: dir, Mode: fs.ModeDir | 0o755})
		}
	}
	slices.SortFunc(out, func(a, b Entry) int { return strings.Compare(a.Path, b.Path) })
	return out, nil
}

// under returns the full tree moved into the directory dir.
func (t Tree) under(dir string) (Tree, error) {
	t, err := t.full()
	if err != nil {
		return nil, err
	}
	for i := range t {
		t[i].Path = path.Join(dir, t[i].Path)
	}
	return t.full()
}
