package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/textenc"
	"tramxa/appliance/lib/vfs"
	"tramxa/service/node/process/cliout"
	"tramxa/service/update"
)

// signers holds the keys that a release trusts and the keys that sign it now.
type signers struct {
	chain update.Chain         // empty: the release accepts no updates
	keys  []*update.PrivateKey // empty: signed later, or never
}

// chainFile is the name of the key chain in a key directory.
const chainFile = "chain.json"

func keyFile(n int) string { return fmt.Sprintf("key-%d.json", n) }

// readSigners reads the files named by --keys or --chain. It fails before the long build if
// there are too few keys to sign.
func readSigners(o releaseOptions) (signers, error) {
	switch {
	case o.chain != "":
		chain, err := readChain(o.chain)
		return signers{chain: chain}, err
	case o.keys == "":
		return signers{}, nil
	}
	chain, err := readChain(filepath.Join(o.keys, chainFile))
	if err != nil {
		return signers{}, err
	}
	keys, err := openKeys(o.keys, o.passphrases)
	if err != nil {
		return signers{}, err
	}
	var good int
	for _, k := range keys {
		if slices.Contains(chain.Last().Keys, k.Public()) {
			good++
		}
	}
	if good < chain.Last().Threshold {
		return signers{}, fmt.Errorf("%d keys unlocked, %d must sign; give more passphrases, or sign separately with release --chain and 'mkimage keys sign'", good, chain.Last().Threshold)
	}
	return signers{chain: chain, keys: keys}, nil
}

func readChain(name string) (update.Chain, error) {
	b, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, hint.Wrap(err, "use the keys of your earlier releases; for a first release, create them with 'mkimage keys make --out DIR --passphrases FILE'")
	}
	if err != nil {
		return nil, err
	}
	c, err := update.ParseChain(b)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return c, nil
}

// openKeys decrypts key-N.json in dir with line N of the passphrase file. An empty line skips its key.
func openKeys(dir, passphrases string) ([]*update.PrivateKey, error) {
	lines, err := readPassphrases(passphrases)
	if err != nil {
		return nil, err
	}
	var keys []*update.PrivateKey
	for i, line := range decodeLines(lines) {
		if line == "" {
			continue
		}
		name := filepath.Join(dir, keyFile(i+1))
		k, err := update.ReadPrivateKey(name, line)
		if errors.Is(err, update.ErrPassphrase) && i < len(lines) && lines[i] != line { // releases before 0.7.0 did not decode
			k, err = update.ReadPrivateKey(name, lines[i])
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil, hint.Wrap(err, fmt.Sprintf("copy that key there, or leave line %d of the passphrases empty to sign without it", i+1))
		}
		if err != nil {
			return nil, err
		}
		keys = append(keys, k)
	}
	return keys, nil
}

// decodeLines converts the lines of a file from Windows to plain UTF-8.
func decodeLines(lines []string) (decoded []string) {
	text := []byte(strings.Join(lines, "\n"))
	if len(text)%2 == 1 { // UTF-16BE ends with the byte of the newline
		text = append(text, '\n')
	}
	for line := range strings.Lines(string(textenc.UTF8(text))) {
		decoded = append(decoded, cliout.TrimLine(line))
	}
	return decoded
}

// readPassphrases reads the passphrases of existing keys, and hides them at a terminal.
func readPassphrases(name string) ([]string, error) {
	return scanPassphrases(name, cliout.Hidden)
}

// scanPassphrases reads one passphrase per line. The name "-" means standard input.
func scanPassphrases(name string, echo cliout.Echo) ([]string, error) {
	var in io.Reader = os.Stdin
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return nil, hint.Wrap(err, "name a file with one passphrase per line, or - for standard input")
		}
		defer f.Close()
		in = f
	}
	if cliout.IsTerminal(in) {
		return askPassphrases(cliout.Stdio{In: in, Err: os.Stderr}, echo)
	}
	var lines []string
	s := bufio.NewScanner(in)
	for s.Scan() {
		lines = append(lines, strings.TrimRight(s.Text(), "\r"))
	}
	return lines, s.Err()
}

