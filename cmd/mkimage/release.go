package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"tramxa/appliance/lib/vfs"
	"tramxa/cmd/internal/cli"
	"tramxa/images/pack"
	"tramxa/localui/phonesite"
	"tramxa/service/node/process/cliout"
	"tramxa/service/update"
)

// releaseOptions holds the flags of the release command.
type releaseOptions struct {
	version           pack.Version
	out               string
	keys, passphrases string   // directory from 'keys make'; file of passphrases
	chain             string   // chain file, if the release is signed later
	cert, certKey     string   // Authenticode
	signCommand       string   // alternative to cert
	timestamp         string   // URL of an RFC 3161 server
	plan              string   // plan of the bootable image; "" for no image
	older             []string // directories of earlier releases
	channel           string
	sequence, minFrom uint64
	maintainer, home  string
	platforms         []string // empty for all
	programOnly       bool
	all, dirty        bool
	stdout            io.Writer // progress, one line per file
}

func releaseCommand(out io.Writer) *cobra.Command {
	cmd, f := cli.New("release", "Build the packages, list of contents, checksums and update bundle of a release",
		"--all --plan images/plans/release.toml --keys ../keys --passphrases ../passphrases.txt")
	cmd.Long = "Without --keys or --chain the programs take no updates, and without --plan there is no image. See docs/releasing.md."
	o := releaseOptions{stdout: out}
	version := f.String("version", cliout.SourceVersion, "version number, such as 1.2.3 or 1.2.3-rc.1")
	f.StringVar(&o.out, "out", "", "directory to create (default: dist/VERSION)")
	f.StringVar(&o.keys, "keys", "", "directory of the keys to sign with now")
	f.StringVar(&o.passphrases, "passphrases", "", "with --keys: file with one passphrase per key, or - for standard input")
	f.StringVar(&o.chain, "chain", "", "chain.json, if the key holders sign later with 'keys sign'")
	f.StringVar(&o.cert, "cert", "", "Authenticode certificate for the Windows programs")
	f.StringVar(&o.certKey, "cert-key", "", "key of that certificate")
	f.StringVar(&o.signCommand, "sign-command", "", "instead of --cert: program that signs the Windows file named by its argument in place")
	f.StringVar(&o.timestamp, "timestamp", "", "URL of an RFC 3161 server that timestamps the Windows signatures")
	f.StringVar(&o.plan, "plan", "", "also build the bootable image from this plan")
	f.StringArrayVar(&o.older, "older", nil, "directory of an earlier release to update from; may be repeated")
	f.BoolVar(&o.programOnly, "program-only", false, "build only the programs and their bundle: no packages, and no image even with --plan")
	f.StringArrayVar(&o.platforms, "platform", nil, "build only for linux/amd64 (which has the images), linux/arm64 or windows/amd64; may be repeated")
	f.StringVar(&o.channel, "channel", "stable", "release channel")
	f.Uint64Var(&o.sequence, "sequence", 0, "sequence number of the release (default: the number of commits)")
	f.Uint64Var(&o.minFrom, "min-from", 0, "lowest sequence number that may update to this release")
	f.StringVar(&o.maintainer, "maintainer", "tramxa maintainers <maintainers@tramxa.example>", "maintainer named in the packages")
	f.StringVar(&o.home, "homepage", "", "home page named in the packages")
	f.BoolVar(&o.all, "all", false, "fail instead of skipping the Windows installer when its build tool is missing")
	f.BoolVar(&o.dirty, "dirty", false, "allow uncommitted changes")
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		if err := o.complete(*version); err != nil {
			return err
		}
		src, err := readSource(ctx, o.dirty)
		if err != nil {
			return err
		}
		return makeRelease(ctx, o, src)
	})
}

