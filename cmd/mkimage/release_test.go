package main

import (
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"tramxa/images"
	"tramxa/images/pack"
	"tramxa/service/node/process/cliout"
	"tramxa/service/update"
)

const passphrases = "gạo trắng nước trong\nmưa thuận gió hòa\ncây cao bóng cả\n"

// try runs mkimage and requires success.
func try(t *testing.T, args ...string) string {
	t.Helper()
	var out, problems bytes.Buffer
	if code := run(t.Context(), args, &out, &problems); code != 0 {
		t.Fatalf("mkimage %s: %d\n%s%s", strings.Join(args, " "), code, out.String(), problems.String())
	}
	return out.String()
}

// refused runs mkimage and requires the exit code and word in its output.
func refused(t *testing.T, code int, word string, args ...string) {
	t.Helper()
	var out, problems bytes.Buffer
	if got := run(t.Context(), args, &out, &problems); got != code || !strings.Contains(problems.String(), word) {
		t.Errorf("mkimage %s: code %d, want %d and %q:\n%s", strings.Join(args, " "), got, code, word, problems.String())
	}
}

func write(t *testing.T, name, content string) string {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(content), 0o644)); err != nil {
		t.Fatal(err)
	}
	return name
}

// unsigned writes a release of two small binaries to dir, as 'release --chain' would.
func unsigned(t *testing.T, dir string) {
	t.Helper()
	d := update.Draft{Channel: "stable", Sequence: 7, Version: "1.2.3", Commit: "0123456789", Formats: update.ThisFormats,
		Released: time.Date(2026, 11, 22, 0, 0, 0, 0, time.UTC), Expires: time.Date(2029, 11, 22, 0, 0, 0, 0, time.UTC)}
	for _, target := range pack.Targets {
		name := write(t, filepath.Join(dir, "programs", target.Dash(), target.Program()), "program for "+target.String())
		d.Files = append(d.Files, update.DraftFile{System: target.String(), Kind: update.KindProgram, Path: name})
	}
	if err := os.Mkdir(filepath.Join(dir, partsDir), 0o755); err != nil {
		t.Fatal(err)
	}
	p, err := update.Pack(t.Context(), d, filepath.Join(dir, partsDir))
	if err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, manifestFile), string(p.Bytes))
	sums, err := pack.Sums(dir, unlisted)
	if err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, pack.SumsFile), string(sums))
}

// keysMade is the directory that theKeys created, or "".
var keysMade string

// theKeys is one set of keys for all tests.
var theKeys = sync.OnceValues(func() (string, error) {
	dir, err := os.MkdirTemp("", "mkimage-keys-")
	if err != nil {
		return "", err
	}
	keysMade = dir
	pass := filepath.Join(dir, "pass")
	if err := os.WriteFile(pass, []byte(passphrases), 0o600); err != nil {
		return "", err
	}
	_, err = makeKeys(filepath.Join(dir, "keys"), pass, 3, 2)
	return dir, err
})

func TestMain(m *testing.M) {
	sealKey = (*update.PrivateKey).SealForTest
	code := m.Run()
	if keysMade != "" {
		_ = os.RemoveAll(keysMade)
	}
	os.Exit(code)
}

// keys returns a directory of three keys and their passphrase file.
func keys(t *testing.T) (dir, pass string) {
	t.Helper()
	d, err := theKeys()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(d, "keys"), filepath.Join(d, "pass")
}

// TestKeyHoldersSignSeparately signs a release with two of three keys, one at a time.
func TestKeyHoldersSignSeparately(t *testing.T) {
	keys, _ := keys(t)
	dir := t.TempDir()
	r, one := filepath.Join(dir, "r"), filepath.Join(dir, "one")
	unsigned(t, r)
	chain := filepath.Join(keys, chainFile)
	sign := func(n int) {
		t.Helper()
		write(t, one, strings.Split(passphrases, "\n")[n-1])
		try(t, "keys", "sign", r, "--key", filepath.Join(keys, keyFile(n)), "--passphrases", one)
	}
	refused(t, 1, "0 of 2 signatures", "keys", "join", r, "--chain", chain)
	sign(3)
	refused(t, 1, "1 of 2 signatures", "keys", "join", r, "--chain", chain)
	sign(1)
	try(t, "keys", "join", r, "--chain", chain)
	if said := try(t, "keys", "check", r, "--chain", chain); !strings.Contains(said, "release 1.2.3, sequence 7, signed with key set 1") {
		t.Error(said)
	}

	// A file that changed after it was signed is found, and not signed either.
	write(t, filepath.Join(r, "programs", "linux-amd64", "tramxa"), "another program")
	refused(t, 1, "do not match", "keys", "check", r, "--chain", chain)
	refused(t, 1, "nothing signed", "keys", "sign", r, "--key", filepath.Join(keys, keyFile(1)), "--passphrases", one)
}

