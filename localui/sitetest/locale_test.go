package sitetest

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/codelist"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/localui"
	_ "tramxa/localui/districtpages" // registers its texts
	_ "tramxa/localui/nationpages"   // registers its texts
	_ "tramxa/localui/repairpages"
)

var (
	inTemplate = regexp.MustCompile(`\bt "([^"]+)"`)
	inGo       = regexp.MustCompile(`"([a-z0-9_]+(?:\.[a-z0-9_]+)*)"`)
	holes      = regexp.MustCompile(`\{[a-z]+\}`)
)

// dynamicKeyPrefixes are the prefixes of locale keys that are built at run time.
var dynamicKeyPrefixes = []string{"help.title", "rounds.type.", "rounds.op.", "rounds.fact.", "rounds.state.", "rounds.sex.", "rounds.by.",
	"kind.", "step.", "cause.", "problem.", "role.", "line.", "node.", "state.station.", "f.", "update.stage.", "care.done.", "purpose.", "p0.table.", "slip.table.", "slip.state.", "list.", "look.", "asklog.name.", "lesson.", "cluster.site.", "phone.took.", "phone.why.",
	"suspense.tab_", "suspense.about_", "suspense.head_", "suspense.no_", "suspense.todo_", "movers.list_", "movers.kind_", "movers.proof_", "audit.", "agency.op.", "token.state.", "restored.kind.", "restored.help.",
	"servers.is.", "servers.do.", "staff.role.", "staff.may.", "staff.no.", "member.no.", "hindrance.", "first.", "unopened.", "hub.first.", "hub.login.", "hub.problem.", "quality.event.", "quality.source.", "signers.trust.", "signers.state.",
	"hubrounds.state.", "hubrounds.remedy.", "hubrounds.template.", "stafflist.col.",
	"fleet.level.", "fleet.place.", "fleet.smart.", "fleet.error.", "fleet.way.", "fleet.lock.", "rollout.stage.", "rollout.next.", "request.kind.", "request.outcome.", "setting.name.", "setting.source.", "setting.state.",
	"slip.report.form.", "slip.report.state.", "pc.done.", "pc.kind.", "pc.security.", "pc.printer.", "index.about.", "download."}

// TestEveryLocaleHasEveryKey checks that every used key exists in every language, that no key
// is unused, and that translations have the same placeholders.
func TestEveryLocaleHasEveryKey(t *testing.T) {
	all, err := localui.LoadLocales() // an error when a language lacks what another has
	if err != nil {
		t.Fatal(err)
	}
	asked := make(map[string]bool)
	for name, text := range readFiles(t, ".html", "..") {
		for _, m := range inTemplate.FindAllStringSubmatch(text, -1) {
			asked[m[1]] = true
			if all["vi"][m[1]] == "" {
				t.Errorf("%s asks for %q, which no locale has", name, m[1])
			}
		}
	}
	for _, f := range forms.All() {
		keys := []string{f.Label}
		for _, fd := range append(f.Fields, forms.RowColumns()...) {
			keys = append(keys, fd.Label, fd.Help, fd.Section)
			for _, w := range fd.Words {
				keys = append(keys, w.Label)
			}
		}
		for _, key := range keys {
			asked[key] = true
			if key != "" && all["vi"][key] == "" {
				t.Errorf("form %s asks for %q, which no locale has", f.Slug, key)
			}
		}
	}
	for key := range goLiterals(t) {
		asked[key] = true
	}
	for key, vi := range all["vi"] {
		if _, usual, reworded := strings.Cut(key, ":"); reworded {
			if all["vi"][usual] == "" {
				t.Errorf("%q rewords a key that does not exist", key)
			}
		} else if !asked[key] && !hasPrefix(key, dynamicKeyPrefixes) {
			t.Errorf("nothing asks for %q", key)
		}
		v, e := strings.Join(holes.FindAllString(vi, -1), ""), strings.Join(holes.FindAllString(all["en"][key], -1), "")
		if len(v) != len(e) {
			t.Errorf("%q has %s in Vietnamese and %s in English", key, v, e)
		}
	}
}

// TestEveryKeyInCodeExists checks the keys that appear as Go literals.
func TestEveryKeyInCodeExists(t *testing.T) {
	all, err := localui.LoadLocales()
	if err != nil {
		t.Fatal(err)
	}
	ask := regexp.MustCompile(`(?:\.text|fail\([^,]+,|kin|add)\(?\s*"([a-z_]+\.[a-z0-9_.]+)"`)
	for _, src := range sources(t) {
		for _, m := range ask.FindAllStringSubmatch(src, -1) {
			if key := m[1]; all["vi"][key] == "" && !strings.HasSuffix(key, ".") {
				t.Errorf("code asks for %q, which no locale has", key)
			}
		}
	}
	for _, k := range population.Kinds() {
		if all["vi"]["kind."+k.String()] == "" {
			t.Errorf("got no label for the entry kind %s, want one for every kind", k)
		}
	}
	for _, l := range codelist.Lists() {
		if all["vi"]["list."+string(l)] == "" {
			t.Errorf("code list %s has no name", l)
		}
	}
	for _, f := range population.PersonFields() {
		if all["vi"]["f."+f.Key()] == "" {
			t.Errorf("field %s: got no label, want one", f.Key())
		}
	}
}

func hasPrefix(key string, list []string) bool {
	for _, p := range list {
		if strings.HasPrefix(key, p) {
			return true
		}
	}
	return false
}

func goLiterals(t *testing.T) map[string]bool {
	found := make(map[string]bool)
	for _, src := range sources(t) {
		for _, m := range inGo.FindAllStringSubmatch(src, -1) {
			found[m[1]] = true
		}
	}
	return found
}

// sources returns the Go files that may name a text key.
func sources(t *testing.T) map[string]string {
	return readFiles(t, ".go", "..", "../../appliance/fieldwork/forms", "../../appliance/fieldwork/slipentry")
}

// readFiles returns the content, by path, of the non-test files with the extension below the directories.
func readFiles(t *testing.T, ext string, dirs ...string) map[string]string {
	t.Helper()
	files := make(map[string]string)
	for _, dir := range dirs {
		err := filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			if d.IsDir() && (strings.HasSuffix(name, "test") || d.Name() == "app") {
				return fs.SkipDir
			}
			if filepath.Ext(name) == ext && !strings.HasSuffix(name, "_test.go") {
				b, err := os.ReadFile(name)
				files[filepath.ToSlash(name)] = string(b)
				return err
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if len(files) < 100 {
		t.Fatalf("only %d %s files in %v", len(files), ext, dirs)
	}
	return files
}
