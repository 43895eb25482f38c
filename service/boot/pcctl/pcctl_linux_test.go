package pcctl

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/population"
	"tramxa/localui/pcpages"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

const cableMAC = "52:54:00:12:34:56"

// A testPC is a file tree with one network card. The card is named lo, so it has the address 127.0.0.1.
type testPC struct {
	system
	t  *testing.T
	mu sync.Mutex
	// systemctl's arguments, the access log and root's log
	commands, entries []string
	journal           bytes.Buffer
}

func newPC(t *testing.T) *testPC {
	root, err := os.MkdirTemp("", "pc") // t.TempDir is too long for a socket's name
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(root) })
	p := &testPC{t: t}
	p.system = system{root, func(args ...string) error {
		p.commands = append(p.commands, strings.Join(args, " "))
		return nil
	}}
	p.write("sys/class/net/lo/type", "1\n")
	p.write("sys/class/net/lo/address", cableMAC+"\n")
	p.write(wifiFile, "")
	p.write(filepath.Dir(requestFile)+"/.keep", "")
	return p
}

func (p *testPC) write(name, text string) {
	p.t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(p.path(name)), 0o755), os.WriteFile(p.path(name), []byte(text), 0o644)); err != nil {
		p.t.Fatal(err)
	}
}

// client starts root's side, as the path unit does, and returns the station's.
func (p *testPC) client() client {
	var wg sync.WaitGroup
	p.t.Cleanup(wg.Wait)
	wg.Go(func() {
		for ctxtime.Sleep(p.t.Context(), time.Millisecond) {
			if _, err := os.Lstat(p.path(requestFile)); err == nil {
				p.mu.Lock()
				if err := p.serve(slog.New(slog.NewTextHandler(&p.journal, nil))); err != nil {
					p.t.Error(err)
				}
				p.mu.Unlock()
			}
		}
	})
	return client{p.system, func(_ context.Context, user uint32, kind string) error {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.entries = append(p.entries, fmt.Sprint(user, " ", kind))
		return nil
	}}
}

func (p *testPC) site() *pagetest.Station {
	return pagetest.New(p.t, pagetest.WithUplink, func(_ *pagetest.Station, o *stationpages.Options) {
		o.Maintenance.PC = p.client()
	}).WithUsers()
}

// scanResults is in the format of wpa_supplicant 2.10.
const scanResults = "bssid / frequency / signal level / flags / ssid\n" +
	"02:00:00:00:01:00\t2437\t-70\t[WPA2-PSK-CCMP][ESS][UTF-8]\tTr\\xe1\\xba\\xa1m Y T\\xe1\\xba\\xbf\n" +
	"02:00:00:00:02:00\t2437\t-30\t[WPA2-SAE-CCMP][SAE-H2E][ESS]\t<b>\\\"a\\\\e\\e\\n\\xff \n" +
	"02:00:00:00:03:00\t5180\t-40\t[WPA2-PSK-CCMP][ESS]\tTr\\xe1\\xba\\xa1m Y T\\xe1\\xba\\xbf\n" +
	"02:00:00:00:04:00\t2437\t-50\t[WPA2-PSK-CCMP][ESS]\t\\x00\\x00\n" +
	"02:00:00:00:05:00\t2437\t-50\t[WPA2-PSK-CCMP][ESS]\t\n" +
	"02:00:00:00:06:00\t2437\t-60\t[WPA2-EAP-CCMP][ESS]\tUBND\n" +
	"02:00:00:00:07:00\t2437\t-65\t[WEP][ESS]\tcu\n" +
	"02:00:00:00:08:00\t2437\t-80\t[WPS][ESS]\tquan\n"

const oddName = "<b>\"a\\e\x1b\n\xff "

func TestParseScan(t *testing.T) {
	want := []pcpages.Network{
		{SSID: []byte(oddName), Security: pcpages.Secured, Signal: -30},
		{SSID: []byte("Trạm Y Tế"), Security: pcpages.Secured, Signal: -40},
		{SSID: []byte("UBND"), Security: pcpages.Unsupported, Signal: -60},
		{SSID: []byte("cu"), Security: pcpages.Unsupported, Signal: -65},
		{SSID: []byte("quan"), Security: pcpages.Open, Signal: -80},
	}
	if got := parseScan(scanResults); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// supplicant stands in for wpa_supplicant, which needs a radio. It answers each SELECT_NETWORK with the next event.
func (p *testPC) supplicant(events ...string) {
	if err := os.MkdirAll(p.path(socketDir), 0o755); err != nil {
		p.t.Fatal(err)
	}
	c, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: p.path(socketDir + "/lo")})
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { _ = c.Close() })
	go func() {
		for b := make([]byte, 4096); ; {
			n, from, err := c.ReadFromUnix(b)
			if err != nil {
				return
			}
			replies := []string{"OK\n"}
			switch string(b[:n]) {
			case "SCAN_RESULTS":
				replies = []string{scanResults}
			case "ADD_NETWORK":
				replies = []string{"0\n"}
			case "SELECT_NETWORK 0":
				replies, events = []string{"<3>CTRL-EVENT-SCAN-STARTED ", "OK\n", events[0]}, events[1:]
			}
			for _, r := range replies {
				_, _ = c.WriteToUnix([]byte(r), from)
			}
		}
	}()
}

