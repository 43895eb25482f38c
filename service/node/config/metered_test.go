package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestMeteredIsChangedInPlace checks that SetMetered changes nothing else, whatever the file's layout.
func TestMeteredIsChangedInPlace(t *testing.T) {
	for name, text := range map[string]string{
		"as written by init": "[station]\n# file with the station's keys\nkey = 'k'\nlisten = '127.0.0.1:0'\n# the line costs by volume\nmetered = true\n",
		"without the line":   "# the technician's note\n[station]\nkey = 'k'\nlisten = '127.0.0.1:0'\n",
		"from Windows":       "[station]\r\nkey = 'k'\r\nlisten = '127.0.0.1:0'\r\nmetered = false\r\n",
		"in one line":        "station = {key = 'k', listen = '127.0.0.1:0'}\n",
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if err := os.WriteFile(filepath.Join(dir, FileName), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			for _, metered := range []bool{true, false, true} {
				if err := SetMetered(dir, metered); err != nil {
					t.Fatal(err)
				}
				c, err := ReadStation(dir)
				if err != nil || c.Metered != metered || c.Key != "k" || c.Listen != "127.0.0.1:0" {
					t.Fatalf("%+v, %v", c, err)
				}
			}
			got, err := os.ReadFile(filepath.Join(dir, FileName))
			if err != nil || strings.Contains(text, "note") && !strings.Contains(string(got), "# the technician's note\n") {
				t.Errorf("%s, %v", got, err)
			}
		})
	}
	t.Setenv("TRAMXA_METERED", "true")
	if err := SetMetered(t.TempDir(), false); err == nil || !strings.Contains(err.Error(), "TRAMXA_METERED") {
		t.Errorf("a variable that wins over the file is not named: %v", err)
	}
}
