package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// pkg is a package as 'go list' prints it.
type pkg struct {
	ImportPath, Dir, Doc string
	Imports, Deps        []string
}

// goList returns the output of 'go list' in the module's root.
func goList(t *testing.T, args ...string) []byte {
	t.Helper()
	if _, err := exec.LookPath("go"); err != nil {
		t.Skip("skipped: the go command is not on the path, it lists the packages")
	}
	cmd := exec.Command("go", append([]string{"list"}, args...)...)
	cmd.Dir = moduleRoot(t)
	cmd.Env = append(os.Environ(), "GOPROXY=off")
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list: %v\n%s", err, stderr.String())
	}
	return out
}

// packageList caches the output of the go command for listPackages, because each run takes over a second.
var packageList struct {
	mu   sync.Mutex
	json []byte
}

// listPackages returns the module's packages, without the imports of their tests.
func listPackages(t *testing.T) []pkg {
	t.Helper()
	packageList.mu.Lock()
	defer packageList.mu.Unlock()
	if packageList.json == nil {
		packageList.json = goList(t, "-deps", "-json=ImportPath,Dir,Doc,Imports,Deps,Module", "./...")
	}
	var list []pkg
	dec := json.NewDecoder(bytes.NewReader(packageList.json))
	for {
		var p struct {
			pkg
			Module *struct{ Main bool }
		}
		if err := dec.Decode(&p); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		if p.Module != nil && p.Module.Main {
			list = append(list, p.pkg)
		}
	}
	if len(list) < 20 {
		t.Fatalf("go list returned only %d packages of the module", len(list))
	}
	return list
}

// moduleRoot walks up to go.mod.
func moduleRoot(t *testing.T) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
		up := filepath.Dir(dir)
		if up == dir {
			t.Fatal("no go.mod above the tests")
		}
		dir = up
	}
}

// An importRule forbids some packages to depend on others. A path stands for the package
// and all packages below it, unless it ends in "/.". Paths without a dot in their first
// element are in this module, unless they start with "std:".
type importRule struct {
	from, except []string // the packages that the rule applies to
	deny, allow  []string // what they must not depend on, and the exceptions
	direct       bool     // check only direct imports
	reason       string
}

// core is the part of appliance that stores and validates the register.
var core = []string{"appliance/.", "appliance/access", "appliance/auth", "appliance/checkpoint", "appliance/clock", "appliance/codelist", "appliance/journal",
	"appliance/match", "appliance/population", "appliance/register", "appliance/registrar", "appliance/rules", "appliance/store", "appliance/users"}

// nodeGroups has each folder of service/node, and what it may import from the others.
var nodeGroups = map[string][]string{
	"process":      nil,
	"pc":           {"process"},
	"office":       {"process"},
	"recovery":     {"process", "firstrun/join", "station/keylock"},
	"station":      {"process", "pc", "recovery", "firstrun/join"},
	"districtnode": {"process", "pc", "office", "recovery/repair", "firstrun/join"},
	"hubnode":      {"process", "pc/.", "office"},
	"nationnode":   {"process", "office"},
	"firstrun":     {"process", "recovery", "station", "districtnode"},
}

// nodeRules returns the rules within service/node.
func nodeRules() []importRule {
	in := func(names ...string) (paths []string) {
		for _, name := range names {
			paths = append(paths, "service/node/"+name)
		}
		return paths
	}
	node := []string{"service/node"}
	rules := []importRule{{
		from: in("recovery/rescuedialog"), deny: node, allow: in("process", "recovery", "station", "firstrun/join"), direct: true,
		reason: "the rescue menu opens only a station",
	}, {
		from: in("firstrun/join"), deny: node, allow: in("process"),
		reason: "stations, districts and the recovery all redeem invitations",
	}, {
		from: in("station", "hubnode"), except: in("hubnode/hubtest"), deny: in("station/.", "hubnode/."),
		reason: "a part gets the few things that it needs, not the whole node",
	}}
	for group, others := range nodeGroups {
		rules = append(rules, importRule{
			from: in(group), except: in("recovery/rescuedialog"), deny: node, allow: append(in(others...), in(group)...), direct: true,
			reason: "the folders of service/node show who runs a package; see nodeGroups",
		})
	}
	return rules
}