func TestJoinAndForget(t *testing.T) {
	p := newPC(t)
	p.supplicant("<3>CTRL-EVENT-CONNECTED - Connection to 02:00:00:00:01:00 completed [id=0 id_str=]",
		`<3>CTRL-EVENT-SSID-TEMP-DISABLED id=0 ssid="CTRL-EVENT-CONNECTED" auth_failures=1 duration=10 reason=WRONG_KEY`,
		"<3>CTRL-EVENT-AUTH-REJECT 02:00:00:00:02:00 auth_type=3 auth_transaction=2 status_code=1")
	p.write(savedFile(cableMAC), "Address=10.0.0.5/24\n")
	b := p.site().Login("huong")
	const password = "ThisIsAPassword"
	// The key is a test vector of IEEE 802.11i, annex H.4.
	const key = "0dc0d6eb90555ed6419756b9a15ec3e3209b63df707dd508d14581f8982721af"
	pages := b.Post("/may-nay", url.Values{"op": {"join"}, "ssid": {"6375"}, "hidden": {"ThisIsASSID"}, "password": {password}}).
		Is(http.StatusOK).MustContain("Đã nối Wi-Fi", "ThisIsASSID", "Trạm Y Tế").Body
	saved := p.read(wifiFile)
	if got := settings(saved, "psk"); got != key {
		t.Errorf("got key %s, want %s", got, key)
	}
	if info, err := os.Stat(p.path(wifiFile)); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("got %v, %v, want mode 0600", info, err)
	}
	if got := p.read(savedFile(cableMAC)); got != "" {
		t.Errorf("got %q, want no fixed address of the previous network", got)
	}
	for _, c := range []struct{ ssid, password, want string }{
		{"Trạm Y Tế", password, "Sai mật khẩu"},
		{oddName, password, "Sai mật khẩu"},
		{"Trạm Y Tế", "", "cần mật khẩu"},
		{"Trạm Y Tế", "ngan", "8 đến 63"},
		{"quan", password, "để trống ô mật khẩu"},
		{"UBND", password, "kiểu bảo mật"},
		{"", password, "Hãy chọn một mạng"},
		{strings.Repeat("ạ", 11), password, "Hãy chọn một mạng"},
		{"quan", strings.Repeat("x", 5000), "không hiểu"},
	} {
		pages += b.Post("/may-nay", url.Values{"op": {"join"}, "ssid": {hex.EncodeToString([]byte(c.ssid))}, "password": {c.password}}).
			Is(http.StatusUnprocessableEntity).MustContain(c.want).Body
		if got := p.read(wifiFile); got != saved {
			t.Errorf("%q: got saved network %q, want %q", c.ssid, got, saved)
		}
	}
	b.Post("/may-nay", url.Values{"op": {"forget"}}).Is(http.StatusOK).MustContain("Chưa chọn mạng")
	p.mu.Lock()
	defer p.mu.Unlock()
	if want := []string{"1 pc:join", "1 pc:forget"}; !slices.Equal(p.entries, want) {
		t.Errorf("got log entries %q, want %q", p.entries, want)
	}
	all := fmt.Sprint(pages, p.journal.String(), p.commands, p.read(replyFile), p.read(requestFile), p.read(wifiFile))
	for _, secret := range []string{password, hex.EncodeToString([]byte(password)), key, `<b>"a`} {
		if strings.Contains(all, secret) {
			t.Errorf("got %q in a page, log or file, want it nowhere", secret)
		}
	}
}

