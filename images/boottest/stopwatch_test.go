//go:build e2e

package boottest

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/clock"
	"tramxa/localui/browsertest"
	"tramxa/replication/identity"
	"tramxa/service/seed"
)

// TestStopwatchFromUSB boots a USB drive with a prepared seed file and uses a real browser to
// get from setup to the first recorded birth. It prints the keys and clicks used, which must
// not exceed browsertest.MaxInputs. TRAMXA_SHOTS names a directory for screenshots.
//
//ci:boots
func TestStopwatchFromUSB(t *testing.T) {
	img, key := image(t)
	if key == "" {
		t.Skip("skipped: TRAMXA_KEY names no private key of the image")
	}
	if _, err := os.Stat(browsertest.Chromium); err != nil {
		t.Skip("skipped: no chromium here")
	}
	stick := copyOf(t, img)
	putSeed(t, stick)
	v := start(t, PC{Disks: []string{stick}, Key: key})
	m, err := v.Await(`tramxa: stage=setup .* code=(\S+)\s`, bootTimeout)
	if err != nil {
		t.Fatal(err)
	}
	up := v.Age()
	h := browsertest.Start(t, browsertest.Options{Timeout: 3 * time.Minute, Flags: []string{"--ignore-certificate-errors"}}).Open("https://" + v.HTTPS)
	h.AddManualStep("Khởi động từ USB", "F12 ArrowDown Enter", 3, 0)
	h.AddManualStep("Trình duyệt trên máy khác", "click, địa chỉ trên màn hình trạm, Enter", 1, 1)
	h.AddManualStep("Cảnh báo chứng chỉ", "Nâng cao, Tiếp tục", 0, 2) // this browser was told to take it
	now := time.Now().In(clock.Country)
	h.SetUpAndRecordBirth(browsertest.Walkthrough{
		Code: m[1], Groups: func() []string { return groupsOnPaper(t, v) },
		Born: now.Format("02/01/2006"), Shots: os.Getenv("TRAMXA_SHOTS"),
	})
	t.Logf("the setup asks %.0f s after the power came; from there to the first birth %.0f s with a machine's fingers", up.Seconds(), (v.Age() - up).Seconds())
	h.LogSteps()
	if sum := h.TotalInput(); sum.Keys+sum.Clicks > browsertest.MaxInputs {
		t.Errorf("%d clicks and keys, at most %d are wanted", sum.Keys+sum.Clicks, browsertest.MaxInputs)
	}
	if n := birthsOf(t, v, now.Format("2006-01")); n != 1 {
		t.Errorf("the report of the month has %d births", n)
	}
}

// putSeed writes the station's seed file to the boot partition.
func putSeed(t *testing.T, stick string) {
	t.Helper()
	hub := identity.Pin(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)).Public().(ed25519.PublicKey))
	b, err := seed.Seed{Language: "vi", Station: 135, Unit: "23764", Name: "Trạm y tế xã Ia Grai", Hub: []string{"hub1.example:8470"}, HubPin: hub.String()}.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "seed.toml")
	if err := os.WriteFile(file, b, 0o600); err != nil {
		t.Fatal(err)
	}
	mtool(t, nil, "mcopy", "-o", "-i", boot(stick), file, "::tramxa/seed.toml")
}

// groupsOnPaper returns the groups of the recovery code. It reads them from the machine instead
// of the printout.
func groupsOnPaper(t *testing.T, v *VM) []string {
	t.Helper()
	m := secretCode.FindStringSubmatch(inside(t, v, readSecret))
	if m == nil {
		t.Fatal("no recovery code in the machine")
	}
	return strings.Split(m[1], "-")
}

// birthsOf returns the number of births that the station reports for a month.
func birthsOf(t *testing.T, v *VM, period string) int {
	t.Helper()
	var report struct {
		Rows []struct {
			Formula string
			Value   int
		}
	}
	out := inside(t, v, "tramxa station report --dir /var/lib/tramxa/station --period "+period+" --json")
	if err := json.Unmarshal([]byte(out), &report); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, r := range report.Rows {
		if r.Formula == "births" {
			return r.Value
		}
	}
	t.Fatalf("no births in %s", out)
	return 0
}

// inside runs a command in the machine and returns its output.
func inside(t *testing.T, v *VM, command string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), bootTimeout)
	defer cancel()
	out, err := v.Shell(ctx, "", command).Output()
	if err != nil {
		t.Fatalf("%s: %v", command, err)
	}
	return string(out)
}