// complete validates the flags and fills in the fields that derive from them.
func (o *releaseOptions) complete(version string) error {
	switch {
	case o.keys != "" && o.chain != "":
		return fmt.Errorf("%w: use --keys to sign now or --chain to sign later, not both", errUsage)
	case o.keys != "" && o.passphrases == "":
		return fmt.Errorf("%w: --keys needs --passphrases, a file with one line for each key (- reads the standard input)", errUsage)
	case (o.cert == "") != (o.certKey == ""):
		return fmt.Errorf("%w: --cert and --cert-key go together", errUsage)
	case o.cert != "" && o.signCommand != "":
		return fmt.Errorf("%w: use --cert or --sign-command, not both", errUsage)
	case o.timestamp != "" && o.cert == "" && o.signCommand == "":
		return fmt.Errorf("%w: --timestamp needs --sign-command or --cert", errUsage)
	case o.timestamp != "" && !strings.HasPrefix(o.timestamp, "http://") && !strings.HasPrefix(o.timestamp, "https://"):
		return fmt.Errorf("%w: --timestamp must start with http:// or https://", errUsage)
	}
	for _, name := range o.platforms {
		if !slices.ContainsFunc(pack.Targets, func(t pack.Target) bool { return t.String() == name }) {
			return fmt.Errorf("%w: unknown platform %q; choose from %v", errUsage, name, pack.Targets)
		}
	}
	if !o.packages(imageTarget) {
		o.plan = "" // 'make release' always passes one
	}
	var err error
	if o.version, err = pack.ParseVersion(version); err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	for _, path := range []*string{&o.cert, &o.certKey, &o.signCommand} {
		if *path == "" {
			continue
		}
		if *path, err = filepath.Abs(*path); err != nil {
			return err
		}
	}
	o.out, err = filepath.Abs(cmp.Or(o.out, filepath.Join("dist", version)))
	return err
}

// targets returns the platforms for which the release has a program.
func (o *releaseOptions) targets() []pack.Target {
	return slices.DeleteFunc(slices.Clone(pack.Targets), func(t pack.Target) bool {
		return len(o.platforms) > 0 && !slices.Contains(o.platforms, t.String())
	})
}

// packages reports whether the release has packages for t.
func (o *releaseOptions) packages(t pack.Target) bool {
	return !o.programOnly && slices.Contains(o.targets(), t)
}

// olderPrograms returns the programs for t in the older releases, each of which may lack some platforms.
func (o *releaseOptions) olderPrograms(t pack.Target) (names []string) {
	for _, dir := range o.older {
		if hasProgram(dir, t) {
			names = append(names, programIn(dir, t))
		}
	}
	return names
}

func hasProgram(dir string, t pack.Target) bool {
	_, err := os.Stat(programIn(dir, t))
	return err == nil
}

// makeRelease builds a release in a temporary directory and renames it to o.out, which must not exist.
func makeRelease(ctx context.Context, o releaseOptions, src source) error {
	if _, err := os.Lstat(o.out); err == nil {
		return fmt.Errorf("%s already exists; remove it or name another directory", o.out)
	}
	s, err := readSigners(o)
	if err != nil {
		return err
	}
	if o.sequence == 0 {
		if o.sequence = src.count; o.sequence == 0 {
			return fmt.Errorf("%w: cannot count commits in a shallow clone; pass a --sequence larger than that of the last release", errSource)
		}
	}
	if err := os.MkdirAll(filepath.Dir(o.out), 0o755); err != nil {
		return err
	}
	dir, err := os.MkdirTemp(filepath.Dir(o.out), ".release-*")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	r := release{releaseOptions: o, source: src, dir: dir, signers: s}
	for _, step := range []func(context.Context) error{r.checkInputs, r.checkTools, r.programs, r.phoneApp, r.linux, r.windows, r.image, r.bundle, r.sums} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	if err := errors.Join(os.Chmod(dir, 0o755), os.Rename(dir, o.out)); err != nil {
		return err
	}
	return r.printf("release %s, sequence %d, commit %s: %s", o.version, o.sequence, src.commit, o.out)
}

// release is a release under construction in dir.
type release struct {
	releaseOptions
	source
	dir     string
	signers signers
}