func TestAddressIsSavedOnlyWhenKept(t *testing.T) {
	p := newPC(t)
	p.write(seedFile, "[Network]\nAddress=10.0.0.5/24\n")
	do := func(r pcpages.Request, wantErr, wantTrial, wantFixed, wantSaved bool) {
		t.Helper()
		r.Link = cableMAC
		err, st := p.do(r), p.status()
		got, want := []bool{err != nil, st.Trial, st.Links[0].Fixed, p.read(savedFile(cableMAC)) != ""}, []bool{wantErr, wantTrial, wantFixed, wantSaved}
		if !slices.Equal(got, want) {
			t.Fatalf("%s: %v: got error, trial, fixed, saved = %v, want %v", r.Op, err, got, want)
		}
	}
	fixed := pcpages.Request{Op: pcpages.OpFixed, Address: "192.168.1.10", Mask: "255.255.255.0", Gateway: "192.168.1.1"}
	do(pcpages.Request{Op: pcpages.OpKeep}, true, false, true, false)
	do(fixed, false, true, true, false)
	do(fixed, true, true, true, false)
	do(pcpages.Request{Op: pcpages.OpKeep}, true, true, true, false) // the card does not have the address
	do(pcpages.Request{Op: pcpages.OpRevert}, false, false, true, false)
	do(pcpages.Request{Op: pcpages.OpAuto}, false, true, false, false)
	do(pcpages.Request{Op: pcpages.OpKeep}, false, false, false, true) // overrides the seed
	if want := []string{"start " + trialUnit, "stop " + trialUnit, "start " + trialUnit, "stop " + trialUnit}; !slices.Equal(p.commands, want) {
		t.Errorf("got commands %q, want %q", p.commands, want)
	}
	p.systemctl = func(...string) error { return errors.New("no such unit") }
	do(fixed, true, false, false, true) // nothing would end this trial
}

func TestFixedAddress(t *testing.T) {
	for in, want := range map[string]string{
		"192.168.1.10|255.255.255.0|192.168.1.1|":            "192.168.1.10/24|192.168.1.1|192.168.1.1",
		"10.1.1.255| /16 | 10.1.0.1 |10.1.0.2, 10.1.0.3":     "10.1.1.255/16|10.1.0.1|10.1.0.2 10.1.0.3",
		"192.168.1.10|24||":                                  "192.168.1.10/24||",
		"192.168.1.10|255.0.255.0||":                         "subnet mask",
		"192.168.1.10|32||":                                  "subnet mask",
		"192.168.1.10|||":                                    "subnet mask",
		"192.168.1.0|24||":                                   "IP address",
		"192.168.1.255|24||":                                 "IP address",
		"192.168.1|24||":                                     "IP address",
		"127.0.0.2|8||":                                      "IP address",
		"169.254.1.1|16||":                                   "IP address",
		"224.0.0.5|24||":                                     "IP address",
		"250.0.0.5|24||":                                     "IP address",
		"fd00::5|24||":                                       "IP address",
		"192.168.1.10\nDNS=10.0.0.1|24||":                    "IP address",
		"192.168.1.10|24|192.168.0.1|":                       "192.168.1.0/24",
		"192.168.1.10|24|192.168.1.10|":                      "gateway",
		"192.168.1.10|24|192.168.1.255|":                     "gateway",
		"192.168.1.10|24|192.168.1.1|10.0.0.1\nDHCPServer=1": "DNS",
	} {
		f := strings.Split(in, "|")
		text, err := fixedAddress(pcpages.Request{Address: f[0], Mask: f[1], Gateway: f[2], DNS: f[3]}, 1024)
		got := settings(text, "Address") + "|" + settings(text, "Gateway") + "|" + settings(text, "DNS")
		if err == nil && got != want || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %q, %v, want %q", in, got, err, want)
		}
	}
}