// importRules are described in docs/architecture.md.
func importRules() []importRule {
	rules := nodeRules()
	layers := []string{"cmd", "images", "service", "localui", "replication", "appliance"}
	for i := 1; i < len(layers); i++ {
		rules = append(rules, importRule{from: layers[i : i+1], deny: layers[:i], reason: "imports go one way: " + strings.Join(layers, " → ")})
	}
	for _, cmd := range []string{"cmd/fieldsim", "cmd/mkcommunes", "cmd/mkimage", "cmd/mkrules", "cmd/tramxa"} {
		rules = append(rules, importRule{from: []string{cmd}, deny: []string{"cmd"}, allow: []string{cmd, "cmd/internal"}, reason: "commands are independent of each other"})
	}
	// Each group of appliance may import the core, lib, and the groups listed here.
	for group, others := range map[string][]string{
		"appliance/exchange":  nil,
		"appliance/fieldwork": {"appliance/exchange"},
		"appliance/recovery":  nil,
		"appliance/reporting": nil,
		"appliance/synthetic": {"appliance/reporting"},
	} {
		rules = append(rules, importRule{
			from: []string{group}, deny: []string{"appliance"}, allow: slices.Concat(core, others, []string{"appliance/lib", group}), direct: true,
			reason: "the groups of appliance are independent of each other",
		})
	}
	return append(rules, []importRule{{
		from: core, except: []string{"appliance/store/inventory"}, deny: []string{"appliance"}, allow: append([]string{"appliance/lib"}, core...), direct: true,
		reason: "the core imports only the core and lib; inventory alone needs the format of every stored file",
	}, {
		from: []string{"appliance/lib"}, deny: layers, allow: []string{"appliance/lib"},
		reason: "lib contains no domain code",
	}, {
		from: layers, except: []string{"appliance/store"}, deny: []string{"appliance/checkpoint"}, direct: true,
		reason: "only the store can check a checkpoint against the journal",
	}, {
		from: []string{"cmd/tramxa"}, deny: []string{"images"},
		reason: "the product does not link the code that builds its packages",
	}, {
		from: layers, except: []string{"cmd", "service/node"}, deny: []string{"service/node"},
		reason: "only commands assemble a station or a hub node",
	}, {
		from: []string{"replication"}, except: []string{"replication/province", "replication/nation"}, deny: []string{"replication/province"},
		reason: "replication works without the province's applications",
	}, {
		from: []string{"replication"}, except: []string{"replication/nation"}, deny: []string{"replication/nation"},
		reason: "a province works without the nation",
	}, {
		from: []string{"replication/hub"}, except: []string{"replication/hub/."},
		deny: []string{"replication/hub", "github.com/hashicorp/raft"}, allow: []string{"replication/hub/hubapp"}, direct: true,
		reason: "the hub's applications are independent of each other, and reach raft only through their Node",
	}, {
		from: layers, except: []string{"replication/hub/."}, deny: []string{"replication/raftport"}, direct: true,
		reason: "only package hub knows which nodes are members",
	}, {
		from: []string{"replication/batch", "replication/link", "replication/spoke"}, deny: []string{"appliance/population"},
		reason: "the transport treats entries as opaque, so it can carry those of a newer version and cannot leak a name",
	}, {
		from: []string{"localui"},
		deny: []string{"github.com/dgraph-io/badger", "github.com/hashicorp/raft", "appliance/store/."}, direct: true,
		reason: "pages write through the registrar, which enforces rules and roles, and read through a view",
	}, {
		from: []string{"localui/hubpages"}, deny: []string{"localui/stationpages", "appliance/fieldwork/forms"},
		reason: "the hub serves neither the station's person pages nor its forms",
	}, {
		from: layers, except: []string{"service"}, deny: []string{"github.com/kardianos/service"}, direct: true,
		reason: "only package service deals with service managers",
	}, {
		from: []string{"service/node"}, deny: []string{"std:flag", "github.com/spf13", "github.com/kardianos/service"}, direct: true,
		reason: "flags are parsed in cmd, and a node also runs in the foreground",
	}, {
		from: []string{"service/node/station/uplink"}, deny: []string{"localui/stationpages"},
		reason: "the pages depend on the connection through interfaces, and both share the types of stationstatus",
	}, {
		from: []string{"service/node/hubnode"}, deny: []string{"service/node/station"},
		reason: "a hub node and a station communicate only over the network",
	}, {
		from: []string{"cmd/tramxa/."}, deny: []string{"localui/browsertest", "localui/stationpages/pagetest", "github.com/chromedp", "appliance/lib/testfiles", "appliance/lib/terminaltest",
			"appliance/synthetic/appliancetest", "appliance/synthetic/testenv", "service/node/office/audittest", "appliance/reporting/geo/geotest", "service/update/updatetest",
			"appliance/lib/waittest"},
		reason: "the product links no test support",
	}, {
		from: []string{"cmd/internal/families", "cmd/fieldsim/sim/model"}, deny: layers, allow: []string{"cmd/internal/families"},
		reason: "a model must not share code with the reports that it checks",
	}}...)
}

// violations returns the forbidden dependencies among packages, and the number of packages
// that the rule applies to.
func (r importRule) violations(packages []pkg) (found []string, checked int) {
	for _, p := range packages {
		if !matches(p.ImportPath, r.from) || matches(p.ImportPath, r.except) {
			continue
		}
		checked++
		deps := p.Deps
		if r.direct {
			deps = p.Imports
		}
		for _, d := range deps {
			if matches(d, r.deny) && !matches(d, r.allow) {
				found = append(found, p.ImportPath+" depends on "+d)
			}
		}
	}
	return found, checked
}

