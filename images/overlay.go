package images

import (
	"archive/tar"
	"embed"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"sort"
	"strings"
	"time"

	"tramxa/service"
)

//go:embed overlay screen
var overlayFS embed.FS

// overlayEntry is a file, link or directory that the image adds to Debian.
type overlayEntry struct {
	path string // without a leading slash
	mode int64
	data []byte
	link string // target of a symbolic link, which has no data
	dir  bool
}

// wanted lists the enabled systemd units by target.
var wanted = map[string][]string{
	"sysinit.target.wants": {"tramxa-prepare.service", "tramxa-watch.service", "systemd-timesyncd.service", "systemd-resolved.service", "systemd-network-generator.service"},
	"multi-user.target.wants": {
		"tramxa.service", "tramxa-screen.service", "tramxa-install.service", "tramxa-rescue.service", "tramxa-unattended.service",
		"tramxa-ssh.service", "tramxa-root-confirm.path", "tramxa-root-apply.path", "tramxa-root-leave.timer", "tramxa-clock.path", "tramxa-request.path", "systemd-networkd.service", "acpid.service",
	},
}

// overlay returns the entries that the image adds to Debian: the embedded files, links, and
// files generated from the plan.
func overlay(p Plan) ([]overlayEntry, error) {
	list, err := embedded(p)
	if err != nil {
		return nil, err
	}
	link := func(name, target string) { list = append(list, overlayEntry{path: name, link: target, mode: 0o777}) }
	file := func(name, text string) {
		list = append(list, overlayEntry{path: name, data: []byte(text), mode: 0o644})
	}
	dir := func(name string, mode int64) { list = append(list, overlayEntry{path: name, dir: true, mode: mode}) }

	for target, units := range wanted {
		if p.Screen && target == "multi-user.target.wants" {
			units = slices.Concat(units, screenWanted)
		}
		for _, u := range units {
			from := "/usr/lib/systemd/system/"
			if strings.HasPrefix(u, "tramxa") {
				from = "/etc/systemd/system/"
			}
			link("etc/systemd/system/"+target+"/"+u, from+u)
		}
	}
	for _, u := range maskedUnits {
		link("etc/systemd/system/"+u, "/dev/null")
	}
	link("etc/systemd/system/default.target", "/usr/lib/systemd/system/multi-user.target")
	link("etc/resolv.conf", "/run/systemd/resolve/stub-resolv.conf")
	link("etc/localtime", "/usr/share/zoneinfo/"+p.Zone)
	link("usr/bin/tramxa", "/usr/lib/tramxa/tramxa")
	file("etc/hostname", p.Hostname+"\n")
	file("etc/hosts", "127.0.0.1 localhost\n127.0.1.1 "+p.Hostname+"\n::1 localhost ip6-localhost\n")
	file("etc/fstab", "# Nothing here: root and data are found by the disk the system started from.\n")
	file("etc/machine-id", "") // generated at the first boot
	file("etc/tramxa-image", fmt.Sprintf("name=%s\nrelease=%s\n", p.Name, p.Release))
	if p.AuthorizedKey != "" {
		file("etc/tramxa/authorized_keys", p.AuthorizedKey+"\n")
	}
	// Its modification time is the earliest time that the clock starts at.
	file("usr/lib/clock-epoch", "")
	// Without these files systemd rebuilds its catalogs at every boot.
	file("etc/.updated", "")
	file("var/.updated", "")
	dir("data", 0o755)
	dir("var/lib/tramxa", 0o750)
	dir("var/lib/tramxa-keys", 0o700)
	dir("var/log/journal", 0o755)
	installed := service.Config{Base: "/var/lib/tramxa", Program: "/usr/lib/tramxa/tramxa"}
	unit, err := service.Unit(installed)
	if err != nil {
		return nil, err
	}
	file("etc/systemd/system/tramxa.service", unit)
	smart, err := service.SmartUnits(installed)
	if err != nil {
		return nil, err
	}
	for name, text := range smart {
		file("etc/systemd/system/"+name, text)
	}
	sort.Slice(list, func(i, j int) bool { return list[i].path < list[j].path })
	return list, nil
}

// embedded returns the files in overlay/ and, for a root with a screen, those in screen/.
func embedded(p Plan) ([]overlayEntry, error) {
	var list []overlayEntry
	err := fs.WalkDir(overlayFS, ".", func(name string, d fs.DirEntry, err error) error {
		tree, file, _ := strings.Cut(name, "/")
		if err != nil || d.IsDir() || tree == "screen" && !p.Screen {
			return err
		}
		b, err := overlayFS.ReadFile(name)
		if err != nil {
			return err
		}
		mode := int64(0o644)
		if strings.HasPrefix(string(b), "#!") {
			mode = 0o755
		}
		list = append(list, overlayEntry{path: file, data: b, mode: mode})
		return nil
	})
	return list, err
}

// early lists the overlay directories that must be installed before the initrd is built.
var early = []string{"etc/initramfs-tools/", "etc/modprobe.d/", "usr/lib/sysusers.d/"}

// writeEarly writes the early overlay files as a tar file.
func writeEarly(name string, plan Plan) error {
	list, err := embedded(plan)
	if err != nil {
		return err
	}
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	defer f.Close()
	w := tar.NewWriter(f)
	for _, p := range list {
		for _, prefix := range early {
			if strings.HasPrefix(p.path, prefix) {
				if err := writeEntry(w, p, plan.Time); err != nil {
					return err
				}
			}
		}
	}
	if err := w.Close(); err != nil {
		return err
	}
	return f.Close()
}

// writeEntry writes one entry, owned by root.
func writeEntry(w *tar.Writer, p overlayEntry, at time.Time) error {
	h := &tar.Header{Name: "./" + p.path, Mode: p.mode, ModTime: at, Typeflag: tar.TypeReg, Size: int64(len(p.data)), Format: tar.FormatPAX}
	switch {
	case p.dir:
		h.Typeflag, h.Name = tar.TypeDir, h.Name+"/"
	case p.link != "":
		h.Typeflag, h.Linkname = tar.TypeSymlink, p.link
	}
	if err := w.WriteHeader(h); err != nil {
		return err
	}
	_, err := w.Write(p.data)
	return err
}

// parents writes the missing parent directories of name.
func parents(w *tar.Writer, name string, there map[string]bool, at time.Time) error {
	dir := path.Dir(name)
	if dir == "." || there[dir] {
		return nil
	}
	if err := parents(w, dir, there, at); err != nil {
		return err
	}
	there[dir] = true
	return writeEntry(w, overlayEntry{path: dir, dir: true, mode: 0o755}, at)
}

// writeProgram writes the tramxa binary from the file from.
func writeProgram(w *tar.Writer, from string, at time.Time) error {
	f, err := os.Open(from)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	h := &tar.Header{Name: "./usr/lib/tramxa/tramxa", Mode: 0o755, ModTime: at, Typeflag: tar.TypeReg, Size: info.Size(), Format: tar.FormatPAX}
	if err := w.WriteHeader(h); err != nil {
		return err
	}
	_, err = io.Copy(w, f)
	return err
}
