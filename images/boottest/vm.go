package boottest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// VM is one emulated PC.
type VM struct {
	cmd     *exec.Cmd
	monitor io.Writer // takes commands for the emulator
	done    chan error
	serial  string
	began   time.Time
	HTTPS   string // host:port of the station's pages
	SSH     string // SSH port on the host
	Key     string // private key for SSH
	shell   bool   // the SSH server has responded
}

// PC describes the machine to emulate.
type PC struct {
	Disks    []string // images of internal disks
	BootUSB  string   // image of a USB drive to boot from; "": boot the first disk
	DataUSB  string   // image of a USB drive that is attached but not booted
	Firmware string   // bios, uefi, uefi32, secureboot (with Microsoft's keys)
	Memory   int      // MB; 0: 1024
	Dir      string   // for the serial log and the firmware's variables
	Key      string
	Clock    string // initial hardware clock, such as 2002-01-01 for a dead battery; "": correct
}

var firmwares = []string{"/usr/share/OVMF/OVMF_CODE_4M.fd", "/usr/share/OVMF/OVMF_CODE.fd"}

// Firmware32 is the path of the 32-bit UEFI firmware, as used by some tablets and netbooks with
// 64-bit processors.
const Firmware32 = "/usr/share/OVMF/OVMF32_CODE_4M.secboot.fd"

// Firmware returns the path of the emulator's UEFI firmware, or "" if it is not installed.
func Firmware() string {
	for _, f := range firmwares {
		if _, err := os.Stat(f); err == nil {
			return f
		}
	}
	return ""
}

// The emulators' port range. It avoids ephemeral ports (32768 and up) and those of
// replication/replicationtest (10000 to 19999), whose tests run concurrently.
const firstPort, ports = 20_000, 10_000

// freePort returns an unused port from that range.
func freePort() (port string, err error) {
	for range 100 {
		var l net.Listener
		port = strconv.Itoa(firstPort + rand.IntN(ports))
		if l, err = net.Listen("tcp", "127.0.0.1:"+port); err == nil {
			return port, l.Close()
		}
	}
	return "", err
}

// smmFirmware returns the QEMU arguments for a firmware that needs SMM and a writable variable
// store. A new store in dir is a copy of the file template.
func smmFirmware(dir, code, template string) (args []string, err error) {
	vars := filepath.Join(dir, template)
	if _, err = os.Stat(vars); err != nil {
		var b []byte
		if b, err = os.ReadFile(filepath.Join(filepath.Dir(code), template)); err == nil {
			err = os.WriteFile(vars, b, 0o600)
		}
	}
	return []string{"-machine", "q35,smm=on", "-global", "driver=cfi.pflash01,property=secure,value=on",
		"-drive", "if=pflash,format=raw,unit=0,readonly=on,file=" + code, "-drive", "if=pflash,format=raw,unit=1,file=" + vars}, err
}

// Start boots the PC. It uses one processor and no acceleration, which behaves the same on
// every host and avoids SMP stalls under load.
func (pc PC) Start(ctx context.Context) (*VM, error) {
	web, err := freePort()
	if err != nil {
		return nil, err
	}
	ssh := web
	for ssh == web {
		if ssh, err = freePort(); err != nil {
			return nil, err
		}
	}
	if pc.Memory == 0 {
		pc.Memory = 1024
	}
	v := &VM{serial: filepath.Join(pc.Dir, fmt.Sprintf("serial-%d.log", time.Now().UnixNano())), HTTPS: "127.0.0.1:" + web, SSH: ssh, Key: pc.Key, began: time.Now(), done: make(chan error, 1)}
	args := []string{"-accel", "tcg", "-smp", "1", "-m", fmt.Sprint(pc.Memory), "-display", "none", "-serial", "file:" + v.serial, "-monitor", "stdio",
		"-netdev", fmt.Sprintf("user,id=n,restrict=on,hostfwd=tcp:127.0.0.1:%s-:443,hostfwd=tcp:127.0.0.1:%s-:22", web, ssh), "-device", "e1000,netdev=n"}
	for _, d := range pc.Disks {
		args = append(args, "-drive", "file="+d+",format=raw,if=ide,cache=writeback")
	}
	if pc.BootUSB != "" || pc.DataUSB != "" {
		args = append(args, "-device", "qemu-xhci")
	}
	if pc.BootUSB != "" {
		args = append(args, "-drive", "file="+pc.BootUSB+",format=raw,if=none,id=stick,cache=writeback",
			"-device", "usb-storage,id=boot,drive=stick,bootindex=0")
	}
	if pc.DataUSB != "" {
		args = append(args, "-drive", "file="+pc.DataUSB+",format=raw,if=none,id=plugged,cache=writeback",
			"-device", "usb-storage,drive=plugged,removable=on")
	}
	var more []string
	switch pc.Firmware {
	case "uefi":
		more = []string{"-drive", "if=pflash,format=raw,unit=0,readonly=on,file=" + Firmware()}
	case "uefi32":
		more, err = smmFirmware(pc.Dir, Firmware32, "OVMF32_VARS_4M.fd")
	case "secureboot":
		more, err = smmFirmware(pc.Dir, "/usr/share/OVMF/OVMF_CODE_4M.secboot.fd", "OVMF_VARS_4M.ms.fd")
	}
	if err != nil {
		return nil, err
	}
	args = append(args, more...)
	if pc.Clock != "" {
		args = append(args, "-rtc", "base="+pc.Clock)
	}
	v.cmd = exec.CommandContext(ctx, "qemu-system-x86_64", args...)
	var problems bytes.Buffer
	v.cmd.Stderr = &problems
	if v.monitor, err = v.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	if err := v.cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		err := v.cmd.Wait()
		if err != nil && problems.Len() > 0 {
			err = fmt.Errorf("%w: %s", err, problems.String())
		}
		v.done <- err
		close(v.done)
	}()
	return v, nil
}

