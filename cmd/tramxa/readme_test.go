package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"tramxa/appliance/reporting/geo"
	"tramxa/cmd/internal/manual"
	"tramxa/cmd/tramxa/demo"
	"tramxa/replication/replicationtest"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/config"
	"tramxa/service/node/process/control"
)

// allCommands returns cmd and all commands below it.
func allCommands(cmd *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{cmd}
	for _, sub := range cmd.Commands() {
		all = append(all, allCommands(sub)...)
	}
	return all
}

// leaves lists the commands of one or two words that run or have flags, as typed after "tramxa".
func leaves() (all []string) {
	for _, top := range rootCommand(cliout.Stdio{}).Commands() {
		if top.Runnable() {
			all = append(all, top.Name())
			continue
		}
		for _, sub := range top.Commands() {
			all = append(all, top.Name()+" "+sub.Name())
		}
	}
	return all
}

// TestPromisesNameExistingTests looks up the tests, tiers and fields named in the tables of docs/promises.md.
func TestPromisesNameExistingTests(t *testing.T) {
	t.Parallel()
	root := moduleRoot(t)
	text := manual.Pages(t, root)["docs/promises.md"]
	rows := regexp.MustCompile(`(?m)^\| ([A-Z].*?) \|.*\|(.*)\|$`).FindAllStringSubmatch(text, -1)
	if len(rows) < 10 {
		t.Errorf("docs/promises.md has only %d guarantees", len(rows))
	}
	// A test follows its package, or another test of that package in the same cell.
	test := regexp.MustCompile("(?:`([a-z0-9/]+)` )?\\b(Test[A-Z]\\w+)(?:/\\w+)?(?: \\((e2e|release|campaign)\\))?")
	checked := 0
	for _, row := range rows {
		guarantee, cell := row[1], row[2]
		tests := test.FindAllStringSubmatch(cell, -1)
		if len(tests) == 0 && !strings.Contains(cell, "`tramxa demo ") {
			t.Errorf("docs/promises.md names no test for %q", guarantee)
		}
		checked += len(tests)
		var dir string
		for _, m := range tests {
			dir = cmp.Or(m[1], dir)
			want := manual.Tier(t, filepath.Join(root, dir), m[2])
			if want == "" {
				t.Errorf("docs/promises.md names %s, which package %q does not have", m[2], dir)
			} else if got := cmp.Or(m[3], "default"); got != want {
				t.Errorf("docs/promises.md: %s: got tier %s, want %s", m[2], got, want)
			}
		}
	}
	if named := len(test.FindAllString(text, -1)); named != checked {
		t.Errorf("docs/promises.md names %d tests, but only %d are in the last column of a table", named, checked)
	}
	var fields []string
	for _, f := range reflect.VisibleFields(reflect.TypeFor[demo.Result]()) {
		fields = append(fields, f.Tag.Get("json"))
	}
	for _, m := range regexp.MustCompile("`([a-z]+_[a-z_]+)`").FindAllStringSubmatch(text, -1) {
		if !slices.Contains(fields, m[1]) {
			t.Errorf("docs/promises.md names %s, which 'demo --json' does not answer", m[1])
		}
	}
}

// TestManualLinksExist looks up the files and headings that the manual links to.
func TestManualLinksExist(t *testing.T) {
	t.Parallel()
	link := regexp.MustCompile("\\]\\(([\\w./-]*)(?:#([^)]+))?\\)|`([A-Za-z/-]+/[A-Za-z-]+\\.md|\\.ci/[a-z]+)`")
	heading, punctuation := regexp.MustCompile(`(?m)^#+ (.*)`), regexp.MustCompile(`[^\pL\d _-]`)
	root := moduleRoot(t)
	for name, text := range manual.Pages(t, root) {
		for _, m := range link.FindAllStringSubmatch(text, -1) {
			target, anchor := cmp.Or(m[3], name), m[2]
			if m[1] != "" {
				target = filepath.Join(filepath.Dir(name), m[1])
			}
			if _, err := os.Stat(filepath.Join(root, target)); err != nil {
				t.Errorf("%s: got a link to %s, want an existing file", name, target)
			} else if anchor != "" {
				b, err := os.ReadFile(filepath.Join(root, target))
				noError(t, err)
				if !slices.ContainsFunc(heading.FindAllStringSubmatch(string(b), -1), func(h []string) bool {
					return anchor == strings.ReplaceAll(strings.ToLower(punctuation.ReplaceAllString(h[1], "")), " ", "-")
				}) {
					t.Errorf("%s: got a link to %s#%s, want an existing heading", name, target, anchor)
				}
			}
		}
	}
}