func (r *release) printf(format string, a ...any) error {
	_, err := fmt.Fprintf(r.stdout, format+"\n", a...)
	return err
}

// path returns a path inside the release.
func (r *release) path(name ...string) string {
	return filepath.Join(append([]string{r.dir}, name...)...)
}

// program returns the path of the binary for t. Later releases compute patches from it.
func (r *release) program(t pack.Target) string { return programIn(r.dir, t) }

// programIn returns the path of the binary for t in the release in dir.
func programIn(dir string, t pack.Target) string {
	return filepath.Join(dir, "programs", t.Dash(), t.Program())
}

func (r *release) sbomName(t pack.Target) string {
	return "tramxa-" + r.version.String() + "-" + t.Dash() + ".cdx.json"
}

// programs builds the binary and its SBOM for every target.
func (r *release) programs(ctx context.Context) error {
	set := map[string]string{"main.version": r.version.String(), "main.commit": r.commit, "tramxa/service/update.releaseSequence": fmt.Sprint(r.sequence)}
	if len(r.signers.chain) > 0 {
		set["tramxa/service/update.releaseKeys"] = r.signers.chain.Last().Embedded()
	}
	for _, t := range r.targets() {
		if err := errors.Join(r.printf("compiling for %s", t), os.MkdirAll(filepath.Dir(r.program(t)), 0o755)); err != nil {
			return err
		}
		if err := (pack.Build{Root: r.root, Set: set, Toolchain: pack.Toolchain}).Program(ctx, t, r.program(t)); err != nil {
			return err
		}
		if sign := r.authenticode(); sign != nil && t.OS == "windows" {
			if err := sign.Sign(ctx, r.program(t)); err != nil {
				return err
			}
		}
		list, err := pack.SBOM(r.program(t), r.version, t, r.at)
		if err != nil {
			return err
		}
		if err := r.write(r.sbomName(t), func(w io.Writer) error { _, err := w.Write(list); return err }); err != nil {
			return err
		}
	}
	return nil
}

// phoneApp writes the hash of the collaborators' app, so that the signed checksums cover it. A
// hub reports the hash of the app it serves at /hop/app.
func (r *release) phoneApp(context.Context) error {
	app, err := phonesite.NewSite(os.DirFS(filepath.Join(r.root, "localui", "phonesite", "app")))
	if err != nil {
		return err
	}
	return r.write("phone-app.txt", func(w io.Writer) error { _, err := fmt.Fprintln(w, app.Release()); return err })
}

func (r *release) authenticode() *pack.Authenticode {
	if r.cert == "" && r.signCommand == "" {
		return nil
	}
	return &pack.Authenticode{Cert: r.cert, Key: r.certKey, At: r.at, Command: r.signCommand, Timestamp: r.timestamp}
}

// write creates one file of the release and prints its size.
func (r *release) write(name string, fill func(io.Writer) error) error {
	if err := vfs.WriteOutput(r.path(name), 0o644, fill); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return r.printSize(name)
}

func (r *release) printSize(name string) error {
	info, err := os.Stat(r.path(name))
	if err != nil {
		return err
	}
	return r.printf("%9d  %s", info.Size(), name)
}

// sums writes the checksums and, if keys were given, signs them.
func (r *release) sums(context.Context) error {
	sums, err := pack.Sums(r.dir, unlisted)
	if err != nil {
		return err
	}
	if err := r.write(pack.SumsFile, func(w io.Writer) error { _, err := w.Write(sums); return err }); err != nil || len(r.signers.keys) == 0 {
		return err
	}
	var sigs []update.Signature
	for _, k := range r.signers.keys {
		sigs = append(sigs, k.SignSums(sums))
	}
	b, err := update.NewSignatures(r.signers.chain, sigs...).Bytes()
	if err != nil {
		return err
	}
	return r.write(sumsSignature, func(w io.Writer) error { _, err := w.Write(b); return err })
}

// sumsSignature is the file with the signatures on the checksums.
const sumsSignature = pack.SumsFile + ".sig"
