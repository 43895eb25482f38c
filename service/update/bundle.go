package update

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"slices"
)

// A bundle, *.tramup, is a release in one file, for example on a USB drive:
//
//	0   8 bytes   "tramup1\n"
//	8   uint32    length of the manifest
//	12  uint32    length of the signatures
//	16  uint32    number of parts
//	20            manifest, signatures
//	    40 each   part list: SHA-256, uint64 size
//	    uint32    CRC-32C of all preceding bytes
//	              part data, in list order, to the end of the file
//
// Integers are little-endian. A bundle contains the manifest's parts for one system or for all.
// Every byte is verified: the manifest and signatures against the keys, the list against the
// manifest, the parts against their hashes, and the file length against the sum of the sizes.
const (
	bundleMagic   = "tramup1\n"
	bundleFixed   = 20
	bundleEntry   = 40
	maxPartsCount = maxFiles * maxPackings

	// BundleExt is the file name extension of bundles.
	BundleExt = ".tramup"
	// USBDir is the directory on a USB drive that is searched for bundles.
	USBDir = "tram-update"
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// A Bundle is an open release file with verified signatures. The files in it are verified when they are
// unpacked. It is safe for concurrent use if the underlying reader is.
type Bundle struct {
	Release
	r     io.ReaderAt
	parts []placedPart
}

type placedPart struct {
	Part
	off int64
}

// OpenBundle reads the header of a bundle of size bytes and verifies its signatures. The error wraps
// ErrFormat (damaged or truncated), ErrUnsigned or ErrDevelopment, or is a *BundleReadError.
func OpenBundle(r io.ReaderAt, size int64, trust Trust) (*Bundle, error) {
	h, err := readHead(io.NewSectionReader(r, 0, size))
	if err != nil {
		return nil, err
	}
	rel, parts, err := h.verify(trust)
	if err != nil {
		return nil, err
	}
	b := &Bundle{Release: rel, r: r}
	off := h.size
	for _, p := range parts {
		b.parts = append(b.parts, placedPart{p, off})
		off += p.Size
	}
	switch {
	case size < off:
		return nil, fmt.Errorf("%w: the bundle is truncated: %d of %d bytes; copy it again", ErrFormat, size, off)
	case size > off:
		return nil, fmt.Errorf("%w: %d bytes follow the end of the bundle; copy it again", ErrFormat, size-off)
	}
	return b, nil
}

// OpenBundleFile is like [OpenBundle] for the named file. The caller must close the returned Closer.
func OpenBundleFile(name string, trust Trust) (*Bundle, io.Closer, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, nil, err
	}
	info, err := f.Stat()
	if err == nil && !info.Mode().IsRegular() {
		err = fmt.Errorf("%w: %s is not a file", ErrFormat, name)
	}
	var b *Bundle
	if err == nil {
		b, err = OpenBundle(f, info.Size(), trust)
	}
	if err != nil {
		return nil, nil, errors.Join(err, f.Close())
	}
	return b, f, nil
}

// Parts lists the compressed files and patches in the bundle. Its manifest may list more.
func (b *Bundle) Parts() []Part {
	parts := make([]Part, len(b.parts))
	for i, p := range b.parts {
		parts[i] = p.Part
	}
	return parts
}

// OpenPart opens the compressed file or patch with the given hash, or returns ErrNoPart if the bundle
// lacks it. The caller must verify the data against the hash.
func (b *Bundle) OpenPart(sum Hash) (*io.SectionReader, error) {
	for _, p := range b.parts {
		if p.SHA256 == sum {
			return io.NewSectionReader(b.r, p.off, p.Size), nil
		}
	}
	return nil, fmt.Errorf("%w: %s", ErrNoPart, sum.Short())
}

// ErrNoPart means that a file of a release is not in the bundle or has not been downloaded.
var ErrNoPart = errors.New("the bundle does not contain the requested file")

// StreamBundle reads a bundle sequentially and returns its verified release. It calls take for each
// file or patch in order, and take must read all of it. The hash is checked after take returns, so the
// data is valid only if StreamBundle then continues without error.
func StreamBundle(r io.Reader, trust Trust, take func(Release, Part, io.Reader) error) (Release, error) {
	h, err := readHead(r)
	if err != nil {
		return Release{}, err
	}
	rel, parts, err := h.verify(trust)
	if err != nil {
		return Release{}, err
	}
	for _, p := range parts {
		sum := sha256.New()
		lim := &io.LimitedReader{R: r, N: p.Size}
		if err := take(rel, p, io.TeeReader(lim, sum)); err != nil {
			return Release{}, err
		}
		if lim.N != 0 {
			return Release{}, fmt.Errorf("%w: the bundle is truncated in part %s; copy it again", ErrFormat, p.SHA256.Short())
		}
		if Hash(sum.Sum(nil)) != p.SHA256 {
			return Release{}, fmt.Errorf("%w: part %s was altered; copy the bundle again", ErrFormat, p.SHA256.Short())
		}
	}
	if n, err := r.Read(make([]byte, 1)); n != 0 || err != io.EOF {
		return Release{}, fmt.Errorf("%w: trailing data after the end of the bundle; copy it again", ErrFormat)
	}
	return rel, nil
}

