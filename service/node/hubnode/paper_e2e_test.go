//go:build e2e

package hubnode

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tramxa/service/node/office/papercmd"
	"tramxa/service/node/process/op"
)

func TestPaperCommands(t *testing.T) {
	_, w := openWalk(t, nil)
	w.Login()
	w.Command("POST /v1/units", "Mã xã;Tên xã;Mã tỉnh\n23764;Xã Ia Grai;52\n23767;Xã Ia Hrung;52\n", "units.import")
	dir := t.TempDir()
	for _, name := range []string{"Ia Grai T3 2026.csv", "~$lock.csv", "other.csv"} {
		must(0, os.WriteFile(filepath.Join(dir, name), []byte("STT,Số lượng\n1,12\n1.1,7\n"), 0o600))
	}
	const march = "period=2026-03"
	for _, tt := range []struct {
		command, flags string
		args           []string
		ok             bool
		want           string
	}{
		{"import", "preview=true", []string{dir}, false, "ready 2026-03 23764 Ia Grai"},
		{"list", march, nil, true, "Ia Grai no paper report"},
		{"import", "received=2026-04-03", []string{dir}, false, "other.csv births 12 boys 7 girls ? Which commune?"},
		{"import", march + "&commune=23767", []string{filepath.Join(dir, "other.csv")}, true, "saved 2026-03 23767"},
		{"enter", "", []string{"23764", "1=6"}, false, "--period is required"},
		{"enter", march + "&confirm=true", []string{"23764", "1=6"}, false, "Row 1.1 is 7, more than"},
		{"enter", march, []string{"23764", "1=13"}, false, "repeat with --confirm"},
		{"enter", march + "&confirm=true", []string{"23764", "1=13"}, true, "saved"},
		{"withdraw", march, []string{"23764"}, true, "withdrawn"},
		{"restore", march, []string{"23764"}, true, "received on 2026-04-03"},
		{"show", march, []string{"23764"}, true, "NAME 1 13 - -"},
		{"enter", march, []string{"23764/Ia Dêr", "1=4"}, false, "has no book in this period"},
		{"enter", march + "&confirm=true", []string{"23764/Ia Dêr", "1=4"}, true, "saved 2026-03 23764/Ia Dêr"},
		{"withdraw", march, []string{"23764/ia der"}, true, "withdrawn"},
	} {
		all := papercmd.HubCommand.Sub
		o := all[slices.IndexFunc(all, func(o op.Op) bool { return strings.HasPrefix(o.Use, tt.command) })]
		m := must(o.NewMessage(op.Client{}, must(url.ParseQuery(tt.flags)), tt.args))
		response := httptest.NewRecorder()
		w.Control.ServeHTTP(response, httptest.NewRequest(m.Method, m.Path+"?"+m.Query.Encode(), m.Body))
		got, ok := response.Body.String(), false
		if response.Code == http.StatusOK {
			var out strings.Builder
			ok = o.Show(&out, response.Body.Bytes()) == nil
			got = strings.Join(strings.Fields(out.String()), " ")
		}
		if ok != tt.ok || !strings.Contains(got, tt.want) {
			t.Errorf("%s %s %q: got %q, success %t, want %q, %t", tt.command, tt.flags, tt.args, got, ok, tt.want, tt.ok)
		}
	}
}
