package service

import (
	"fmt"
	"net"
	"os"
	"strings"
	"time"
)

// Notify sends a state update to the service manager, as NAME=value lines in the format of
// sd_notify(3). A nil Notify sends nothing.
type Notify func(state string)

// SystemdNotify returns a Notify that sends to NOTIFY_SOCKET, or nil if that is not set. Send
// errors are ignored, so that an unresponsive manager cannot stop the station.
func SystemdNotify() Notify {
	name := os.Getenv("NOTIFY_SOCKET")
	if name == "" || (name[0] != '/' && name[0] != '@') {
		return nil
	}
	return func(state string) {
		// Reconnect each time, because systemd reopens the socket when it re-executes after an upgrade.
		c, err := net.DialUnix("unixgram", nil, &net.UnixAddr{Name: name, Net: "unixgram"})
		if err != nil {
			return
		}
		defer c.Close()
		_ = c.SetWriteDeadline(time.Now().Add(time.Second))
		_, _ = c.Write([]byte(state))
	}
}

// send sends the lines unless n is nil.
func (n Notify) send(lines ...string) {
	if n != nil {
		n(strings.Join(lines, "\n"))
	}
}

// Lines of sd_notify(3).
const (
	sdReady    = "READY=1"
	sdWatchdog = "WATCHDOG=1"
	sdStopping = "STOPPING=1"
)

func sdStatus(text string) string { return "STATUS=" + cut(oneLine(text), 400) }

func sdExtend(d time.Duration) string { return fmt.Sprintf("EXTEND_TIMEOUT_USEC=%d", d.Microseconds()) }