// askPassphrases reads passphrases from a terminal until the input ends.
func askPassphrases(std cliout.Stdio, echo cliout.Echo) ([]string, error) {
	var lines []string
	for {
		in, err := std.Ask(fmt.Sprintf("passphrase %d, or Ctrl+D after the last:", len(lines)+1), echo)
		if err != nil {
			return nil, err
		}
		line := bufio.NewScanner(in)
		if !line.Scan() {
			return lines, line.Err()
		}
		lines = append(lines, line.Text())
	}
}

// sealKey encrypts a key under a passphrase. Tests replace it with a cheap one.
var sealKey = (*update.PrivateKey).Seal

// makeKeys writes n encrypted keys and a new chain to dir, which must not exist.
func makeKeys(dir, passphrases string, n, threshold int) (update.Chain, error) {
	// A mistake that the user cannot see would make a new key useless.
	lines, err := scanPassphrases(passphrases, cliout.Shown)
	if err != nil {
		return nil, err
	}
	lines = decodeLines(lines)
	if err := cliout.CheckSecret(strings.Join(lines, "")); err != nil {
		return nil, fmt.Errorf("%w: save the passphrases as UTF-8", errUsage)
	}
	if len(lines) != n || slices.Contains(lines, "") {
		return nil, fmt.Errorf("%w: %d keys need %d passphrases, one per line", errUsage, n, n)
	}
	var public []update.PublicKey
	files := make(map[string][]byte)
	for i, line := range lines {
		k, err := update.NewPrivateKey()
		if err != nil {
			return nil, err
		}
		if files[keyFile(i+1)], err = sealKey(k, line); err != nil {
			return nil, err
		}
		public = append(public, k.Public())
	}
	set, err := update.NewKeySet(1, threshold, public...)
	if err != nil {
		return nil, err
	}
	chain, err := update.NewChain(set)
	if err != nil {
		return nil, err
	}
	if files[chainFile], err = chain.Bytes(); err != nil {
		return nil, err
	}
	return chain, createKeyDir(filepath.Clean(dir), files)
}

// createKeyDir creates dir with all of files or not at all. It never replaces older keys.
func createKeyDir(dir string, files map[string][]byte) error {
	if _, err := os.Lstat(dir); err == nil {
		return &fs.PathError{Op: "mkdir", Path: dir, Err: fs.ErrExist}
	}
	parent := filepath.Dir(dir)
	if err := vfs.OS.MkdirAll(parent, 0o755); err != nil {
		return err
	}
	temp, err := os.MkdirTemp(parent, ".keys-*"+vfs.TempSuffix)
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	for name, b := range files {
		if err := vfs.WriteFileAtomic(vfs.OS, filepath.Join(temp, name), b, 0o600); err != nil {
			return err
		}
	}
	if err := vfs.OS.Rename(temp, dir); err != nil {
		return err
	}
	return vfs.OS.SyncDir(parent)
}

// rotateKeys appends the key set in next to the chain in dir. Both sets sign the rotation, so
// that binaries that know only the old keys accept it. It atomically replaces one file, the
// chain in next, so it can be rerun after a failure.
func rotateKeys(dir, passphrases, next, nextPassphrases string) (update.Chain, error) {
	chain, err := readChain(filepath.Join(dir, chainFile))
	if err != nil {
		return nil, err
	}
	fresh, err := readChain(filepath.Join(next, chainFile))
	if err != nil {
		return nil, err
	}
	if len(fresh) != 1 {
		return nil, fmt.Errorf("%s has already been rotated; create the next keys with 'mkimage keys make'", next)
	}
	old, err := openKeys(dir, passphrases)
	if err != nil {
		return nil, err
	}
	newKeys, err := openKeys(next, nextPassphrases)
	if err != nil {
		return nil, err
	}
	set, err := update.NewKeySet(len(chain)+1, fresh.Last().Threshold, fresh.Last().Keys...)
	if err != nil {
		return nil, err
	}
	longer, err := chain.Rotate(set, slices.Concat(old, newKeys)...)
	if err != nil {
		return nil, err
	}
	b, err := longer.Bytes()
	if err != nil {
		return nil, err
	}
	return longer, vfs.WriteFileAtomic(vfs.OS, filepath.Join(next, chainFile), b, 0o600)
}
