package feedtest

import (
	"os"
	"syscall"
)

// unprivileged says how to run PostgreSQL in dir. It refuses to run as root, so root gives
// the folder to nobody. The server ends with this process.
func unprivileged(dir string) (*syscall.SysProcAttr, error) {
	const nobody = 65534
	as := &syscall.SysProcAttr{Pdeathsig: syscall.SIGQUIT}
	if os.Geteuid() != 0 {
		return as, nil
	}
	as.Credential = &syscall.Credential{Uid: nobody, Gid: nobody}
	return as, os.Chown(dir, nobody, nobody)
}