// PowerOff kills the emulator, like a power cut.
func (v *VM) PowerOff() {
	_ = v.cmd.Process.Kill()
	<-v.done
}

// PullBootUSB removes the USB drive that the machine booted from.
func (v *VM) PullBootUSB() { fmt.Fprintln(v.monitor, "device_del boot") }

// PressPower presses the power button briefly.
func (v *VM) PressPower() { fmt.Fprintln(v.monitor, "system_powerdown") }

// Wait waits up to timeout for the machine to power itself off.
func (v *VM) Wait(timeout time.Duration) error {
	select {
	case err := <-v.done:
		return err
	case <-time.After(timeout):
		return fmt.Errorf("still on after %v", timeout)
	}
}

// Age returns the time since the machine was started.
func (v *VM) Age() time.Duration { return time.Since(v.began) }

// Console returns the serial console output so far.
func (v *VM) Console() string {
	b, _ := os.ReadFile(v.serial)
	return string(b)
}

// Await waits until the serial console output matches the regular expression what, and returns
// the submatches. Output arrives one character at a time, so a pattern must not end with an
// open-ended group.
func (v *VM) Await(what string, timeout time.Duration) ([]string, error) {
	re := regexp.MustCompile(what)
	for end := time.Now().Add(timeout); time.Now().Before(end); time.Sleep(300 * time.Millisecond) {
		if m := re.FindStringSubmatch(v.Console()); m != nil {
			return m, nil
		}
		select {
		case err, open := <-v.done:
			if open {
				return nil, fmt.Errorf("the machine powered off: %w", err)
			}
			return nil, errors.New("the machine is off")
		default:
		}
	}
	said := strings.Map(func(r rune) rune {
		if r < ' ' && r != '\n' {
			return -1
		}
		return r
	}, v.Console())
	return nil, fmt.Errorf("no %q within %v; the serial console ends with: %s", what, timeout, said[max(0, len(said)-600):])
}

// Shell returns a command that runs in the machine over SSH. The SSH server may start after the
// station, so the first call waits up to 20 minutes for it.
func (v *VM) Shell(ctx context.Context, stdin string, command string) *exec.Cmd {
	for end := time.Now().Add(20 * time.Minute); !v.shell && ctx.Err() == nil && time.Now().Before(end); {
		if v.shell = answersSSH(ctx, "127.0.0.1:"+v.SSH); !v.shell {
			time.Sleep(time.Second)
		}
	}
	c := exec.CommandContext(ctx, "ssh", "-q", "-o", "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null", "-o", "ConnectTimeout=600",
		"-o", "BatchMode=yes", "-i", v.Key, "-p", v.SSH, "root@127.0.0.1", command)
	if stdin != "" {
		c.Stdin = strings.NewReader(stdin)
	}
	return c
}

// answersSSH reports whether an SSH server responds at the address. Connecting is not enough,
// because the emulator accepts every connection.
func answersSSH(ctx context.Context, at string) bool {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", at)
	if err != nil {
		return false
	}
	defer c.Close()
	_ = c.SetReadDeadline(time.Now().Add(2 * time.Minute))
	hello := make([]byte, 4)
	_, err = io.ReadFull(c, hello)
	return err == nil && string(hello) == "SSH-"
}