// TestEveryCommandPrintsJSON runs every command with --json. Add new commands to scene.calls.
//
//ci:race
func TestEveryCommandPrintsJSON(t *testing.T) {
	t.Parallel()
	p := newPlace(t)
	for _, c := range p.calls() {
		p.answers(c)
	}
	// Servers print no result, and the demo has its own test.
	p.met["station run"], p.met["hub run"], p.met["demo"] = true, true, true
	for _, leaf := range leaves() {
		p.met[leaf] = p.met[leaf] || p.elsewhere(leaf) || strings.HasPrefix(leaf, "completion ")
	}
	for _, leaf := range leaves() {
		if !p.met[leaf] {
			t.Errorf("'tramxa %s' is not tried here", leaf)
		}
	}
}

// elsewhere reports whether a command that needs an installed machine or a longer setup appears
// in the script, test or unit file that covers it.
func (p *scene) elsewhere(leaf string) bool {
	p.t.Helper()
	word, _, _ := strings.Cut(leaf, " ")
	places := map[string][]string{
		"district": {"cmd/tramxa/testdata/script/district.txtar", "cmd/tramxa/testdata/script/district_backup.txtar"},
		"nation":   {"cmd/tramxa/nationguide_test.go", "cmd/tramxa/nationmatch_test.go", "cmd/tramxa/nationeditions_test.go"},
		"machine":  {"cmd/tramxa/testdata/script/machine.txtar", "images/*/etc/systemd/system/*.service"},
		"update":   {"cmd/tramxa/testdata/script/update.txtar", "images/overlay/etc/systemd/system/*.service"},
		"service":  {"service/servicetest/*_test.go"},
		"recover":  {"cmd/tramxa/testdata/script/technician.txtar"},
		"hub":      {"cmd/tramxa/testdata/script/addresses.txtar", "cmd/tramxa/testdata/script/month.txtar", "cmd/tramxa/testdata/script/signers.txtar", "cmd/tramxa/testdata/script/sample.txtar", "cmd/tramxa/testdata/script/hubround.txtar", "cmd/tramxa/testdata/script/hubdistricts.txtar", "cmd/tramxa/testdata/script/hub_setup_wrong.txtar"},
		"station":  {"cmd/tramxa/theft_test.go", "cmd/tramxa/testdata/script/posts.txtar", "cmd/tramxa/testdata/script/rounds.txtar", "cmd/tramxa/testdata/script/paper_code.txtar", "cmd/tramxa/testdata/script/technician.txtar", "cmd/tramxa/testdata/script/certificates.txtar", "cmd/tramxa/testdata/script/district_backup.txtar"},
	}[word]
	loose := regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(leaf), " ", `[", ]+`))
	for _, pattern := range places {
		names, err := filepath.Glob(filepath.Join(moduleRoot(p.t), pattern))
		if err != nil {
			p.t.Fatal(err)
		}
		for _, name := range names {
			b, err := os.ReadFile(name)
			if err != nil {
				p.t.Fatal(err)
			}
			if loose.Match(b) {
				return true
			}
		}
	}
	return false
}

// scene is a station and a running one-node hub.
type scene struct {
	t   *testing.T
	dir string
	hub string
	met map[string]bool // verbs that were tried

	node *hubnode.Node // once it serves
	stop func()        // ends it
}

