package update

import (
	"fmt"
	"regexp"
	"slices"
	"time"
)

const (
	manifestFormat = "tramxa-manifest"
	product        = "tramxa"

	// MaxManifest and MaxSignatures are the maximum sizes in bytes of the two documents of a
	// release. Together they are 64 KiB.
	MaxManifest   = 40 << 10
	MaxSignatures = 24 << 10

	maxFiles    = 32
	maxPackings = 16
	maxSequence = 1 << 40
	maxFileSize = 1 << 30
)

// Kinds of file in a release.
const (
	KindProgram = "program" // the binary, for system GOOS/GOARCH
	KindRoot    = "root"    // the squashfs root of the bootable image, for SmallRoot or ScreenRoot
	KindKernel  = "kernel"
	KindInitrd  = "initrd"
)

// The platforms of the two roots. Both are for amd64. Programs up to 0.4.0 reject a whole manifest
// that names an unknown platform, so the root with a screen has the one name that they accept and no
// machine asks for. Later programs skip unknown platforms.
const (
	SmallRoot  = "image/amd64"
	ScreenRoot = "image/arm64"
)

// MaxSmallRoot is the size in bytes of the smallest root slots that were released.
const MaxSmallRoot = 288 << 20

// The encodings in which a release file is distributed.
const (
	EncodingZstd   = "zstd"        // the whole file
	EncodingPatch  = "zstd-patch"  // a patch of a program; see InstalledBinary.PatchBase
	EncodingPieces = "zstd-pieces" // a patch in chunks, for roots
)

// Formats gives the lowest and highest data level that a version reads, and the highest that it
// can write. A machine's level rises only after a version is confirmed, and only as far as the
// previous version reads.
type Formats struct {
	Reads  [2]int `json:"reads"`
	Writes int    `json:"writes"`
}

// CanRead reports whether a version with these formats can read data of the given data level.
func (f Formats) CanRead(level int) bool { return f.Reads[0] <= level && level <= f.Reads[1] }

func (f Formats) check() error {
	if f.Reads[0] < 1 || f.Reads[1] < f.Reads[0] || f.Reads[1] > 1<<16 || !f.CanRead(f.Writes) {
		return fmt.Errorf("%w: a release cannot read data levels %d to %d and write level %d", ErrFormat, f.Reads[0], f.Reads[1], f.Writes)
	}
	return nil
}

// Requires lists a release's minimum requirements for a machine.
type Requires struct {
	OSMin    []OSMin `json:"os_min"`    // per system; empty: any version
	FreeDisk int64   `json:"free_disk"` // bytes, in addition to the space for unpacking
	RAM      int64   `json:"ram"`       // installed memory in bytes
}

// OSMin is the oldest supported version of an operating system, such as "linux" "5.10" or
// "windows" "10.0.10240".
type OSMin struct {
	System  string `json:"system"`
	Version string `json:"version"`
}

// Packing describes one encoding of a release file, either in full or as a patch. Size and
// SHA256 refer to the encoded bytes.
type Packing struct {
	Encoding string `json:"encoding"`
	From     Hash   `json:"from"` // patch only: hash of the base file, or a program's PatchBase
	Size     int64  `json:"size"`
	SHA256   Hash   `json:"sha256"`
}

// ManifestFile describes one file of a release. Size and SHA256 refer to the unpacked file.
type ManifestFile struct {
	System   string    `json:"system"`
	Kind     string    `json:"kind"`
	Size     int64     `json:"size"`
	SHA256   Hash      `json:"sha256"`
	Packings []Packing `json:"packings"` // the full file, then patches and any encodings of later programs
}

// Manifest is the signed description of a release.
type Manifest struct {
	Format   string         `json:"format"` // "tramxa-manifest"
	FormatV  int            `json:"format_version"`
	Product  string         `json:"product"` // "tramxa"
	Channel  string         `json:"channel"`
	Sequence uint64         `json:"sequence"` // increases with every release
	Version  string         `json:"version"`  // for display
	Commit   string         `json:"commit"`
	Released time.Time      `json:"released"`
	Expires  time.Time      `json:"expires"`  // expiry only causes a warning
	MinFrom  uint64         `json:"min_from"` // lowest sequence that can update directly to this release; 0: any
	Formats  Formats        `json:"formats"`
	Requires Requires       `json:"requires"`
	Files    []ManifestFile `json:"files"`
}

