package service

import (
	"strings"
	"testing"
)

// TestServiceSID compares with the well-known SID of Windows Modules Installer.
func TestServiceSID(t *testing.T) {
	want := "S-1-5-80-956008885-3418522649-1831038044-1853292631-2271478464"
	if got := serviceSID("TrustedInstaller"); got != want {
		t.Errorf("got %s", got)
	}
	if serviceSID("Tramxa") != serviceSID("tramxa") {
		t.Error("the names of services have no case")
	}
}

func TestWindowsSettings(t *testing.T) {
	c := Config{Base: `C:\ProgramData\tramxa`, Program: `C:\Program Files\tramxa\tramxa.exe`}
	w := Windows(c)
	text := w.String()
	for _, want := range []string{
		`"C:\Program Files\tramxa\tramxa.exe" service run --service --base C:\ProgramData\tramxa`,
		`NT SERVICE\tramxa`, " automatic\n", "restart after 2s, on crashes and on error exits",
		`C:\ProgramData\tramxa-keys`, "D:P(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)(A;OICI;FA;;;S-1-5-80-",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in:\n%s", want, text)
		}
	}
	if got, want := Windows(Config{Hub: true}).StartType, "automatic, delayed"; got != want {
		t.Errorf("hub: got start %q, want %q", got, want)
	}
	if strings.Contains(w.Access, ";;;BU)") || strings.Contains(w.Access, ";;;WD)") {
		t.Errorf("other users may read: %s", w.Access)
	}
}