// call is a command with its arguments, except --json and --dir.
type call struct {
	command string
	args    []string
	dir     string
	in      string
	lines   bool // answers JSON lines, else one object or list
}

func newPlace(t *testing.T) *scene {
	return &scene{t: t, dir: t.TempDir(), met: make(map[string]bool)}
}

// calls lists the commands in dependency order. Paths are resolved when each command runs.
func (p *scene) calls() []call {
	in := func(name string) string { return filepath.Join(p.dir, name) }
	raft, links := p.port(), p.port()
	p.hub = in("tinh")
	p.file("so.csv", "Thôn,Hộ số,Họ và tên,Quan hệ,Ngày sinh\nLàng Kép,8,Rah Lan Phin,Chủ hộ,15/03/1962\nLàng Kép,9,Rah Lan Phin,Chủ hộ,15/03/1962\n")
	p.file("nua.csv", "Thôn,Hộ số,Họ và tên,Quan hệ,Giới tính,Ngày sinh\nLàng Kép,20,Siu Thị Mây,Chủ hộ,Nữ,02/05/1990\n")
	p.file("xa.geojson", string(geo.SyntheticMap([]string{"23764"})))
	p.file("units.csv", "province_code,province,commune_code,kind,name\n52,Gia Lai,23764,Xã,Ia Grai\n")
	p.file("tt.json", `{"version":1,"name":"Thông tư thử","codes":{"marital":[{"code":90,"vi":"thử","en":"trial"}]}}`)
	const password = "gạo trắng nước trong\n"
	return []call{
		{command: "version"},
		{command: "hub init", dir: "tinh", args: []string{"--id", "n1", "--ca", in("ca.key"), "--page", "127.0.0.1:0", "--peer", "n1=" + raft + "," + links}},
		{command: "station init", dir: "xa", args: []string{"--station", "1", "--unit", "23764", "--listen", "127.0.0.1:0", "--hub", links, "--hub-pin", "PIN"}},
		{command: "hub status", dir: "tinh"},
		{command: "hub finalize", dir: "tinh"},
		{command: "hub pages", dir: "tinh"},
		{command: "hub acme", dir: "tinh"},
		{command: "hub metrics", dir: "tinh"},
		{command: "hub alerts", dir: "tinh"},
		{command: "hub member", dir: "tinh", args: []string{"list"}},
		{command: "hub stations", dir: "tinh", args: []string{"list"}},
		{command: "hub stations", dir: "tinh", args: []string{"add", in("xa/registration.json")}},
		{command: "hub operator", dir: "tinh", args: []string{"add", "lan"}, in: password},
		{command: "hub audit", dir: "tinh"},
		{command: "hub access", dir: "tinh"},
		{command: "hub moves", dir: "tinh"},
		{command: "hub editions", dir: "tinh"},
		{command: "hub units", dir: "tinh", args: []string{"list"}},
		{command: "hub units", dir: "tinh", args: []string{"import", in("units.csv")}},
		{command: "hub notice", dir: "tinh", args: []string{"Thứ ba tới, 8 giờ.", "--title", "Tập huấn"}},
		{command: "hub release", dir: "tinh", args: []string{"list"}},
		{command: "station user", dir: "xa", args: []string{"add", "lan", "--name", "Trần Thị Lan", "--role", "head"}, in: password},
		{command: "station user", dir: "xa", args: []string{"reset", "lan"}, in: password},
		{command: "station user", dir: "xa", args: []string{"list"}},
		{command: "station phone", dir: "xa", args: []string{"list"}},
		{command: "station record", dir: "xa", lines: true, in: `{"entry":{"kind":"area_defined","number":1,"unit":23764,"hamlet":"Làng Dút","date":"2026-03-01"}}` + "\n\n" +
			`{"entry":{"kind":"area_defined","number":2,"unit":23764,"hamlet":"Làng Kép","date":"2026-03-01"}}` + "\n"},
		{command: "station import", dir: "xa", lines: true, args: []string{in("so.csv"), "--date", "2026-02-01"}},
		{command: "station doubles", dir: "xa", lines: true},
		{command: "station overwritten", dir: "xa"},
		{command: "station download", dir: "xa"},
		{command: "station compare", dir: "xa", args: []string{"list"}},
		{command: "station import", dir: "xa", lines: true, args: []string{"undo", "4"}},
		{command: "station status", dir: "xa"},
		{command: "station district", dir: "xa"},
		{command: "station lock", dir: "xa"},
		{command: "station unlock", dir: "xa"},
		{command: "station registration", dir: "xa"},
		{command: "station setting", dir: "xa", args: []string{"list"}},
		{command: "station setting", dir: "xa", args: []string{"set", "backup_days", "5"}},
		{command: "station report", dir: "xa", args: []string{"--period", "2026-03"}},
		{command: "station query", dir: "xa", args: []string{"--rows", "sex"}},
		{command: "station export", dir: "xa", args: []string{"--out", in("so.xlsx")}},
		{command: "station list", dir: "xa", args: []string{"voters", "--date", "2026-03-15", "--purpose", "office"}},
		{command: "station print", dir: "xa", args: []string{"a0", "--out", in("so.pdf"), "--blank", "1"}},
		{command: "hub circular", args: []string{"sign", in("tt.json"), "--ca", in("ca.key"), "--out", in("tt.tramxa-tt")}},
		{command: "station adopt", dir: "xa", args: []string{in("tt.tramxa-tt"), "--preview"}},
		{command: "station sync", dir: "xa"},
		{command: "station connection", dir: "xa"},
		{command: "station proxy", dir: "xa"},
		{command: "courier export", dir: "xa", args: []string{"--out", in("gui.tramxa-thu")}},
		{command: "courier import", dir: "tinh", args: []string{in("gui.tramxa-thu"), "--out", in("tra-loi.tramxa-thu")}},
		{command: "courier import", dir: "xa", args: []string{in("tra-loi.tramxa-thu")}},
		{command: "hub report", dir: "tinh", args: []string{"--period", "2026-03", "--station", "1"}},
		{command: "hub report", dir: "tinh", args: []string{"--period", "2026-01..2026-03"}},
		{command: "hub board", dir: "tinh"},
		{command: "hub paper", dir: "tinh"},
		{command: "hub remind", dir: "tinh"},
		{command: "hub deadline", dir: "tinh"},
		{command: "hub plan", dir: "tinh"},
		{command: "hub clock", dir: "tinh"},
		{command: "station clock", dir: "xa"},
		{command: "hub borders", dir: "tinh"},
		{command: "hub invite", dir: "tinh", args: []string{"list"}},
		{command: "hub station", dir: "tinh", args: []string{"1"}},
		{command: "hub request", dir: "tinh", args: []string{"list", "1"}},
		{command: "hub defaults", dir: "tinh"},
		{command: "hub districts", dir: "tinh", args: []string{"list"}},
		{command: "hub movers", dir: "tinh"},
		{command: "station import", dir: "xa", lines: true, args: []string{in("nua.csv"), "--date", "2026-02-01"}},
		{command: "station sync", dir: "xa"},
		{command: "hub outlines", dir: "tinh", args: []string{in("xa.geojson")}},
		{command: "hub figures", dir: "tinh", args: []string{"--period", "2026", "--commune", "23764"}},
		{command: "hub forecast", dir: "tinh"},
		{command: "hub measures", dir: "tinh"},
		{command: "hub query", dir: "tinh", args: []string{"--rows", "sex"}},
		{command: "hub yearbook", dir: "tinh", args: []string{"--out", in("nien-giam.pdf")}},
		{command: "hub token", dir: "tinh", args: []string{"list"}},
		{command: "hub opendata", dir: "tinh", args: []string{"list"}},
		{command: "hub dhis2", dir: "tinh", args: []string{"mapping"}},
		{command: "hub feed", dir: "tinh", args: []string{"status"}},
		{command: "hub stations", dir: "tinh", args: []string{"fence", "1", "1"}},
		{command: "hub backup", dir: "tinh", args: []string{"code", "--ca", in("ca.key")}},
		{command: "hub backup", dir: "tinh", args: []string{"--to", in("copies")}},
		{command: "hub backup", dir: "tinh", args: []string{"verify", in("copies")}},
		{command: "hub restore", dir: "tinh-moi", args: []string{"--from", in("copies"), "--key", in("tinh/copies.key"), "--ca", in("ca.key"), "--id", "n4", "--peer", "n4=" + raft + "," + links}},
		{command: "backup", dir: "xa", args: []string{in("copy")}},
		{command: "restore", dir: "xa-moi", args: []string{in("copy"), "--key", in("xa.key")}},
		{command: "doctor", dir: "xa-moi"},
		{command: "rescue", args: []string{"find", "--roots", p.dir}},
	}
}

