package replicationtest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"runtime"
	"sync"
	"syscall"
	"testing"
	"time"
)

// Timeout is a generous limit for any operation of a healthy hub on a busy machine. It exists
// only to end a hang.
const Timeout = 3 * time.Minute

const loopback = "127.0.0.1"

// The range of ports for these tests. Ports 20000 to 29999 belong to the emulators of
// images/boottest/vm.go and to wine in service/servicetest, which run concurrently and choose a
// port some time before they bind it.
const firstPort, ports = 10_000, 10_000

// usedAddrs holds the addresses that this process has handed out. None is handed out twice, so
// a test may close a listener and reopen it.
var usedAddrs struct {
	sync.Mutex
	addresses map[string]bool
}

func claimAddr(address string) bool {
	usedAddrs.Lock()
	defer usedAddrs.Unlock()
	if usedAddrs.addresses == nil {
		usedAddrs.addresses = map[string]bool{}
	}
	fresh := !usedAddrs.addresses[address]
	usedAddrs.addresses[address] = true
	return fresh
}

// ownHost returns a loopback address unique to this process, if the system has several. Tests
// of other packages then cannot take the ports of a killed node.
var ownHost = sync.OnceValue(func() string {
	pid := os.Getpid()
	host := fmt.Sprintf("127.%d.%d.%d", 1+pid>>16&0x7f, pid>>8&0xff, pid&0xff)
	l, err := net.Listen("tcp", host+":0")
	if err != nil {
		return loopback
	}
	_ = l.Close() // only a probe
	return host
})

// Listen opens a loopback listener on a port below the ephemeral range (from 32768 on Linux,
// 49152 on Windows), so that outgoing connections cannot take the port after it is closed.
func Listen() (net.Listener, error) { return listen(loopback) }

func listen(host string) (net.Listener, error) {
	err := errors.New("no unused test port was found")
	for range 100 {
		address := fmt.Sprintf("%s:%d", host, firstPort+rand.IntN(ports))
		if !claimAddr(address) {
			continue
		}
		var l net.Listener
		if l, err = net.Listen("tcp", address); err == nil {
			return l, nil
		}
	}
	return nil, err
}

// FreeAddress returns an unused loopback address.
func FreeAddress(t testing.TB) string {
	t.Helper()
	return freeAddr(t, loopback)
}

func freeAddr(t testing.TB, host string) string {
	t.Helper()
	// A child that is forked during the probe would hold the port until it calls exec.
	if runtime.GOOS == "linux" { // elsewhere package net may take this lock itself
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
	l, err := listen(host)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().String()
}
