// Package filehash verifies files without decoding them.
package filehash

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"io"
	"os"

	"tramxa/appliance/lib/vfs"
)

// VerifyTrailer checks that a file ends with the SHA-256 hash of the bytes before it.
func VerifyTrailer(fsys vfs.FS, name string) error {
	size, err := fsys.Stat(name)
	if err != nil {
		return err
	}
	f, err := fsys.OpenFile(name, os.O_RDONLY, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, io.LimitReader(f, size-sha256.Size)); err != nil {
		return err
	}
	trailer, err := io.ReadAll(io.LimitReader(f, sha256.Size+1))
	if err == nil && !bytes.Equal(trailer, sum.Sum(nil)) {
		err = errors.New("file hash mismatch")
	}
	return err
}