// answers runs a call and requires its output to be only JSON.
func (p *scene) answers(c call) {
	p.t.Helper()
	args := append(strings.Fields(c.command), c.args...)
	for i, a := range args {
		if a == "PIN" {
			args[i] = p.pin()
		}
	}
	if c.dir != "" {
		args = append(args, "--dir", filepath.Join(p.dir, c.dir))
	}
	args = append(args, "--json")
	var out, errs bytes.Buffer
	if code := run(p.t.Context(), args, cliout.Stdio{In: strings.NewReader(c.in), Out: &out, Err: &errs}); code != cliout.ExitOK {
		p.t.Fatalf("tramxa %s: exit code %d\n%s%s", strings.Join(args, " "), code, out.String(), errs.String())
	}
	n, dec := 0, json.NewDecoder(&out)
	for ; dec.More(); n++ {
		var v any
		if err := dec.Decode(&v); err != nil {
			p.t.Errorf("tramxa %s does not answer JSON: %v", strings.Join(args, " "), err)
			break
		}
		if v == nil {
			p.t.Errorf("tramxa %s answers null", strings.Join(args, " "))
		}
	}
	if n == 0 || n > 1 && !c.lines {
		p.t.Errorf("tramxa %s answers %d JSON values", strings.Join(args, " "), n)
	}
	p.met[c.command] = true
	if c.command == "hub init" {
		p.serveHub()
	}
}

