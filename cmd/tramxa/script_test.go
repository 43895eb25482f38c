package main

import (
	"context"
	"errors"
	"html"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/text/encoding/unicode"

	"tramxa/appliance/clock"
	"tramxa/appliance/lib/waittest"
	"tramxa/replication/replicationtest"
	"tramxa/service/node/process/control"
)

// testTimeout is the timeout for every wait in a script. It allows for two hub elections on a busy
// machine.
const testTimeout = 2 * time.Minute

// quickScripts take a book from its import to reports and a backup, and open the data of a release. Each
// command of a script starts a process, so the other scripts are in the e2e tier.
var quickScripts = []string{
	filepath.FromSlash("testdata/script/backup.txtar"),
	filepath.FromSlash("testdata/script/import.txtar"),
	filepath.FromSlash("testdata/script/released.txtar"),
	filepath.FromSlash("testdata/script/reports.txtar"),
}

// TestScript runs quickScripts. A script holds the commands that a technician types and their expected output.
func TestScript(t *testing.T) { runScripts(t, quickScripts, nil) }

// runScripts runs the script files. setup may be nil.
func runScripts(t *testing.T, files []string, setup func(*testscript.Env) error) {
	testscript.Run(t, testscript.Params{
		Files:               files,
		Setup:               setup,
		UpdateScripts:       *golden,
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
		Condition:           strconv.ParseBool, // [$NAME] tests a variable that is "true" or "false"
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"ports":    cmdPorts,
			"exits":    cmdExits,
			"await":    cmdAwait,
			"leader":   cmdLeader,
			"serves":   cmdServes,
			"still":    cmdStill,
			"damage":   cmdDamage,
			"append":   cmdAppend,
			"value":    cmdValue,
			"match":    cmdMatch,
			"fillid":   cmdFillID,
			"recent":   cmdRecent,
			"sign":     cmdSign,
			"pages":    cmdPages,
			"kinds":    cmdKinds,
			"code":     cmdCode,
			"grepcode": cmdGrepCode,
			"reboot":   cmdReboot,
			"copydir":  cmdCopyDir,
			"secrets":  cmdSecrets,
			"leaks":    cmdLeaks,
			"unzip":    cmdUnzip,
			"utf16":    cmdUTF16,
		},
	})
}

// cmdPorts puts free loopback addresses into variables: ports A B C. All are
// held while they are chosen, so that they differ.
func cmdPorts(ts *testscript.TestScript, neg bool, names []string) {
	if neg || len(names) == 0 {
		ts.Fatalf("usage: ports NAME...")
	}
	var held []net.Listener
	for _, name := range names {
		l, err := replicationtest.Listen()
		ts.Check(err)
		held = append(held, l)
		ts.Setenv(name, l.Addr().String())
	}
	for _, l := range held {
		ts.Check(l.Close())
	}
}

// cmdRecent sets $YEAR, $MONTH and $DAYS to last month's, and expands them in files: recent FILE...
// An event with a fixed date would need confirmation once it is a year old.
func cmdRecent(ts *testscript.TestScript, neg bool, files []string) {
	if neg {
		ts.Fatalf("usage: recent FILE...")
	}
	now := time.Now().In(clock.Country)
	end := now.AddDate(0, 0, -now.Day())
	ts.Setenv("YEAR", end.Format("2006"))
	ts.Setenv("MONTH", end.Format("01"))
	ts.Setenv("DAYS", end.Format("02"))
	for _, name := range files {
		ts.Check(os.WriteFile(ts.MkAbs(name), []byte(os.Expand(ts.ReadFile(name), ts.Getenv)), 0o600))
	}
}

// cmdExits runs a program and checks its exit code: exits 3 tramxa ...
func cmdExits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits CODE PROGRAM ARGS...")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	got, err := exitOf(ts.Exec(args[1], args[2:]...))
	ts.Check(err)
	if got != want {
		ts.Fatalf("exit code %d, want %d", got, want)
	}
}

// exitOf extracts the exit code from an exec error.
func exitOf(err error) (int, error) {
	var exit *exec.ExitError
	if errors.As(err, &exit) && exit.ExitCode() >= 0 {
		return exit.ExitCode(), nil
	}
	return 0, err
}