var (
	wordPattern   = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]{0,31}$`)
	versionText   = regexp.MustCompile(`^[0-9A-Za-z][0-9A-Za-z.+_~-]{0,63}$`)
	commitText    = regexp.MustCompile(`^([0-9a-f]{7,64})?$`)
	systemPattern = regexp.MustCompile(`^[a-z0-9-]{1,20}/[a-z0-9-]{1,20}$`)
	osVersionText = regexp.MustCompile(`^[0-9]{1,6}(\.[0-9]{1,6}){0,3}$`)
)

// Bytes validates m and returns its canonical encoding, which is signed and stored.
func (m Manifest) Bytes() ([]byte, error) {
	if err := m.check(); err != nil {
		return nil, err
	}
	b, err := canonical(m)
	if err == nil && len(b) > MaxManifest {
		err = fmt.Errorf("%w: manifest has %d bytes, the limit is %d", ErrFormat, len(b), MaxManifest)
	}
	return b, err
}

// ParseManifest parses and validates a manifest encoded by [Manifest.Bytes]. It does not verify
// signatures; see [Trust.Verify].
func ParseManifest(b []byte) (Manifest, error) {
	var m Manifest
	if err := decode("manifest", b, MaxManifest, &m); err != nil {
		return Manifest{}, err
	}
	return m, m.check()
}

func (m Manifest) check() error {
	switch {
	case m.Format != manifestFormat || m.FormatV != 1:
		return fmt.Errorf("%w: manifest of format %q version %d; this program knows %q version 1", ErrFormat, m.Format, m.FormatV, manifestFormat)
	case m.Product != product:
		return fmt.Errorf("%w: the release is for the product %q, not %s", ErrFormat, m.Product, product)
	case !wordPattern.MatchString(m.Channel):
		return fmt.Errorf("%w: channel %q", ErrFormat, m.Channel)
	case m.Sequence < 1 || m.Sequence > maxSequence || m.MinFrom > m.Sequence:
		return fmt.Errorf("%w: the manifest has an invalid release number %d or min_from %d", ErrFormat, m.Sequence, m.MinFrom)
	case !versionText.MatchString(m.Version) || !commitText.MatchString(m.Commit):
		return fmt.Errorf("%w: invalid version %q or commit %q", ErrFormat, m.Version, m.Commit)
	case !plainTime(m.Released) || !plainTime(m.Expires) || m.Expires.Before(m.Released):
		return fmt.Errorf("%w: released %v, expires %v; both must be whole seconds in UTC, in this order", ErrFormat, m.Released, m.Expires)
	case len(m.Files) < 1 || len(m.Files) > maxFiles:
		return fmt.Errorf("%w: the release has %d files, want 1 to %d", ErrFormat, len(m.Files), maxFiles)
	}
	if err := m.Formats.check(); err != nil {
		return err
	}
	if err := m.Requires.check(); err != nil {
		return err
	}
	for i, f := range m.Files {
		if err := f.check(); err != nil {
			return err
		}
		if slices.ContainsFunc(m.Files[:i], func(g ManifestFile) bool { return g.System == f.System && g.Kind == f.Kind }) {
			return fmt.Errorf("%w: the manifest lists two files of kind %s for %s", ErrFormat, f.Kind, f.System)
		}
	}
	return nil
}

// plainTime reports whether t is a whole second in UTC between the years 2000 and 2199, so that
// it has exactly one RFC 3339 encoding.
func plainTime(t time.Time) bool {
	return t.Equal(t.Truncate(time.Second)) && t.Location() == time.UTC && t.Year() >= 2000 && t.Year() < 2200
}

func (r Requires) check() error {
	if r.FreeDisk < 0 || r.FreeDisk > 1<<40 || r.RAM < 0 || r.RAM > 1<<40 || len(r.OSMin) > 4 {
		return fmt.Errorf("%w: invalid requirements: %d bytes of disk, %d of memory, %d systems", ErrFormat, r.FreeDisk, r.RAM, len(r.OSMin))
	}
	for i, o := range r.OSMin {
		if !wordPattern.MatchString(o.System) || !osVersionText.MatchString(o.Version) ||
			slices.ContainsFunc(r.OSMin[:i], func(p OSMin) bool { return p.System == o.System }) {
			return fmt.Errorf("%w: invalid requirement: system %q version %q", ErrFormat, o.System, o.Version)
		}
	}
	return nil
}

// check accepts platforms, kinds and encodings that this program does not know. It never selects them
// for itself, but a hub passes them on to the programs that do.
func (f ManifestFile) check() error {
	switch {
	case !systemPattern.MatchString(f.System) || !wordPattern.MatchString(f.Kind):
		return fmt.Errorf("%w: invalid file kind %q or system %q", ErrFormat, f.Kind, f.System)
	case f.Size < 1 || f.Size > maxFileSize || f.SHA256.IsZero():
		return fmt.Errorf("%w: the %s file for %s has no hash or an invalid size of %d bytes", ErrFormat, f.Kind, f.System, f.Size)
	case len(f.Packings) < 1 || len(f.Packings) > maxPackings:
		return fmt.Errorf("%w: the manifest lists %d encodings of the %s %s file, want 1 to %d", ErrFormat, len(f.Packings), f.System, f.Kind, maxPackings)
	}
	for i, p := range f.Packings {
		whole := p.Encoding == EncodingZstd && p.From.IsZero()
		baseless := p.Encoding == patchEncoding(f.Kind) && p.From.IsZero()
		if whole != (i == 0) || baseless || !wordPattern.MatchString(p.Encoding) || p.Size < 1 || p.Size > maxFileSize || p.SHA256.IsZero() {
			return fmt.Errorf("%w: encoding %d of the %s %s file is invalid (%q, %d bytes); the first must be the full file and the others patches", ErrFormat, i, f.System, f.Kind, p.Encoding, p.Size)
		}
	}
	return nil
}

// patchEncoding returns the patch encoding for a kind of file. Root file systems are patched in chunks.
func patchEncoding(kind string) string {
	if kind == KindRoot {
		return EncodingPieces
	}
	return EncodingPatch
}

// usable returns the encodings of f that this program can unpack: the full file, then the patches.
func (f ManifestFile) usable() []Packing {
	return slices.DeleteFunc(slices.Clone(f.Packings), func(p Packing) bool { return p != f.Packings[0] && p.Encoding != patchEncoding(f.Kind) })
}

// File returns the release's file of the given platform and kind, and whether there is one.
func (m Manifest) File(system, kind string) (ManifestFile, bool) {
	for _, f := range m.Files {
		if f.System == system && f.Kind == kind {
			return f, true
		}
	}
	return ManifestFile{}, false
}

// Part is one downloadable blob of a release, identified by its hash: a compressed file or a patch.
type Part struct {
	SHA256   Hash
	Size     int64
	System   string
	Kind     string
	Encoding string
	From     Hash // patch only: hash of the base file
}

// Parts returns the distinct compressed files and patches of the release in manifest order.
func (m Manifest) Parts() []Part {
	var parts []Part
	for _, f := range m.Files {
		for _, p := range f.Packings {
			if !slices.ContainsFunc(parts, func(q Part) bool { return q.SHA256 == p.SHA256 }) {
				parts = append(parts, Part{SHA256: p.SHA256, Size: p.Size, System: f.System, Kind: f.Kind, Encoding: p.Encoding, From: p.From})
			}
		}
	}
	return parts
}

// Whole returns the full file that can replace p, which must be a part of m.
func (m Manifest) Whole(p Part) Part {
	f, _ := m.File(p.System, p.Kind)
	return Part{SHA256: f.Packings[0].SHA256, Size: f.Packings[0].Size, System: p.System, Kind: p.Kind, Encoding: EncodingZstd}
}
