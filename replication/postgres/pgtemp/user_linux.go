package pgtemp

import (
	"os"
	"syscall"
)

// unprivileged returns the process attributes for running PostgreSQL in dir. PostgreSQL refuses
// to run as root, so for root it selects the user nobody and gives it dir. The server exits
// with this process.
func unprivileged(dir string) (*syscall.SysProcAttr, error) {
	const nobody = 65534
	as := &syscall.SysProcAttr{Pdeathsig: syscall.SIGQUIT}
	if os.Geteuid() != 0 {
		return as, nil
	}
	as.Credential = &syscall.Credential{Uid: nobody, Gid: nobody}
	return as, os.Chown(dir, nobody, nobody)
}