// cmdAwait runs a program until it succeeds and its output matches: await '"waiting":0' tramxa
// station status --json ...
func cmdAwait(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: await REGEXP PROGRAM ARGS...")
	}
	want, err := regexp.Compile(args[0])
	ts.Check(err)
	poll(ts, func() (bool, string) {
		out, err := quietly(ts, args[1], args[2:]...)
		return err == nil && want.MatchString(out), out
	})
}

// cmdServes waits until a background process serves the control port of a directory. Before
// that, a command would open the directory itself.
func cmdServes(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: serves DIR")
	}
	poll(ts, func() (bool, string) {
		c, err := control.Dial(context.Background(), ts.MkAbs(args[0]))
		return c != nil && err == nil, args[0] + " is not served"
	})
}

// cmdLeader waits until one of the hub's nodes leads and puts its directory into
// a variable: leader LEADER hub1 hub2 hub3.
func cmdLeader(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: leader NAME DIR...")
	}
	poll(ts, func() (bool, string) {
		var all string
		for _, dir := range args[1:] {
			out, err := quietly(ts, "tramxa", "hub", "status", "--json", "--dir", dir)
			if err == nil && strings.Contains(out, `"state":"leader"`) {
				ts.Setenv(args[0], dir)
				return true, ""
			}
			all += out
		}
		return false, all
	})
}

// quietly runs a program like exec, without logging.
func quietly(ts *testscript.TestScript, name string, args ...string) (string, error) {
	cmd := exec.Command(name, args...)
	cmd.Dir = ts.MkAbs(".")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// scriptT adapts a script to [waittest.T].
type scriptT struct{ script *testscript.TestScript }

func (scriptT) Helper() {}

func (t scriptT) Fatalf(format string, args ...any) { t.script.Fatalf(format, args...) }

// poll calls ok five times a second until it succeeds.
func poll(ts *testscript.TestScript, ok func() (bool, string)) {
	waiter := waittest.Waiter{Timeout: testTimeout, Interval: 200 * time.Millisecond}
	waiter.For(scriptT{ts}, "the condition to hold", func() (any, bool) {
		done, last := ok()
		return last, done
	})
}

// measured matches output that varies between runs, and the record count, which grows with each
// undo and redo.
var measured = regexp.MustCompile(`(?m)[0-9.]+ (s|MB)(,|$)|(Đến bản ghi: |"as_of": )[0-9]+`)

// cmdStill writes the last output to a file without the parts that measured matches: still FILE.
func cmdStill(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: still FILE")
	}
	text := measured.ReplaceAllString(ts.ReadFile("stdout"), "$3…$1$2")
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(text), 0o600))
}

// cmdDamage flips one bit in the newest file that matches, by default in its middle:
// damage 'station/journal/*.txj'.
func cmdDamage(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 1 || len(args) > 2 {
		ts.Fatalf("usage: damage GLOB [OFFSET]")
	}
	names, err := filepath.Glob(ts.MkAbs(args[0]))
	ts.Check(err)
	if len(names) == 0 {
		ts.Fatalf("no file matches %s", args[0])
	}
	name := names[len(names)-1]
	b, err := os.ReadFile(name)
	ts.Check(err)
	if len(b) == 0 {
		ts.Fatalf("%s is empty", name)
	}
	at := len(b) / 2
	if len(args) == 2 {
		at, err = strconv.Atoi(args[1])
		ts.Check(err)
	}
	b[at] ^= 0x10
	ts.Check(os.WriteFile(name, b, 0o600))
}

// cmdAppend appends text that a txtar file cannot hold: append FILE COUNT TEXT, where \n is a
// newline and \xff is a byte that is invalid in UTF-8.
func cmdAppend(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: append FILE COUNT TEXT")
	}
	count, err := strconv.Atoi(args[1])
	ts.Check(err)
	text := strings.NewReplacer(`\n`, "\n", `\xff`, "\xff").Replace(args[2])
	f, err := os.OpenFile(ts.MkAbs(args[0]), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	ts.Check(err)
	_, err = f.WriteString(strings.Repeat(text, count))
	ts.Check(errors.Join(err, f.Close()))
}

