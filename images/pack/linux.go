package pack

import (
	"io"
	"io/fs"
	"strings"
	"time"

	"tramxa/service/licenses"
)

// Linux holds the inputs of the Linux packages for one architecture.
type Linux struct {
	Version    Version
	Arch       string // amd64 or arm64, the same in Go and Debian
	Maintainer string // name <address>
	Homepage   string // may be empty
	Program    []byte
	License    []byte
	SBOM       []byte
	News       []byte            // the release notes, CHANGELOG.md
	Docs       Tree              // the manual, which the help refers to
	Units      map[string]string // unit files by name; must include tramxa.service
	Sysusers   string            // the service user, in sysusers.d(5) format
}

// Deb writes the .deb.
func (l Linux) Deb(w io.Writer, at time.Time) error {
	v := l.Version.Debian()
	const doc = "usr/share/doc/tramxa/"
	t := Tree{
		{Path: "usr/lib/tramxa/tramxa", Mode: 0o755, Data: l.Program},
		{Path: "usr/bin/tramxa", Mode: fs.ModeSymlink, Link: "../lib/tramxa/tramxa"},
		file("usr/lib/sysusers.d/tramxa.conf", l.Sysusers),
		file("usr/lib/tmpfiles.d/tramxa.conf", text("linux/tmpfiles.conf", v)),
		file("usr/lib/udev/rules.d/90-tramxa.rules", text("linux/tramxa.rules", v)),
		file("usr/share/applications/tramxa.desktop", text("linux/tramxa.desktop", v)),
		file("usr/share/icons/hicolor/scalable/apps/tramxa.svg", text("linux/tramxa.svg", v)),
		file("usr/share/lintian/overrides/tramxa", text("deb/lintian-overrides", v)),
		file(doc+"README.Debian", text("deb/README.Debian", v)),
		file(doc+"copyright", text("deb/copyright", v)),
		file(doc+licenses.FileName, licenses.Text),
		file(doc+"tramxa.cdx.json", string(l.SBOM)),
	}
	for path, content := range map[string]string{
		"usr/share/man/man1/tramxa.1.gz": text("linux/tramxa.1", v),
		doc + "changelog.gz":             l.changelog(at),
		doc + "NEWS.gz":                  string(l.News),
	} {
		compressed, err := gzipped(content)
		if err != nil {
			return err
		}
		t = append(t, file(path, string(compressed)))
	}
	for _, page := range l.Docs {
		t = append(t, file(doc+page.Path, string(page.Data)))
	}
	for _, name := range sorted(l.Units) {
		// Only the package has the manual page, so the units of 'tramxa service install' do not name it.
		unit := strings.Replace(l.Units[name], "[Unit]\n", "[Unit]\nDocumentation=man:tramxa(1)\n", 1)
		t = append(t, file("usr/lib/systemd/system/"+name, unit))
	}
	scripts := make(map[string]string)
	for _, name := range debScripts {
		scripts[name] = text("deb/"+name, v)
	}
	return Deb{
		Package: "tramxa", Version: v, Arch: l.Arch, Maintainer: l.Maintainer, Homepage: l.Homepage, Section: "misc",
		Depends:  []string{"init-system-helpers (>= 1.50)", "passwd"},
		Suggests: []string{"smartmontools", "xdg-utils"},
		Summary:  "population register of a commune, and the province's hub",
		Description: []string{
			"Keeps the population register (A0 book) of a commune on this machine, serves it",
			"to the browsers of the LAN and sends every change to the province when there",
			"is a connection. The same program is the province's hub.",
		},
		Files: t, Scripts: scripts,
	}.Write(w, at)
}

// changelog returns the changelog of Debian Policy 4.4. Its one entry refers to the release
// notes, because any commit can be built with any version.
func (l Linux) changelog(at time.Time) string {
	fill := strings.NewReplacer("@MAINTAINER@", l.Maintainer, "@DATE@", at.UTC().Format(time.RFC1123Z))
	return fill.Replace(text("deb/changelog", l.Version.Debian()))
}

// TarGz writes the archive for systems without dpkg.
func (l Linux) TarGz(w io.Writer, at time.Time) error {
	v := l.Version.String()
	return TarGz(w, "tramxa-"+v, append(Tree{
		{Path: "tramxa", Mode: 0o755, Data: l.Program},
		{Path: "LICENSE", Mode: 0o644, Data: l.License},
		file(licenses.FileName, licenses.Text),
		file("README.txt", text("linux/README.txt", v)),
		file("tramxa.cdx.json", string(l.SBOM)),
	}, l.Docs...), at)
}

func file(path, content string) Entry { return Entry{Path: path, Mode: 0o644, Data: []byte(content)} }