func TestKeyRotation(t *testing.T) {
	one, pass := keys(t)
	dir := t.TempDir()
	two := filepath.Join(dir, "two")
	newKeys := write(t, filepath.Join(dir, "young"), "mặt trời mọc đằng đông\n")
	refused(t, 2, "3 passphrases", "keys", "make", "--out", two, "--passphrases", newKeys)
	if said := try(t, "keys", "make", "--out", two, "--passphrases", newKeys, "--keys", "1", "--threshold", "1"); !strings.HasPrefix(said, "key set 1: 1 of 1 keys must sign: ") {
		t.Error(said)
	}
	refused(t, 1, "exists", "keys", "make", "--out", one, "--passphrases", pass)
	few := write(t, filepath.Join(dir, "few"), "\nmưa thuận gió hòa\ncây cao bóng cả\n") // the first holder is away
	if said := try(t, "keys", "rotate", "--keys", one, "--passphrases", few, "--next", two, "--next-passphrases", newKeys); !strings.HasPrefix(said, "key set 2: 1 of 1") {
		t.Error(said)
	}
	refused(t, 1, "already been rotated", "keys", "rotate", "--keys", one, "--passphrases", pass, "--next", two, "--next-passphrases", newKeys)
	old, err := readSigners(releaseOptions{chain: filepath.Join(one, chainFile)})
	if err != nil {
		t.Fatal(err)
	}
	now, err := readSigners(releaseOptions{keys: two, passphrases: newKeys})
	if err != nil || len(now.keys) != 1 {
		t.Fatal(err, now)
	}
	// Who trusts the first set takes what the second signs.
	sums := []byte("x\n")
	b, err := update.NewSignatures(now.chain, now.keys[0].SignSums(sums)).Bytes()
	if err != nil {
		t.Fatal(err)
	}
	if err := update.NewTrust(old.chain.Last()).VerifySums(sums, b); err != nil {
		t.Error(err)
	}
}

func TestReleaseValidatesBeforeBuilding(t *testing.T) {
	keys, _ := keys(t)
	dir := t.TempDir()
	one := write(t, filepath.Join(dir, "one"), "gạo trắng nước trong\n")
	out := filepath.Join(dir, "out")
	refused(t, 2, "not a version", "release", "--version", "v1", "--out", out)
	refused(t, 2, "not both", "release", "--version", "1.0.0", "--out", out, "--keys", keys, "--chain", keys)
	refused(t, 2, "--passphrases", "release", "--version", "1.0.0", "--out", out, "--keys", keys)
	refused(t, 2, "go together", "release", "--version", "1.0.0", "--out", out, "--cert", one)
	refused(t, 1, "already exists", "release", "--dirty", "--version", "1.0.0", "--out", dir)
	refused(t, 1, "1 keys unlocked, 2 must sign", "release", "--dirty", "--version", "1.0.0", "--out", out, "--keys", keys, "--passphrases", one)
	refused(t, 1, "does not open", "release", "--dirty", "--version", "1.0.0", "--out", out, "--keys", keys, "--passphrases", write(t, filepath.Join(dir, "bad"), "gạo đen nước đục\n"))
	none := filepath.Join(dir, "none")
	release := func(flags ...string) []string { return append([]string{"release", "--dirty", "--out", out}, flags...) }
	refused(t, 1, "mkimage keys make", release("--keys", none, "--passphrases", one)...)
	refused(t, 1, "one passphrase per line", release("--keys", keys, "--passphrases", none)...)
	refused(t, 1, "leave line 4", release("--keys", keys, "--passphrases", write(t, filepath.Join(dir, "four"), "\n\n\nmột hai ba bốn năm\n"))...)
	refused(t, 1, "created by 'mkimage release'", release("--older", dir, "--chain", filepath.Join(keys, chainFile))...)
	refused(t, 2, "linux/arm64", release("--platform", "image/amd64")...)
	refused(t, 1, "come from the release", release("--plan", "../../images/plans/pc.toml")...)
	refused(t, 1, "--cert and --cert-key", release("--cert", none, "--cert-key", one)...)
	refused(t, 1, "executable file", release("--sign-command", one)...)
	refused(t, 2, "not both", release("--sign-command", one, "--cert", one, "--cert-key", one)...)
	refused(t, 2, "--timestamp needs", release("--timestamp", "http://127.0.0.1")...)
	refused(t, 2, "must start with", release("--sign-command", one, "--timestamp", "127.0.0.1")...)
	if left, err := filepath.Glob(filepath.Join(dir, ".release-*")); len(left) != 0 || err != nil {
		t.Errorf("got temporary directories %v and error %v, want none", left, err)
	}
	if _, err := os.Stat(out); err == nil {
		t.Error("a refused release left something behind")
	}
}