func TestRights(t *testing.T) {
	p := newPC(t)
	c := p.client()
	for _, tc := range []struct {
		role population.Role
		op   pcpages.Op
		may  bool
	}{
		{population.RoleOfficer, pcpages.OpPowerOff, true},
		{population.RoleTechnician, pcpages.OpReboot, true},
		{population.RoleHead, pcpages.OpStatus, true},
		{population.RoleOfficer, pcpages.OpFixed, false},
		{population.RoleOfficer, pcpages.OpKeep, false},
		{population.RoleAuditor, pcpages.OpPowerOff, false},
		{population.RoleCollaborator, pcpages.OpStatus, false},
	} {
		_, err := c.Do(t.Context(), access.As(population.User{Number: 7, Role: tc.role}), pcpages.Request{Op: tc.op})
		if tc.may && err != nil || !tc.may && !errors.Is(err, access.ErrForbidden) {
			t.Errorf("%v, %s: got %v, want allowed = %v", tc.role, tc.op, err, tc.may)
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	got := slices.Concat(p.commands, p.entries)
	want := []string{"--no-block start tramxa-power@poweroff.service", "--no-block start tramxa-power@reboot.service", "7 pc:poweroff", "7 pc:reboot"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestInvalidRequestIsRemovedAndRefused(t *testing.T) {
	const valid = `{"id":"1","op":"poweroff"}`
	text := func(s string) func(string) error {
		return func(name string) error { return os.WriteFile(name, []byte(s), 0o600) }
	}
	for what, create := range map[string]func(string) error{
		"unknown operation": text(`{"id":"1","op":"halt"}`),
		"unknown field":     text(`{"id":"1","op":"poweroff","when":1}`),
		"trailing data":     text(valid + "{}"),
		"too long":          text(valid + strings.Repeat(" ", maxRequest)),
		"symbolic link":     func(name string) error { return errors.Join(text(valid)(name+"2"), os.Symlink(name+"2", name)) },
		"FIFO":              func(name string) error { return syscall.Mkfifo(name, 0o600) },
		"directory":         func(name string) error { return os.MkdirAll(name+"/x", 0o700) },
	} {
		p := newPC(t)
		var answer reply
		if err := errors.Join(create(p.path(requestFile)), p.serve(slog.New(slog.DiscardHandler)), json.Unmarshal([]byte(p.read(replyFile)), &answer)); err != nil {
			t.Fatal(err)
		}
		if _, err := os.Lstat(p.path(requestFile)); err == nil || answer.Refusal != errBadRequest.Text || p.commands != nil {
			t.Errorf("%s: got file error %v, refusal %q, commands %q, want a removed and refused request", what, err, answer.Refusal, p.commands)
		}
	}
}

// TestReleasedRequest pins the format, which a newer station sends to an older root.
func TestReleasedRequest(t *testing.T) {
	const want = `{"id":"1","op":"join","ssid":"/w==","password":"p","link":"l","address":"a","mask":"m","gateway":"g","dns":"d"}`
	got, err := json.Marshal(request{"1", pcpages.Request{Op: pcpages.OpJoin, SSID: []byte{255}, Password: "p", Link: "l", Address: "a", Mask: "m", Gateway: "g", DNS: "d"}})
	if err != nil || string(got) != want {
		t.Errorf("got %s, %v, want %s", got, err, want)
	}
}

func TestMeteredIsProposed(t *testing.T) {
	p := newPC(t)
	p.write("sys/class/net/usb0/type", "1")
	b := p.site().Login("tho")
	for _, c := range []struct {
		driver   string
		metric   int
		proposed bool
		text     string
	}{
		{"rndis_host", 512, true, "Điện thoại hoặc USB 4G"},
		{"ipheth", 512, true, "Điện thoại hoặc USB 4G"},
		{"rndis_host", 4096, false, "Điện thoại hoặc USB 4G"},
		{"r8152", 512, false, "Dây mạng"},
		{"qmi_wwan", 4096, false, "Loại này phải quay số"},
	} {
		p.write("sys/class/net/usb0/device/uevent", "DEVTYPE=usb_interface\nDRIVER="+c.driver+"\n")
		p.write("proc/net/route", fmt.Sprintf("Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n"+
			"lo\t00000000\t0101A8C0\t0003\t0\t0\t1024\t00000000\t0\t0\t0\n"+
			"usb0\t00000000\t812AA8C0\t0003\t0\t0\t%d\t00000000\t0\t0\t0\n"+
			"usb0\t002AA8C0\t00000000\t0001\t0\t0\t1\t00FFFFFF\t0\t0\t0\n", c.metric))
		page := b.Get("/may-nay").Is(http.StatusOK).MustContain(c.text, "192.168.1.1")
		if got := strings.Contains(page.Body, `name="metered"`); got != c.proposed {
			t.Errorf("%s with metric %d: got proposal %v, want %v", c.driver, c.metric, got, c.proposed)
		}
	}
}

// FuzzNetworkBlock checks that no name or password can add a line or a quote to wpa_supplicant's file.
func FuzzNetworkBlock(f *testing.F) {
	f.Add([]byte(oddName), "a\"\n}\nnetwork={")
	f.Add([]byte("a"), strings.Repeat("Ab", 32))
	f.Add([]byte(scanResults[:32]), "")
	safe := regexp.MustCompile(`^(\w+=[0-9a-f]+|key_mgmt=[A-Z0-9 -]+)$`)
	f.Fuzz(func(t *testing.T, ssid []byte, password string) {
		parseScan(password)
		lines, _ := networkBlock(ssid, password)
		for _, line := range lines {
			if !safe.MatchString(line) {
				t.Errorf("got line %q, want only hexadecimal values", line)
			}
		}
	})
}