// cmdUTF16 copies a file as Windows PowerShell writes it: utf16 FROM TO.
func cmdUTF16(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: utf16 FROM TO")
	}
	text, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(strings.ReplaceAll(ts.ReadFile(args[0]), "\n", "\r\n"))
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), []byte(text), 0o600))
}

// cmdValue puts the content of a file into a variable: value PIN hub/hub.pin.
func cmdValue(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: value NAME FILE")
	}
	ts.Setenv(args[0], strings.TrimSpace(ts.ReadFile(args[1])))
}

// cmdMatch puts the first match in the last output into a variable: match NAME REGEXP.
func cmdMatch(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: match NAME REGEXP")
	}
	ts.Setenv(args[0], regexp.MustCompile(args[1]).FindString(ts.ReadFile("stdout")))
}

// cmdFillID replaces a placeholder in files by the first id in the last output: fillid WORD FILE...
func cmdFillID(ts *testscript.TestScript, neg bool, args []string) {
	id := regexp.MustCompile(`\d+-\d+-[A-Z]`).FindString(ts.ReadFile("stdout"))
	if neg || len(args) < 2 || id == "" {
		ts.Fatalf("usage: fillid WORD FILE..., after a command that prints an id")
	}
	for _, name := range args[1:] {
		ts.Check(os.WriteFile(ts.MkAbs(name), []byte(strings.ReplaceAll(ts.ReadFile(name), args[0], id)), 0o600))
	}
}

var hiddenField = regexp.MustCompile(`<input type="hidden" name="([^"]+)" value="([^"]*)"`)

// cmdSign closes and signs a report in the browser, as the head of the station does:
// sign ADDRESS LOGIN PASSWORD-FILE PERIOD.
func cmdSign(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 4 {
		ts.Fatalf("usage: sign ADDRESS LOGIN PASSWORD-FILE PERIOD")
	}
	browser, site := scriptLogin(ts, args[0], args[1], args[2]), "http://"+args[0]
	form := url.Values{}
	for _, m := range hiddenField.FindAllStringSubmatch(browser.read(browser.Get(site+"/thang/khoa?ky="+args[3])), -1) {
		form.Add(m[1], html.UnescapeString(m[2]))
	}
	browser.read(browser.PostForm(site+"/thang/khoa", form))
}

var markup = regexp.MustCompile(`(<[^>]*>|\s)+`)

// cmdPages prints the text of each page on one line: pages ADDRESS LOGIN PASSWORD-FILE PATH...
func cmdPages(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 4 {
		ts.Fatalf("usage: pages ADDRESS LOGIN PASSWORD-FILE PATH...")
	}
	browser := scriptLogin(ts, args[0], args[1], args[2])
	for _, path := range args[3:] {
		page := browser.read(browser.Get("http://" + args[0] + path))
		_, err := io.WriteString(ts.Stdout(), html.UnescapeString(markup.ReplaceAllString(page, " "))+"\n")
		ts.Check(err)
	}
}

// A scriptBrowser holds a user's session.
type scriptBrowser struct {
	*http.Client
	ts *testscript.TestScript
}

// scriptLogin waits for the site at address and logs in.
func scriptLogin(ts *testscript.TestScript, address, login, passwordFile string) scriptBrowser {
	jar, err := cookiejar.New(nil)
	ts.Check(err)
	browser := scriptBrowser{&http.Client{Jar: jar, Timeout: testTimeout}, ts}
	page := "http://" + address + "/dang-nhap"
	poll(ts, func() (bool, string) {
		resp, err := browser.Get(page)
		if err != nil {
			return false, err.Error()
		}
		defer resp.Body.Close()
		return resp.StatusCode == http.StatusOK, resp.Status
	})
	browser.read(browser.PostForm(page, url.Values{"_login": {login}, "_password": {strings.TrimSpace(ts.ReadFile(passwordFile))}}))
	return browser
}

// read returns the body of a response, which must have status 200.
func (b scriptBrowser) read(resp *http.Response, err error) string {
	b.ts.Check(err)
	defer resp.Body.Close()
	page, err := io.ReadAll(resp.Body)
	b.ts.Check(err)
	if resp.StatusCode != http.StatusOK {
		b.ts.Fatalf("%s: got %s, want 200 OK\n%s", resp.Request.URL, resp.Status, page)
	}
	return string(page)
}
