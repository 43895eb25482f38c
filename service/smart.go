package service

import "strings"

// SmartTimer is the systemd timer that reads the disk's SMART data once a day as root, because
// the service has no access to devices.
const SmartTimer = "tramxa-smart.timer"

// SmartUnits returns the SMART timer and its service by file name, for packages and images. The
// tramxa unit pulls in the timer. The error wraps ErrBadConfig unless c has a valid Program and
// Base.
func SmartUnits(c Config) (map[string]string, error) {
	if err := c.check(); err != nil {
		return nil, err
	}
	fill := strings.NewReplacer("@MARK@", unitMark, "@EXEC@", quoteUnit(c.Program), "@BASE@", quoteUnit(string(c.Base)))
	return map[string]string{
		SmartTimer:             fill.Replace(smartTimer),
		"tramxa-smart.service": fill.Replace(smartJob),
	}, nil
}

const smartTimer = `@MARK@
[Unit]
Description=tramxa - hoi suc khoe o dia moi ngay (daily question to the disks)

[Timer]
OnBootSec=3min
OnUnitActiveSec=1d
AccuracySec=10min
`

// smartJob preserves its runtime directory, so that the service can read the result there but
// not write it.
const smartJob = `@MARK@
[Unit]
Description=tramxa - suc khoe o dia (health of the disks)

[Service]
Type=oneshot
ExecStart=@EXEC@ machine smart --dir @BASE@ --out /run/tramxa/smart.json
RuntimeDirectory=tramxa
RuntimeDirectoryMode=0755
RuntimeDirectoryPreserve=yes
TimeoutStartSec=2min
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes
PrivateNetwork=yes
NoNewPrivileges=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectControlGroups=yes
RestrictRealtime=yes
MemoryMax=128M
Nice=10
IOSchedulingClass=idle
`
