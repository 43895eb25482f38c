package update

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
)

func TestPackRefusesWhatReleasedProgramsReject(t *testing.T) {
	path := writeFile(t, t.TempDir(), "program", program(100))
	for name, edit := range map[string]func(*Draft){
		"platform":         func(d *Draft) { d.Files[0].System = "linux/riscv64" },
		"kind":             func(d *Draft) { d.Files[0].Kind = "firmware" },
		"program in image": func(d *Draft) { d.Files[0].System = SmallRoot },
		"requirement":      func(d *Draft) { d.Requires.OSMin[0].System = "darwin" },
	} {
		d := draft(t, 2, DraftFile{System: testSystem, Kind: KindProgram, Path: path})
		edit(&d)
		if _, err := Pack(t.Context(), d, t.TempDir()); !errors.Is(err, ErrFormat) {
			t.Errorf("%s: got %v, want ErrFormat", name, err)
		}
	}
}

func TestPackReportsOmittedPatches(t *testing.T) {
	m := newMaker(t)
	f := DraftFile{System: testSystem, Kind: KindProgram, Path: writeFile(t, m.dir, "new", m.file(99))}
	f.Older = []string{f.Path, writeFile(t, m.dir, "unrelated", make([]byte, 3000))}
	for i := range uint64(maxPackings) {
		f.Older = append(f.Older, writeFile(t, m.dir, string(rune('a'+i)), m.file(i)))
	}
	p, err := Pack(t.Context(), draft(t, 99, f), m.dir)
	must(t, err)
	if got := len(p.Manifest.Files[0].Packings); got != maxPackings {
		t.Errorf("got %d encodings, want %d", got, maxPackings)
	}
	if got := p.Omitted; len(got) != 2 || !strings.Contains(got[0], "unrelated: it saves too little") || !strings.Contains(got[1], "p: released programs accept") {
		t.Errorf("got the omissions %q, want the unrelated file and the last one", got)
	}
}

// TestUnknownPartsAreSkipped installs a release with a platform, a kind and encodings of a later program.
func TestUnknownPartsAreSkipped(t *testing.T) {
	m := newMaker(t)
	w := newMachine(t, m, 1)
	d := draft(t, 2, DraftFile{System: testSystem, Kind: KindProgram, Path: writeFile(t, m.dir, "new", m.file(2)),
		Older: []string{writeFile(t, m.dir, "old", m.file(1))}})
	p, err := Pack(t.Context(), d, m.dir)
	must(t, err)
	later := func(encoding string, from Hash, data string) Packing {
		part, err := writePartFile(m.dir, func(w io.Writer) error { _, err := io.WriteString(w, data); return err })
		must(t, err)
		part.Encoding, part.From = encoding, from
		return part
	}
	f := &p.Manifest.Files[0]
	patch := f.Packings[1]
	f.Packings = append(f.Packings, later("bsdiff", patch.From, "1"), later("xz", Hash{}, "2"))
	p.Manifest.Files = append(p.Manifest.Files,
		ManifestFile{System: "darwin/riscv64", Kind: KindProgram, Size: 1, SHA256: Hash{1}, Packings: []Packing{later(EncodingZstd, Hash{}, "3")}},
		ManifestFile{System: testSystem, Kind: "firmware", Size: 1, SHA256: Hash{1}, Packings: []Packing{later(EncodingZstd, Hash{}, "4")}})
	p.Manifest.Requires.OSMin = append(p.Manifest.Requires.OSMin, OSMin{"darwin", "99"})

	b, s := m.signEdited(p).open(t, w.trust), w.store()
	if got := len(b.Parts()); got != 6 {
		t.Errorf("got %d files for a hub to pass on, want all 6", got)
	}
	if parts, _, err := s.PartsToDownload(b.Release); err != nil || parts[0].SHA256 != patch.SHA256 {
		t.Errorf("got the downloads %+v and error %v, want the known patch", parts, err)
	}
	if got, want := stagedEncodings(t, s, b), []string{EncodingPatch}; !slices.Equal(got, want) {
		t.Errorf("got the encodings %q, want %q", got, want)
	}
	w.runs(s, made{Release: b.Release, file: m.file(2)}, true)
}

// TestLargeProgramIsPatchedInChunks also checks that the full file replaces a patch that fails. The package's
// binary only claims to be large, which keeps the test fast: its size selects the format, and is not verified.
func TestLargeProgramIsPatchedInChunks(t *testing.T) {
	for name, want := range map[string][]string{"intact": {EncodingPatch}, "damaged": {EncodingPatch, EncodingZstd}} {
		t.Run(name, func(t *testing.T) {
			m := newMaker(t)
			w := newMachine(t, m, 1)
			w.self.Size = maxDictionary + 1
			if name == "damaged" {
				must(t, w.disk.FlipBit(factoryPath, 10, 1))
			}
			older, file := writeFile(t, m.dir, "old", m.file(1)), writeFile(t, m.dir, "new", m.file(2))
			p, err := Pack(t.Context(), draft(t, 2, DraftFile{System: testSystem, Kind: KindProgram, Path: file}), m.dir)
			must(t, err)
			from, pack := choosePatch(KindProgram, InstalledBinary{SHA256: w.self.SHA256, Size: w.self.Size})
			patch, err := writePartFile(m.dir, func(w io.Writer) error { return pack(w, older, file) })
			must(t, err)
			patch.Encoding, patch.From = EncodingPatch, from
			p.Manifest.Files[0].Packings = append(p.Manifest.Files[0].Packings, patch)
			b, s := m.signEdited(p).open(t, w.trust), w.store()
			if parts, _, err := s.PartsToDownload(b.Release); err != nil || parts[0].SHA256 != patch.SHA256 {
				t.Errorf("got the downloads %+v and error %v, want the patch", parts, err)
			}
			if got := stagedEncodings(t, s, b); !slices.Equal(got, want) {
				t.Errorf("got the encodings %q, want %q", got, want)
			}
			w.runs(s, made{Release: b.Release, file: m.file(2)}, true)
		})
	}
}

// signEdited returns the bundle of a release whose manifest a test has changed.
func (m *maker) signEdited(p *PackedRelease) made {
	var err error
	p.Bytes, err = p.Manifest.Bytes()
	must(m.t, err)
	signatures, err := p.Sign(m.chain, m.keys...)
	must(m.t, err)
	var file bytes.Buffer
	must(m.t, p.Write(&file, signatures))
	return made{bundle: file.Bytes()}
}

// stagedEncodings stages b and returns the encodings of the parts that were read.
func stagedEncodings(t *testing.T, s *Store, b *Bundle) (opened []string) {
	t.Helper()
	must(t, s.Stage(t.Context(), b.Release, InstallOptions{}, func(part Part) (io.ReadCloser, error) {
		opened = append(opened, part.Encoding)
		r, err := b.OpenPart(part.SHA256)
		return io.NopCloser(r), err
	}))
	return opened
}

// TestPatchBase pins a part of the manifest's format.
func TestPatchBase(t *testing.T) {
	p := InstalledBinary{SHA256: Hash{1}, Size: 60 << 20}
	if got := p.PatchBase(); got != p.SHA256 {
		t.Errorf("at 60 MiB: got %s, want the program's hash", got)
	}
	p.Size++
	if got, want := p.PatchBase().String(), "0459509c0e55216d74f0251b95984915d44cdbfb8968baa347dc2ad9ab60ec49"; got != want {
		t.Errorf("above 60 MiB: got %s, want %s", got, want)
	}
}
