package main

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"tramxa/images/pack"
	"tramxa/service"
	"tramxa/service/installdir"
	"tramxa/service/update"
)

// units returns the systemd unit files of the .deb, with the package's paths.
func units() (map[string]string, error) {
	installed := service.Config{Base: "/var/lib/tramxa", Program: "/usr/lib/tramxa/tramxa"}
	out, err := service.SmartUnits(installed)
	if err != nil {
		return nil, err
	}
	for name, hub := range map[string]bool{installdir.StationService: false, installdir.HubService: true} {
		installed.Hub = hub
		text, err := service.Unit(installed)
		if err != nil {
			return nil, err
		}
		out[name+".service"] = text
	}
	return out, nil
}

// docs returns the English manual. Its pages keep their paths, because the help names them so.
func (r *release) docs() (t pack.Tree, err error) {
	names, err := fs.Glob(os.DirFS(r.root), "docs/*.md")
	for _, name := range names {
		b, err := os.ReadFile(filepath.Join(r.root, name))
		if err != nil {
			return nil, err
		}
		t = append(t, pack.Entry{Path: name, Mode: 0o644, Data: b})
	}
	return t, err
}

// linux writes the .deb and the archive for each Linux target.
func (r *release) linux(context.Context) error {
	units, err := units()
	if err != nil {
		return err
	}
	license, err := os.ReadFile(filepath.Join(r.root, "LICENSE"))
	if err != nil {
		return err
	}
	news, err := os.ReadFile(filepath.Join(r.root, "CHANGELOG.md"))
	if err != nil {
		return err
	}
	docs, err := r.docs()
	if err != nil {
		return err
	}
	for _, t := range pack.Targets {
		if t.OS != "linux" || !r.packages(t) {
			continue
		}
		l := pack.Linux{Version: r.version, Arch: t.Arch, Maintainer: r.maintainer, Homepage: r.home, License: license, News: news, Docs: docs, Units: units, Sysusers: service.Sysusers()}
		if l.Program, err = os.ReadFile(r.program(t)); err != nil {
			return err
		}
		if l.SBOM, err = os.ReadFile(r.path(r.sbomName(t))); err != nil {
			return err
		}
		if err := r.write("tramxa_"+r.version.Debian()+"_"+t.Arch+".deb", func(w io.Writer) error { return l.Deb(w, r.at) }); err != nil {
			return err
		}
		if err := r.write("tramxa-"+r.version.String()+"-"+t.Dash()+".tar.gz", func(w io.Writer) error { return l.TarGz(w, r.at) }); err != nil {
			return err
		}
	}
	return nil
}

var windowsTarget = pack.Target{OS: "windows", Arch: "amd64"}

// windows writes the archive and the installer. Without makensis it reports the installer as
// skipped, or fails if --all is set.
func (r *release) windows(ctx context.Context) error {
	t := windowsTarget
	if !r.packages(t) {
		return nil
	}
	x := pack.Windows{Version: r.version}
	var errs [4]error
	x.Program, errs[0] = os.ReadFile(r.program(t))
	x.SBOM, errs[1] = os.ReadFile(r.path(r.sbomName(t)))
	x.License, errs[2] = os.ReadFile(filepath.Join(r.root, "LICENSE"))
	x.Docs, errs[3] = r.docs()
	if err := errors.Join(errs[:]...); err != nil {
		return err
	}
	if err := r.write("tramxa-"+r.version.String()+"-"+t.Dash()+".zip", func(w io.Writer) error { return x.Zip(w, r.at) }); err != nil {
		return err
	}
	name := "tramxa-" + r.version.String() + "-setup.exe"
	err := x.Setup(ctx, r.path(name), r.authenticode(), r.at)
	if errors.Is(err, pack.ErrNoTool) && !r.all {
		return r.printf("  skipped  %s: %v", name, err)
	}
	if err != nil {
		return err
	}
	return r.printSize(name)
}

// bundle packs the binaries of all targets into a signed update bundle. With only --chain it
// writes the manifest and parts, to be signed later.
func (r *release) bundle(ctx context.Context) error {
	if len(r.signers.chain) == 0 {
		return r.printf("  skipped  update bundle: no --keys and no --chain; these programs take no updates")
	}
	d := update.Draft{Channel: r.channel, Sequence: r.sequence, Version: r.version.String(), Commit: r.signedCommit(),
		Released: r.at, Expires: r.at.AddDate(3, 0, 0), MinFrom: r.minFrom, Formats: update.ThisFormats,
		Requires: update.Requires{FreeDisk: 64 << 20, RAM: 900 << 20, OSMin: []update.OSMin{{System: "linux", Version: "3.2"}, {System: "windows", Version: "10.0.10240"}}}}
	for _, t := range r.targets() {
		d.Files = append(d.Files, update.DraftFile{System: t.String(), Kind: update.KindProgram, Path: r.program(t), Older: r.olderPrograms(t)})
	}
	d.Files = slices.Concat(d.Files, r.rootFiles(update.SmallRoot), r.rootFiles(update.ScreenRoot))
	if err := os.Mkdir(r.path(partsDir), 0o755); err != nil {
		return err
	}
	p, err := update.Pack(ctx, d, r.path(partsDir))
	if err != nil {
		return err
	}
	for _, part := range p.Manifest.Parts() {
		if err := r.printf("%9d  %s of %s for %s", part.Size, part.Encoding, part.Kind, part.System); err != nil {
			return err
		}
	}
	for _, omitted := range p.Omitted {
		if err := r.printf("  omitted  %s", omitted); err != nil {
			return err
		}
	}
	if err := r.write(manifestFile, func(w io.Writer) error { _, err := w.Write(p.Bytes); return err }); err != nil || len(r.signers.keys) == 0 {
		return err
	}
	s, err := p.Sign(r.signers.chain, r.signers.keys...)
	if err != nil {
		return err
	}
	name := bundleName(r.version.String())
	if err := p.WriteFile(r.path(name), s); err != nil {
		return err
	}
	if err := os.RemoveAll(r.path(partsDir)); err != nil { // the bundle has them all
		return err
	}
	return r.printSize(name)
}

// signedCommit returns the commit for the manifest, or "" with --dirty.
func (r *release) signedCommit() string {
	if r.dirty {
		return ""
	}
	return r.commit
}

// Names inside a release.
const (
	manifestFile = "manifest.json"
	partsDir     = "parts" // files named by hash, as on the hub
)

func bundleName(version string) string { return "tramxa-" + version + ".tramup" }