func TestReleaseNamesAllMissingTools(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("skipped: images are built on Linux")
	}
	t.Setenv("PATH", t.TempDir())
	if err := new(release).checkTools(t.Context()); err != nil {
		t.Errorf("without flags: got %v, want no error", err)
	}
	r := release{releaseOptions: releaseOptions{all: true, cert: "cert.pem", plan: "release.toml"}}
	want := regexp.MustCompile(`apt-get install .*mmdebstrap nsis osslsigncode squashfs-tools`)
	if err := r.checkTools(t.Context()); !errors.Is(err, pack.ErrNoTool) || !want.MatchString(err.Error()) {
		t.Errorf("got %v, want an error that matches %s", err, want)
	}
}

func TestReleaseDefaultsToSourceVersion(t *testing.T) {
	var o releaseOptions
	if err := o.complete(releaseCommand(io.Discard).Flag("version").DefValue); err != nil {
		t.Fatal(err)
	}
	if want := filepath.Join("dist", cliout.SourceVersion); !strings.HasSuffix(o.out, want) {
		t.Errorf("got directory %s, want %s", o.out, want)
	}
	if p, err := images.ReadPlan("../../images/plans/pc.toml"); err != nil || p.Release != cliout.SourceVersion {
		t.Errorf("pc.toml: got release %q and error %v, want %s", p.Release, err, cliout.SourceVersion)
	}
	changelog, err := os.ReadFile("../../CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	if got := regexp.MustCompile(`(?m)^## \d\S+`).Find(changelog); string(got) != "## "+cliout.SourceVersion {
		t.Errorf("CHANGELOG.md: got newest version %q, want %s", got, cliout.SourceVersion)
	}
}

// TestReleaseRejectsDirtyTree uses a real git repository.
func TestReleaseRejectsDirtyTree(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("skipped: no git here")
	}
	dir := t.TempDir()
	t.Chdir(dir)
	git := func(args ...string) {
		t.Helper()
		cmd := exec.Command("git", append([]string{"-c", "user.name=x", "-c", "user.email=x@example.org", "-c", "commit.gpgsign=false"}, args...)...)
		cmd.Env = append(os.Environ(), "GIT_COMMITTER_DATE=2026-11-22T00:00:00Z", "GIT_CONFIG_GLOBAL=/dev/null")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("git %v: %v\n%s", args, err, out)
		}
	}
	git("init", "-q")
	write(t, filepath.Join(dir, "go.mod"), "module x\n")
	git("add", ".")
	git("commit", "-q", "-m", "x")
	s, err := readSource(t.Context(), false)
	if err != nil || s.count != 1 || len(s.commit) != 40 || !s.at.Equal(time.Date(2026, 11, 22, 0, 0, 0, 0, time.UTC)) {
		t.Errorf("%v %+v", err, s)
	}
	write(t, filepath.Join(dir, "new.go"), "package x\n")
	if _, err := readSource(t.Context(), false); !errors.Is(err, errSource) || !strings.Contains(err.Error(), "new.go") {
		t.Errorf("a file that is in no commit: %v", err)
	}
	if s, err := readSource(t.Context(), true); err != nil || !strings.HasSuffix(s.commit, "+dirty") {
		t.Errorf("%v %+v", err, s)
	}
}

// TestPartialRelease runs the steps after compiling, with one older release of another platform.
func TestPartialRelease(t *testing.T) {
	keys, _ := keys(t)
	same, other := t.TempDir(), t.TempDir()
	r := release{dir: t.TempDir(), source: source{root: "../..", at: time.Date(2026, 11, 22, 0, 0, 0, 0, time.UTC)},
		releaseOptions: releaseOptions{programOnly: true, platforms: []string{"linux/amd64"}, all: true, plan: "release.toml", older: []string{same, other},
			chain: filepath.Join(keys, chainFile), channel: "stable", sequence: 8, stdout: io.Discard}}
	program, err1 := os.ReadFile("release.go")
	write(t, programIn(same, imageTarget), string(program))
	write(t, programIn(other, windowsTarget), string(program))
	write(t, r.program(imageTarget), string(program)+"fix")
	var err2 error
	r.signers, err2 = readSigners(r.releaseOptions)
	ctx := t.Context()
	if err := errors.Join(err1, err2, r.complete("1.2.4"), r.checkInputs(ctx), r.checkTools(ctx), r.linux(ctx), r.windows(ctx), r.image(ctx), r.bundle(ctx)); err != nil {
		t.Fatal(err)
	}
	b, _ := os.ReadFile(r.path(manifestFile))
	if m, err := update.ParseManifest(b); err != nil || len(m.Files) != 1 || len(m.Files[0].Packings) != 2 {
		t.Errorf("got files %+v and error %v, want one program with one patch", m.Files, err)
	}
	if got, _ := filepath.Glob(r.path("tramxa*")); len(got) != 0 {
		t.Errorf("got packages %q, want none", got)
	}
}