func matches(path string, patterns []string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		pattern, std := strings.CutPrefix(pattern, "std:")
		if first, _, _ := strings.Cut(pattern, "/"); !std && !strings.Contains(first, ".") {
			pattern = "tramxa/" + pattern
		}
		pattern, exact := strings.CutSuffix(pattern, "/.")
		return path == pattern || !exact && strings.HasPrefix(path, pattern+"/")
	})
}

func TestImportRules(t *testing.T) {
	t.Parallel()
	packages := listPackages(t)
	for _, r := range importRules() {
		found, checked := r.violations(packages)
		for _, v := range found {
			t.Errorf("%s: %s", v, r.reason)
		}
		if checked == 0 {
			t.Errorf("no package matches %v", r.from)
		}
	}
	// The binary has all of these dependencies, so a rule against one must find it.
	for _, dep := range []string{"appliance/population", "appliance/store/.", "github.com/hashicorp/raft", "std:net/http"} {
		if found, _ := (importRule{from: []string{"cmd/tramxa/."}, deny: []string{dep}}).violations(packages); len(found) == 0 {
			t.Errorf("a rule against %s finds no violation", dep)
		}
	}
}

// TestNodeFoldersAreGroups keeps a new folder of service/node from escaping the import rules.
func TestNodeFoldersAreGroups(t *testing.T) {
	t.Parallel()
	const maxGroups = 12
	if len(nodeGroups) > maxGroups {
		t.Errorf("got %d folders in service/node, want at most %d", len(nodeGroups), maxGroups)
	}
	for _, p := range listPackages(t) {
		path, inNode := strings.CutPrefix(p.ImportPath, "tramxa/service/node/")
		group, _, _ := strings.Cut(path, "/")
		if _, known := nodeGroups[group]; inNode && !known {
			t.Errorf("got %s, want it below a folder of nodeGroups", p.ImportPath)
		}
	}
}

// TestPackageSizes finds a package that has taken on too many jobs. The remedy is to move a job
// to a package of its own, never to join lines or drop comments.
func TestPackageSizes(t *testing.T) {
	t.Parallel()
	for _, p := range listPackages(t) {
		limit := 7000
		if p.ImportPath == "tramxa/service/node/station" { // it only assembles
			limit = 3000
		}
		if got := countSourceLines(t, p.Dir); got > limit {
			t.Errorf("%s: got %d lines of code without tests, want at most %d; move one of its jobs to another package", p.ImportPath, got, limit)
		}
	}
}

// countSourceLines returns the number of lines in the Go files of dir, for all platforms and without tests.
// Blank lines and comments do not count, so that the limit does not punish explaining.
func countSourceLines(t *testing.T, dir string) (lines int) {
	files, err := os.ReadDir(dir)
	noError(t, err)
	for _, f := range files {
		if strings.HasSuffix(f.Name(), ".go") && !strings.HasSuffix(f.Name(), "_test.go") {
			b, err := os.ReadFile(filepath.Join(dir, f.Name()))
			noError(t, err)
			for line := range bytes.Lines(b) {
				if line = bytes.TrimSpace(line); len(line) > 0 && !bytes.HasPrefix(line, []byte("//")) {
					lines++
				}
			}
		}
	}
	return lines
}

func TestPackageComments(t *testing.T) {
	t.Parallel()
	for _, p := range listPackages(t) {
		if strings.TrimSpace(p.Doc) == "" {
			t.Errorf("%s has no package comment", p.ImportPath)
		}
	}
}

// TestNoMachinePaths rejects paths that exist on one machine only.
func TestNoMachinePaths(t *testing.T) {
	t.Parallel()
	// Concatenated, so that this file passes the test.
	places := []string{"/" + "root/go", "/" + "root/.", "/" + "work/", "/" + "tmp/brief", "/" + "home/"}
	root := moduleRoot(t)
	seen := 0
	err := filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist) && name != root:
			return nil // removed by a concurrent test
		case err != nil:
			return err
		case d.Name() == ".git" && d.IsDir():
			return fs.SkipDir
		case d.Name() == ".git": // in a git worktree, a file with the repository's path
			return nil
		case !d.Type().IsRegular():
			return nil
		}
		b, err := os.ReadFile(name)
		if errors.Is(err, fs.ErrNotExist) {
			return nil // removed by a concurrent test
		}
		if err != nil || bytes.IndexByte(b, 0) >= 0 {
			return err // nil for a binary file
		}
		seen++
		for _, place := range places {
			if i := bytes.Index(b, []byte(place)); i >= 0 {
				t.Errorf("%s:%d contains %s", strings.TrimPrefix(name, root+string(filepath.Separator)), bytes.Count(b[:i], []byte("\n"))+1, place)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if seen < 100 {
		t.Errorf("only %d text files were read", seen)
	}
}
