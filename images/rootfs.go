package images

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// buildDir is the directory in the root where the build script puts the kernel, loaders and
// package list. It is not part of the image.
const buildDir = "tramxa-build"

// basePackages are installed in every image. There is no login manager and no console shell.
var basePackages = strings.Fields(`systemd systemd-sysv systemd-resolved systemd-timesyncd udev kmod
	linux-image-amd64 initramfs-tools zstd e2fsprogs efibootmgr fdisk util-linux mount
	dropbear-bin acpid smartmontools kbd console-setup-linux tzdata
	firmware-realtek firmware-misc-nonfree firmware-bnx2
	wpasupplicant wireless-regdb firmware-atheros firmware-mediatek usb-modeswitch usbmuxd`)

// loaderPackages are installed temporarily, to build the loaders from the same Debian release.
const loaderPackages = "grub-common grub-pc-bin grub-efi-ia32-bin"

// prunedModules lists drivers that a station does not need and that would double the initrd.
// The GPU drivers also need firmware that the image lacks.
var prunedModules = strings.Fields(`sound drivers/media drivers/infiniband drivers/bluetooth net/bluetooth
	drivers/gpu/drm/amd drivers/gpu/drm/nouveau drivers/gpu/drm/radeon drivers/gpu/drm/xe drivers/isdn drivers/staging
	drivers/iio drivers/firewire fs/bcachefs fs/btrfs fs/xfs fs/ocfs2 fs/gfs2 fs/ceph`)

// maskedUnits lists the systemd units that must never start.
var maskedUnits = strings.Fields(`getty@.service serial-getty@.service autovt@.service console-getty.service container-getty@.service
	systemd-logind.service smartmontools.service smartd.service console-setup.service keyboard-setup.service e2scrub_all.timer e2scrub_reap.service
	apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer fstrim.timer systemd-firstboot.service ldconfig.service
	systemd-rfkill.service systemd-rfkill.socket systemd-pstore.service motd-news.timer systemd-networkd-wait-online.service wpa_supplicant.service`)

// baseTar runs mmdebstrap to build the base root as the tar file out.
func (b *builder) baseTar(ctx context.Context, out string) error {
	if b.plan.Mirror == "" {
		list := &strings.Builder{}
		err := b.run(ctx, nil, list, nil, "apt-get", "indextargets", "--format", "$(REPO_URI) $(LABEL)", "Created-By: Packages")
		if err == nil {
			b.plan.Mirror, err = archiveOf(list.String())
		}
		if err != nil {
			return err
		}
		if b.plan.Security == "" {
			b.plan.Security = securityOf(list.String())
		}
	}
	overlay := filepath.Join(b.work, "early.tar")
	if err := writeEarly(overlay, b.plan); err != nil {
		return err
	}
	hook := filepath.Join(b.work, "hook.sh")
	if err := os.WriteFile(hook, []byte(buildScript(b.plan)), 0o755); err != nil {
		return err
	}
	packages := slices.Concat(basePackages, b.plan.Packages)
	if b.plan.Screen {
		packages = append(packages, screenPackages...)
	}
	args := []string{
		"--mode=auto", "--variant=minbase", "--architectures=" + imageArch,
		"--components=" + strings.Join(b.plan.Components, ","),
		`--aptopt=Apt::Install-Recommends "false"`,
		`--aptopt=Acquire::Retries "3"`,
		"--dpkgopt=path-exclude=/usr/share/man/*", "--dpkgopt=path-exclude=/usr/share/info/*",
		"--dpkgopt=path-exclude=/usr/share/locale/*", "--dpkgopt=path-exclude=/usr/share/doc/*/changelog*",
		"--dpkgopt=path-include=/usr/share/locale/vi/*",
		"--include=" + strings.Join(packages, ","),
		"--customize-hook=tar-in " + overlay + " /",
		"--customize-hook=" + hook,
	}
	if snapshotURL.MatchString(b.plan.Mirror) || snapshotURL.MatchString(b.plan.securityArchive()) {
		// A security archive's Release file expires after a week. mmdebstrap writes the option
		// to a file that droppedFiles excludes from the image.
		args = append(args, `--aptopt=Acquire::Check-Valid-Until "false"`)
	}
	args = append(args, b.plan.Suite, out, b.plan.Mirror)
	if at := b.plan.securityArchive(); at != "" {
		args = append(args, fmt.Sprintf("deb %s %s-security %s", at, b.plan.Suite, strings.Join(b.plan.Components, " ")))
	} else {
		b.progress("không có bản vá bảo mật / no security archive: set security in the plan")
	}
	// INITRD=No: build the initrd once at the end, not for every package.
	return b.run(ctx, nil, nil, []string{"INITRD=No"}, "mmdebstrap", args...)
}

// archiveOf returns Debian's main archive from a list of apt source URLs, or an error wrapping
// ErrPlan.
func archiveOf(list string) (string, error) {
	for _, line := range strings.Fields(list) {
		at := strings.TrimRight(line, "/")
		if strings.HasPrefix(at, "http") && strings.HasSuffix(at, "/debian") {
			return at, nil
		}
	}
	return "", fmt.Errorf("%w: this machine has no Debian archive among its apt sources; set mirror", ErrPlan)
}