// head is a bundle header whose checksum is valid but whose signatures are not yet verified.
type head struct {
	manifest, signatures []byte
	parts                []listed
	size                 int64
}

type listed struct {
	sum  Hash
	size uint64
}

func readHead(r io.Reader) (head, error) {
	var h head
	fixed := make([]byte, bundleFixed)
	if err := readAll(r, fixed); err != nil {
		return h, err
	}
	if string(fixed[:8]) != bundleMagic {
		if string(fixed[:6]) == bundleMagic[:6] {
			return h, fmt.Errorf("%w: the bundle has a newer format; install a newer package manually", ErrFormat)
		}
		return h, fmt.Errorf("%w: the file is not a tramxa bundle", ErrFormat)
	}
	m, s, n := binary.LittleEndian.Uint32(fixed[8:]), binary.LittleEndian.Uint32(fixed[12:]), binary.LittleEndian.Uint32(fixed[16:])
	if m > MaxManifest || s > MaxSignatures || n > maxPartsCount {
		return h, fmt.Errorf("%w: the bundle header is damaged; copy it again", ErrFormat)
	}
	rest := make([]byte, int(m)+int(s)+int(n)*bundleEntry+4)
	if err := readAll(r, rest); err != nil {
		return h, err
	}
	body := rest[:len(rest)-4]
	sum := crc32.Update(crc32.Checksum(fixed, castagnoli), castagnoli, body)
	if sum != binary.LittleEndian.Uint32(rest[len(body):]) {
		return h, fmt.Errorf("%w: the bundle header is damaged; copy it again", ErrFormat)
	}
	h.manifest, h.signatures = body[:m:m], body[m:m+s:m+s]
	for list := body[m+s:]; len(list) > 0; list = list[bundleEntry:] {
		h.parts = append(h.parts, listed{Hash(list[:32]), binary.LittleEndian.Uint64(list[32:bundleEntry])})
	}
	h.size = int64(bundleFixed + len(rest))
	return h, nil
}

func readAll(r io.Reader, p []byte) error {
	_, err := io.ReadFull(r, p)
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return fmt.Errorf("%w: the bundle is truncated; copy it again", ErrFormat)
	}
	if err != nil {
		return &BundleReadError{err}
	}
	return nil
}

// verify verifies the bundle's signatures and checks that the manifest lists every file in the bundle.
func (h head) verify(trust Trust) (Release, []Part, error) {
	rel, err := trust.Verify(h.manifest, h.signatures)
	if err != nil {
		return Release{}, nil, err
	}
	all := rel.Parts()
	var parts []Part
	for _, l := range h.parts {
		i := slices.IndexFunc(all, func(p Part) bool { return p.SHA256 == l.sum })
		if i < 0 || uint64(all[i].Size) != l.size || slices.ContainsFunc(parts, func(p Part) bool { return p.SHA256 == l.sum }) {
			return Release{}, nil, fmt.Errorf("%w: bundle file %s is not in the signed manifest, or is listed twice", ErrFormat, l.sum.Short())
		}
		parts = append(parts, all[i])
	}
	return rel, parts, nil
}

// WriteBundle writes a bundle with the given manifest, signatures and files (parts). It reads each file
// through open and verifies it while copying.
func WriteBundle(w io.Writer, manifest, signatures []byte, parts []Part, open func(Part) (io.ReadCloser, error)) error {
	b := []byte(bundleMagic)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(manifest)))
	b = binary.LittleEndian.AppendUint32(b, uint32(len(signatures)))
	b = binary.LittleEndian.AppendUint32(b, uint32(len(parts)))
	b = append(append(b, manifest...), signatures...)
	for _, p := range parts {
		b = binary.LittleEndian.AppendUint64(append(b, p.SHA256[:]...), uint64(p.Size))
	}
	b = binary.LittleEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
	if _, err := w.Write(b); err != nil {
		return err
	}
	for _, p := range parts {
		if err := writePart(w, p, open); err != nil {
			return fmt.Errorf("part %s: %w", p.SHA256.Short(), err)
		}
	}
	return nil
}

func writePart(w io.Writer, p Part, open func(Part) (io.ReadCloser, error)) error {
	r, err := open(p)
	if err != nil {
		return err
	}
	defer r.Close()
	got, n, err := hashOf(io.TeeReader(io.LimitReader(r, p.Size+1), w))
	if err == nil && (got != p.SHA256 || n != p.Size) {
		err = fmt.Errorf("%w: the %d bytes read do not match the release file's size or hash", ErrFormat, n)
	}
	return err
}
