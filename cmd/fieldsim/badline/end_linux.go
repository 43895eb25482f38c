package badline

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"
)

// End is one of the link's two network namespaces.
type End struct {
	jobs   chan func()
	device *os.File // TUN device: writes are delivered to the namespace, reads return its packets
}

func newEnd(own, other string) (*End, error) {
	e := &End{jobs: make(chan func())}
	made := make(chan error)
	go func() {
		// Never unlocked: the thread exits with this goroutine, which ends the namespace and
		// the programs started in it.
		runtime.LockOSThread()
		err := e.enterNamespace(own, other)
		made <- err
		if err == nil {
			for job := range e.jobs {
				job()
			}
		}
	}()
	if err := <-made; err != nil {
		return nil, err
	}
	return e, nil
}

// enterNamespace moves the thread into a new network namespace and creates the TUN device.
func (e *End) enterNamespace(own, other string) error {
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		return fmt.Errorf("cannot create a network namespace (%w): run as root, or under 'unshare -Ur'", err)
	}
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_CLOEXEC|unix.O_NONBLOCK, 0)
	if err != nil {
		return fmt.Errorf("the simulated link needs access to /dev/net/tun: %w", err)
	}
	if err := configure(fd, own, other); err != nil {
		unix.Close(fd)
		return fmt.Errorf("configure the TUN device: %w", err)
	}
	e.device = os.NewFile(uintptr(fd), "line") // only after configuring, or the poller never wakes
	return nil
}

// configure names the TUN device, sets both addresses, and brings it and the loopback up.
func configure(tun int, own, other string) error {
	line, err := unix.NewIfreq("line")
	if err != nil {
		return err
	}
	line.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	if err := unix.IoctlIfreq(tun, unix.TUNSETIFF, line); err != nil {
		return err
	}
	s, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(s)
	if err := address(s, line, unix.SIOCSIFADDR, own); err != nil {
		return err
	}
	if err := address(s, line, unix.SIOCSIFDSTADDR, other); err != nil {
		return err
	}
	loopback, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	for _, device := range []*unix.Ifreq{line, loopback} {
		device.SetUint16(unix.IFF_UP | unix.IFF_RUNNING)
		if err := unix.IoctlIfreq(s, unix.SIOCSIFFLAGS, device); err != nil {
			return err
		}
	}
	return nil
}

func address(socket int, device *unix.Ifreq, request uint, a string) error {
	if err := device.SetInet4Addr(net.ParseIP(a).To4()); err != nil {
		return err
	}
	return unix.IoctlIfreq(socket, request, device)
}

// do runs f on the namespace's thread. Calls are serialized.
func (e *End) do(f func()) {
	done := make(chan struct{})
	e.jobs <- func() { defer close(done); f() }
	<-done
}

// Listen listens on a TCP address in the namespace.
func (e *End) Listen(address string) (ln net.Listener, err error) {
	e.do(func() { ln, err = net.Listen("tcp4", address) })
	return ln, err
}

// Dial connects to address from inside the namespace.
func (e *End) Dial(ctx context.Context, network, address string) (c net.Conn, err error) {
	e.do(func() { c, err = new(net.Dialer).DialContext(ctx, network, address) })
	return c, err
}

// Start starts cmd in the namespace. The command is killed when this process exits.
func (e *End) Start(cmd *exec.Cmd) (err error) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	e.do(func() { err = cmd.Start() })
	return err
}

// inject delivers a packet to the namespace. A full or closed device drops it.
func (e *End) inject(b []byte) { _, _ = e.device.Write(b) }

func (e *End) close() {
	close(e.jobs)
	e.device.Close()
}
