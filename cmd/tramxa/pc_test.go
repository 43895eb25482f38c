//go:build linux

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/lib/vfs"
	"tramxa/service/machine"
	"tramxa/service/node/cliout"
	"tramxa/service/node/pc"
)

// TestPageReportsUSBBridgeWithoutSMART replays smartctl output in which the service lacks
// permission and the privileged job finds a USB bridge.
func TestPageReportsUSBBridgeWithoutSMART(t *testing.T) {
	recorded := filepath.Join(moduleRoot(t), "service", "machine", "testdata", "smart")
	bin := t.TempDir()
	script := "#!/bin/sh\ncat '" + filepath.Join(recorded, "refused.json") + "'\nexit 2\n"
	noError(t, os.WriteFile(filepath.Join(bin, "smartctl"), []byte(script), 0o755))
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))

	p, err := pc.Open(t.TempDir(), machine.Facts{Disk: machine.Disk{Device: os.DevNull}}, cliout.NewLogger(nil, 0))
	noError(t, err)
	p.SmartPath = filepath.Join(t.TempDir(), "smart.json")
	page := func() string {
		p.Smart, p.SmartTime = machine.Smart{}, time.Time{}
		var b strings.Builder
		for _, s := range p.HealthSections(t.Context()) {
			for _, r := range s.Rows {
				b.WriteString(r.Label.Vi + ": " + r.Value.Vi + "\n")
			}
		}
		return b.String()
	}
	noRights, bridge := machine.Localize("vi", "smart.norights", nil), machine.Localize("vi", "smart.usb", nil)
	if text := page(); !strings.Contains(text, noRights) {
		t.Errorf("without the job the page says\n%s", text)
	}
	b, err := os.ReadFile(filepath.Join(recorded, "usb-bridge.json"))
	noError(t, err)
	s, err := machine.ParseSmart(b)
	noError(t, err)
	noError(t, machine.SaveSmart(vfs.OS, p.SmartPath, s))
	if text := page(); !strings.Contains(text, bridge) || strings.Contains(text, noRights) {
		t.Errorf("with the job's answer the page says\n%s", text)
	}
}
