//go:build e2e && linux

package servicetest

import (
	"regexp"
	"strings"
	"testing"
)

const headPassword = "gao trang nuoc trong"

var recoveryCode = regexp.MustCompile(`[A-Z2-9]{5}(-[A-Z2-9]{5}){4}`)

// lockSteps locks the running station, and leaves it unlocked. tramxa runs a command line with its input, and
// reboot clears the machine's memory.
func lockSteps(t *testing.T, tramxa func(in, line string) (int, string), reboot func()) {
	want := func(code int, text, in, line string) string {
		t.Helper()
		got, out := tramxa(in, line)
		if got != code || !strings.Contains(out, text) {
			t.Fatalf("%s: got %d and %q, want %d and %q", line, got, out, code, text)
		}
		return out
	}
	want(0, "", headPassword, "station user add truong --name Mai --role head")
	want(0, "lock: on", recoveryCode.FindString(want(0, "", "", "backup code")), "station lock on --same-disk")
	want(0, "", "", "service restart")
	want(0, "lock: on", "", "station lock")

	want(0, "", "", "service stop")
	reboot()
	want(1, "the station is locked", "", "station status")
	want(0, "", "", "service start")
	want(1, "the station is locked", "", "station status")
	want(0, "unlocked", headPassword, "station unlock truong")
	want(0, "", "", "station backup now")

	// The service finds the key that an administrator has unlocked.
	want(0, "", "", "service stop")
	reboot()
	want(0, "unlocked", headPassword, "station unlock truong")
	want(0, "", "", "service start")
	want(0, "lock: on", "", "station lock")
}

func locked(t *testing.T, c *container) {
	lockSteps(t, func(in, line string) (int, string) { return c.code("sh", "-c", `echo "$0" | tramxa `+line, in) },
		func() { c.run("sh", "-c", "rm /run/tramxa-keys/*") })
}

func wineLocked(t *testing.T, w *windows) {
	const key = `HKLM\SOFTWARE\tramxa-keys\volatile`
	lockSteps(t, func(in, line string) (int, string) {
		typing := *w
		typing.input = in
		code, out := typing.tramxa(strings.Fields(line)...)
		if strings.HasSuffix(line, "start") {
			eventually(t, "the station is ready", func() bool { return w.answers() && strings.HasPrefix(w.status().Text, "running ") })
		}
		return code, out
	}, func() {
		if code, _ := w.wine("reg", "add", key+`\stored`, "/f", "/reg:64"); code == 0 { // a volatile key refuses a stored subkey
			t.Error("got a key that Windows stores, want a volatile one")
		}
		if code, out := w.wine("reg", "delete", key, "/f", "/reg:64"); code != 0 {
			t.Fatalf("got %d: %s, want the key deleted", code, out)
		}
	})
}
