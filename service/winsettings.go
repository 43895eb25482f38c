package service

import (
	"crypto/sha1"
	"encoding/binary"
	"fmt"
	"strings"
	"time"
	"unicode/utf16"
)

// WindowsSettings is the service definition that Install registers on Windows. It has no
// dependencies: a station works without a network, and a missing dependency would prevent the start.
type WindowsSettings struct {
	Name         string        `json:"name"`
	DisplayName  string        `json:"display_name"`
	Description  string        `json:"description"`
	Program      string        `json:"program"`
	Arguments    []string      `json:"arguments"`
	Account      string        `json:"account"`
	StartType    string        `json:"start_type"`
	RestartAfter time.Duration `json:"restart_after"`
	ResetAfter   time.Duration `json:"reset_after"`
	PreShutdown  time.Duration `json:"pre_shutdown"`
	Directories  []string      `json:"directories"` // restricted to administrators and the service
	Access       string        `json:"access"`      // ACL of these directories, as SDDL
}

// Values of WindowsSettings.StartType.
const (
	startAtOnce  = "automatic"
	startDelayed = "automatic, delayed"
)

// Windows returns the settings that Install registers on Windows. It has no side effects.
func Windows(c Config) WindowsSettings {
	start := startAtOnce
	if c.Hub { // a hub node is of no use before the network is up
		start = startDelayed
	}
	return WindowsSettings{
		Name:         c.Name(),
		DisplayName:  c.title(),
		Description:  "Giữ sổ dân số của xã và phục vụ các trang trong mạng nội bộ. / Keeps the commune's population register and serves its pages on the local network.",
		Program:      c.Program,
		Arguments:    c.launcherArgs(true),
		Account:      `NT SERVICE\` + c.Name(),
		StartType:    start,
		RestartAfter: 2 * time.Second,
		ResetAfter:   24 * time.Hour,
		PreShutdown:  30 * time.Second,
		Directories:  []string{string(c.Base), c.Base.Keys()},
		Access:       access(c.Name()),
	}
}

// access returns an ACL that grants full access to the system, administrators and the service
// only. By default every user can read %ProgramData%.
func access(name string) string {
	return "D:P(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)(A;OICI;FA;;;" + serviceSID(name) + ")"
}

// serviceSID returns the SID of a service's virtual account, as "sc showsid" prints it:
// S-1-5-80 followed by the SHA-1 of the upper-case UTF-16 name as five little-endian numbers.
func serviceSID(name string) string {
	var b []byte
	for _, u := range utf16.Encode([]rune(strings.ToUpper(name))) {
		b = binary.LittleEndian.AppendUint16(b, u)
	}
	sum := sha1.Sum(b)
	sid := "S-1-5-80"
	for i := 0; i < len(sum); i += 4 {
		sid += fmt.Sprintf("-%d", binary.LittleEndian.Uint32(sum[i:]))
	}
	return sid
}

// String formats the settings for display.
func (w WindowsSettings) String() string {
	var b strings.Builder
	line := func(what, value string) { fmt.Fprintf(&b, "%-14s %s\n", what, value) }
	line("service", w.Name)
	line("display name", w.DisplayName)
	line("description", w.Description)
	line("command", windowsCommand(w.Program, w.Arguments))
	line("account", w.Account)
	line("start", w.StartType)
	line("recovery", fmt.Sprintf("restart after %s, on crashes and on error exits; failure count reset after %s", w.RestartAfter, w.ResetAfter))
	line("shutdown", fmt.Sprintf("notified before other services, %s to stop", w.PreShutdown))
	for _, d := range w.Directories {
		line("directory", d)
	}
	line("access", w.Access)
	return b.String()
}

// windowsCommand returns the command line as the service manager stores it. Config.check rules
// out a trailing backslash, which would escape the quote.
func windowsCommand(program string, args []string) string {
	words := append([]string{program}, args...)
	for i, w := range words {
		if w == "" || strings.ContainsAny(w, " \t") {
			words[i] = `"` + w + `"`
		}
	}
	return strings.Join(words, " ")
}