// securityOf returns Debian's security archive from a list of apt sources, or "" if there is none.
// Each line holds a URL and the label of its Release file.
func securityOf(list string) string {
	for line := range strings.Lines(list) {
		at, label, _ := strings.Cut(strings.TrimSpace(line), " ")
		at = strings.TrimRight(at, "/")
		if strings.HasPrefix(at, "http") && (label == "Debian-Security" || strings.HasSuffix(at, "/debian-security")) {
			return at
		}
	}
	return ""
}

// snapshotURL matches an archive at snapshot.debian.org, or one with a snapshot's timestamp in its path.
var snapshotURL = regexp.MustCompile(`^https?://snapshot\.debian\.org/|/\d{8}T\d{6}Z(/|$)`)

// debianHosts matches the mirrors that are known to serve the security archive too.
var debianHosts = regexp.MustCompile(`^(https?://(?:deb\.debian\.org|snapshot\.debian\.org/archive)/debian)(/|$)`)

// securityArchive returns the URL of the security archive, or "" if the build uses none. A
// snapshot gets the security archive of the same date, so that it stays reproducible.
func (p Plan) securityArchive() string {
	switch {
	case p.Security == "none" || p.Suite == "sid" || p.Suite == "unstable":
		return ""
	case p.Security == "" && debianHosts.MatchString(p.Mirror):
		return debianHosts.ReplaceAllString(p.Mirror, "${1}-security${2}")
	}
	return p.Security
}

// listPackages is the command that lists the installed packages for parsePackages.
const (
	listPackages  = "dpkg-query -W -f " + packageFormat
	packageFormat = `'${Package}\t${Version}\t${Architecture}\t${source:Package}\t${source:Version}\n'`
)

// buildScript returns the script that runs on the finished root, which is its first argument.
func buildScript(p Plan) string {
	pruned, screen := prunedModules, ""
	if p.Screen {
		// Intel's graphics driver depends on two modules in drivers/media.
		pruned = slices.DeleteFunc(slices.Clone(pruned), func(m string) bool { return m == "drivers/media" })
		screen = screenScript
	}
	return `#!/bin/sh
# Runs on the root before it is packed. Written by mkimage.
set -eu
root=$1
export DEBIAN_FRONTEND=noninteractive
mkdir -p "$root/` + buildDir + `"
chroot "$root" systemd-sysusers
` + screen + `for m in ` + strings.Join(pruned, " ") + `; do
	rm -rf "$root"/usr/lib/modules/*/kernel/$m
done
for k in "$root"/usr/lib/modules/*; do
	chroot "$root" depmod "${k##*/}"
	# With a fixed time, an unchanged initrd keeps its hash and is not downloaded again.
	SOURCE_DATE_EPOCH=1000000000 INITRD=Yes chroot "$root" update-initramfs -c -k "${k##*/}"
	mv "$root/boot/initrd.img-${k##*/}" "$root/` + buildDir + `/initrd.img"
	cp "$root/boot/vmlinuz-${k##*/}" "$root/` + buildDir + `/vmlinuz"
done
chroot "$root" ` + listPackages + ` > "$root/` + buildDir + `/packages.tsv"
cp "$root/var/lib/dpkg/status" "$root/` + buildDir + `/status"
# What comes after this list is for the loaders only and does not stay.
(cd "$root" && find . -xdev -printf '%P\n') > "$root/` + buildDir + `/files"
chroot "$root" apt-get install -y -qq --no-install-recommends ` + loaderPackages + `
chroot "$root" ` + listPackages + ` ` + loaderPackages + ` > "$root/` + buildDir + `/loader.tsv"
` + grubCommands() + `
`
}

// run runs a tool with the plan's timestamp and the C locale. Its output goes to the log, and
// the end of it is included in the error.
func (b *builder) run(ctx context.Context, in io.Reader, out io.Writer, env []string, name string, args ...string) error {
	c := exec.CommandContext(ctx, name, args...)
	tail := &tailWriter{}
	c.Stdin, c.Stdout, c.Stderr = in, io.MultiWriter(b.log, tail), io.MultiWriter(b.log, tail)
	if out != nil {
		c.Stdout = out
	}
	c.Env = append(os.Environ(), "SOURCE_DATE_EPOCH="+b.plan.epoch(), "E2FSPROGS_FAKE_TIME="+b.plan.epoch(), "LC_ALL=C.UTF-8", "TZ=UTC",
		"PATH="+os.Getenv("PATH")+":/usr/sbin:/sbin")
	c.Env = append(c.Env, env...)
	if err := c.Run(); err != nil {
		return fmt.Errorf("%s: %w: %s", name, err, strings.TrimSpace(tail.String()))
	}
	return nil
}

// tailWriter keeps the end of a tool's output.
type tailWriter struct{ b []byte }

func (t *tailWriter) Write(p []byte) (int, error) {
	t.b = append(t.b, p...)
	if len(t.b) > 4096 {
		t.b = append([]byte(nil), t.b[len(t.b)-2048:]...)
	}
	return len(p), nil
}

func (t *tailWriter) String() string { return string(t.b) }
