package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"tramxa/appliance/lib/vfs"
	"tramxa/images/pack"
	"tramxa/service/update"
)

// Key holders can sign separately: one machine builds with --chain, each holder signs the
// manifest and the checksums with 'keys sign', and 'keys join' combines the signatures.

// signaturesDir holds the files that 'keys sign' writes.
const signaturesDir = "signatures"

// holderSignature holds one key holder's signatures of a release.
type holderSignature struct {
	Format   string           `json:"format"` // "tramxa-release-signature"
	Version  int              `json:"version"`
	Manifest update.Signature `json:"manifest"`
	Sums     update.Signature `json:"sums"`
}

const holderSignatureFormat = "tramxa-release-signature"

// unlisted reports whether the checksums omit a file, because it carries its own signatures or
// is only needed for signing.
func unlisted(name string) bool {
	return strings.HasSuffix(name, ".tramup") || name == pack.SumsFile || name == sumsSignature ||
		strings.HasPrefix(name, partsDir+"/") || strings.HasPrefix(name, signaturesDir+"/")
}

// signRelease signs manifest and checksums of the release in dir with one key.
func signRelease(dir, key, passphrases string) (string, error) {
	lines, err := readPassphrases(passphrases)
	if err != nil {
		return "", err
	}
	if len(lines) != 1 {
		return "", fmt.Errorf("%w: the passphrase file must have exactly one line", errUsage)
	}
	manifest, sums, err := readDocuments(dir)
	if err != nil {
		return "", err
	}
	if now, err := pack.Sums(dir, unlisted); err != nil {
		return "", err
	} else if !bytes.Equal(now, sums) {
		return "", fmt.Errorf("%s does not match the release's files: nothing signed", pack.SumsFile)
	}
	k, err := update.ReadPrivateKey(key, lines[0])
	if err != nil {
		return "", err
	}
	b, err := json.MarshalIndent(holderSignature{holderSignatureFormat, 1, k.SignManifest(manifest), k.SignSums(sums)}, "", "  ")
	if err != nil {
		return "", err
	}
	name := filepath.Join(dir, signaturesDir, k.Public().ID()+".json")
	return name, errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), vfs.WriteOutputFile(name, append(b, '\n'), 0o644))
}

func readDocuments(dir string) (manifest, sums []byte, err error) {
	manifest, err1 := os.ReadFile(filepath.Join(dir, manifestFile))
	sums, err2 := os.ReadFile(filepath.Join(dir, pack.SumsFile))
	return manifest, sums, errors.Join(err1, err2)
}

// readSignatures reads the key holders' signature files.
func readSignatures(dir string) (manifest, sums []update.Signature, err error) {
	names, err := filepath.Glob(filepath.Join(dir, signaturesDir, "*.json"))
	if err != nil {
		return nil, nil, err
	}
	for _, name := range names { // sorted by Glob, so by key
		b, err := os.ReadFile(name)
		if err != nil {
			return nil, nil, err
		}
		var s holderSignature
		dec := json.NewDecoder(io.LimitReader(bytes.NewReader(b), 4<<10))
		dec.DisallowUnknownFields()
		if err := dec.Decode(&s); err != nil || s.Format != holderSignatureFormat || s.Version != 1 {
			return nil, nil, fmt.Errorf("%s is not a version 1 %q file: %v", name, holderSignatureFormat, err)
		}
		manifest, sums = append(manifest, s.Manifest), append(sums, s.Sums)
	}
	return manifest, sums, nil
}

// joinRelease makes the bundle and the signed checksums of a release in dir from
// its parts and the signatures of the holders, and verifies both.
func joinRelease(dir, chainName string) (string, error) {
	chain, err := readChain(chainName)
	if err != nil {
		return "", err
	}
	manifest, sums, err := readDocuments(dir)
	if err != nil {
		return "", err
	}
	onManifest, onSums, err := readSignatures(dir)
	if err != nil {
		return "", err
	}
	trust := update.NewTrust(chain[0].Keys)
	ms, err1 := update.NewSignatures(chain, onManifest...).Bytes()
	ss, err2 := update.NewSignatures(chain, onSums...).Bytes()
	if err := errors.Join(err1, err2); err != nil {
		return "", err
	}
	rel, err := trust.Verify(manifest, ms)
	if err != nil {
		return "", err
	}
	if err := trust.VerifySums(sums, ss); err != nil {
		return "", err
	}
	if err := vfs.WriteOutputFile(filepath.Join(dir, sumsSignature), ss, 0o644); err != nil {
		return "", err
	}
	name := filepath.Join(dir, bundleName(rel.Version))
	return name, vfs.WriteOutput(name, 0o644, func(w io.Writer) error {
		return update.WriteBundle(w, manifest, ms, rel.Parts(), func(p update.Part) (io.ReadCloser, error) {
			return os.Open(filepath.Join(dir, partsDir, p.SHA256.String()))
		})
	})
}

// checkRelease verifies the signatures, files and bundle of a release.
func checkRelease(dir, chainName string) (update.Release, error) {
	chain, err := readChain(chainName)
	if err != nil {
		return update.Release{}, err
	}
	trust := update.NewTrust(chain[0].Keys)
	_, sums, err := readDocuments(dir)
	if err != nil {
		return update.Release{}, err
	}
	sig, err := os.ReadFile(filepath.Join(dir, sumsSignature))
	if err != nil {
		return update.Release{}, err
	}
	if err := trust.VerifySums(sums, sig); err != nil {
		return update.Release{}, err
	}
	now, err := pack.Sums(dir, unlisted)
	if err != nil {
		return update.Release{}, err
	}
	if !bytes.Equal(now, sums) {
		return update.Release{}, fmt.Errorf("the files do not match %s; run 'sha256sum --check %s' for details", pack.SumsFile, pack.SumsFile)
	}
	names, err := filepath.Glob(filepath.Join(dir, "*.tramup"))
	if err != nil || len(names) != 1 {
		return update.Release{}, fmt.Errorf("%d update bundles in %s, want one: %v", len(names), dir, err)
	}
	f, err := os.Open(names[0])
	if err != nil {
		return update.Release{}, err
	}
	defer f.Close()
	return update.StreamBundle(f, trust, func(_ update.Release, _ update.Part, r io.Reader) error {
		_, err := io.Copy(io.Discard, r)
		return err
	})
}
