package service

import (
	"fmt"
	"path/filepath"
	"strings"
)

// unitMark is the first line of every unit that tramxa writes. Install and Uninstall change
// only units that have it.
const unitMark = "# tramxa unit, version 1"

// Unit returns the service's systemd unit, for Install and for packages. The result depends
// only on c. The error wraps ErrBadConfig unless c has a valid Base and Program.
func Unit(c Config) (string, error) {
	if err := c.check(); err != nil {
		return "", err
	}
	exec := []string{c.Program}
	exec = append(exec, c.launcherArgs(false)...)
	for i, word := range exec {
		exec[i] = quoteUnit(word)
	}
	memory, mounts := stationMemory, ""
	if c.Hub {
		memory = hubMemory
		// Clevis opens a hub's volume over the network, later than local-fs.target.
		mounts = "\nRequiresMountsFor=" + quoteUnit(string(c.Base))
	}
	state := c.state()
	if !c.Hub {
		state += unlockedKeys
	}
	return strings.NewReplacer(
		"@MARK@", unitMark,
		"@TITLE@", c.title(),
		"@EXEC@", strings.Join(exec, " "),
		"@BASE@", quoteUnit(string(c.Base)),
		"@KEYS@", quoteUnit(c.Base.Keys()),
		"@USER@", User,
		"@NAME@", c.Name(),
		"@STATE@", state,
		"@MEMORY@", memory,
		"@MOUNTS@", mounts,
	).Replace(unitText), nil
}

// Memory limits as a percentage of RAM. GOMEMLIMIT keeps a station below 256 MB; the rest is
// for mapped files and dirty pages. A hub has a dedicated machine.
const (
	stationMemory = "MemoryHigh=40%\nMemoryMax=50%"
	hubMemory     = "MemoryHigh=70%\nMemoryMax=80%"
)

// unlockedKeys provides the directory of package volatile.
const unlockedKeys = `
# The key of an unlocked station outlives the service, but not a reboot.
RuntimeDirectory=tramxa-keys
RuntimeDirectoryMode=0700
RuntimeDirectoryPreserve=yes`

// state returns the unit settings that make the base and key directories writable. Under
// /var/lib systemd creates and owns them; elsewhere Install creates them.
func (c Config) state() string {
	base := string(c.Base)
	if rel, err := filepath.Rel("/var/lib", base); err == nil && rel != "." && !strings.HasPrefix(rel, "..") && !strings.ContainsAny(rel, " \\:") {
		return fmt.Sprintf("StateDirectory=%s %s-keys\nStateDirectoryMode=0700", rel, rel)
	}
	return fmt.Sprintf("ReadWritePaths=%s %s", quoteUnit(base), quoteUnit(c.Base.Keys()))
}

// quoteUnit quotes one word as in systemd.syntax(7). Config.check has already rejected quotes,
// variables and specifiers.
func quoteUnit(word string) string {
	escaped := strings.ReplaceAll(word, `\`, `\\`)
	if strings.ContainsAny(word, " ;\\") {
		return `"` + escaped + `"`
	}
	return escaped
}

const unitText = `@MARK@
# Written by 'tramxa service install' or by the package. Changes of your own
# belong in a drop-in, which updates leave alone: systemctl edit @NAME@

[Unit]
Description=@TITLE@
After=network.target local-fs.target@MOUNTS@
Wants=tramxa-smart.timer
# A station has nobody beside it: starting again is never given up.
StartLimitIntervalSec=0

[Service]
ExecStart=@EXEC@
# What root has written there, with a verb of tramxa on a stopped service, is
# given to the service: it would not start on files that it cannot read.
ExecStartPre=-+/usr/bin/find @BASE@ @KEYS@ -xdev ! -user @USER@ -execdir /usr/bin/chown -h @USER@:@USER@ {} +
User=@USER@
Group=@USER@

# The launcher says READY when the program serves, and asks for more time
# (EXTEND_TIMEOUT_USEC) each time the program tells how far it has come, so a long
# refold is no failure and a hanging start is one. The watchdog is fed only while
# journal, view and pages answer.
Type=notify
NotifyAccess=main
TimeoutStartSec=90
WatchdogSec=60
Restart=always
RestartSec=2
# The launcher is told first and stops the program by its standard input within
# 25 s; whatever is left after that is ended.
KillMode=mixed
TimeoutStopSec=30
# Memory running out ends the program, which the launcher starts again, and other
# programs of the PC before it.
OOMPolicy=continue
OOMScoreAdjust=-200
@MEMORY@
TasksMax=512
LimitNOFILE=65536
LimitCORE=0

# Data, and keys beside them; sticks and second disks for backups and updates.
@STATE@
ReadWritePaths=-/run/tramxa/sticks -/media -/run/media -/mnt
UMask=0077

# Everything else is closed. /proc stays readable in its general part: the
# station fits itself to the memory and the processor of the machine.
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes
PrivateDevices=yes
PrivateUsers=yes
PrivateIPC=yes
ProtectProc=invisible
ProtectClock=yes
ProtectHostname=yes
ProtectControlGroups=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
NoNewPrivileges=yes
CapabilityBoundingSet=
AmbientCapabilities=
RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
LockPersonality=yes
MemoryDenyWriteExecute=yes
RemoveIPC=yes
KeyringMode=private
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallFilter=~@privileged @resources
SystemCallErrorNumber=EPERM

[Install]
WantedBy=multi-user.target
`

// Sysusers returns the sysusers.d(5) line that creates the service user, for Install and for packages.
func Sysusers() string {
	return fmt.Sprintf("u %s - \"tramxa station\" /var/lib/tramxa /usr/sbin/nologin\n", User)
}