// serveHub runs the node as 'hub run' does, with the quick elections of the demo.
func (p *scene) serveHub() {
	p.t.Helper()
	c, err := config.ReadHub(p.hub)
	if err != nil {
		p.t.Fatal(err)
	}
	n, err := hubnode.Open(p.t.Context(), p.hub, c, demo.Tuning, cliout.NewLogger(nil, 0))
	if err != nil {
		p.t.Fatal(err)
	}
	p.node = n
	stop, err := control.Serve(p.hub, hubnode.Handler(n))
	if err != nil {
		p.t.Fatal(err)
	}
	p.stop = sync.OnceFunc(func() {
		stop()
		if err := n.Shutdown(); err != nil {
			p.t.Error(err)
		}
	})
	p.t.Cleanup(p.stop)
	for end := time.Now().Add(testTimeout); !n.IsLeader(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			p.t.Fatal("the only node does not lead")
		}
	}
}

func (p *scene) pin() string {
	b, err := os.ReadFile(filepath.Join(p.hub, "hub.pin"))
	if err != nil {
		p.t.Fatal(err)
	}
	return strings.TrimSpace(string(b))
}

func (p *scene) file(name, text string) {
	if err := os.WriteFile(filepath.Join(p.dir, name), []byte(text), 0o600); err != nil {
		p.t.Fatal(err)
	}
}

func (p *scene) port() string { return replicationtest.FreeAddress(p.t) }
