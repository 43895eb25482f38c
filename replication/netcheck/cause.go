package netcheck

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"syscall"

	"tramxa/appliance/lib/i18n"
	"tramxa/replication/district"
	"tramxa/replication/spoke"
	"tramxa/replication/tunnel"
)

// A Step is a part of the path to the province.
type Step string

// The steps.
const (
	StepCable    Step = "cable"
	StepDNS      Step = "dns"
	StepPortal   Step = "portal"
	StepProxy    Step = "proxy"
	StepFirewall Step = "firewall"
	StepClock    Step = "clock"
	StepDistrict Step = "district" // only if the verdict is about the way through the district
	StepProvince Step = "province"
)

var steps = []Step{StepCable, StepDNS, StepPortal, StepProxy, StepFirewall, StepClock, StepDistrict, StepProvince}

// A Cause says why a connection fails. The values are part of the JSON output.
type Cause string

// The causes.
const (
	Cable         Cause = "cable"
	DNS           Cause = "dns"
	Portal        Cause = "portal"
	Proxy         Cause = "proxy"
	ProxyPassword Cause = "proxy_password"
	Firewall      Cause = "firewall"  // a device refuses the stream, or answers in the server's place
	NoAnswer      Cause = "no_answer" // a firewall drops packets, or the server is off
	Clock         Cause = "clock"
	ServerDown    Cause = "server_down"
	WrongServer   Cause = "wrong_server"
	Busy          Cause = "busy"
	Unregistered  Cause = "unregistered"
	Fenced        Cause = "fenced"
	Refused       Cause = "refused"
	CutOff        Cause = "district_cut_off"
	Untested      Cause = "untested" // the district cannot pass the test on to the hub
	NotJoined     Cause = "not_joined"
)

// Step returns the step that fails, or "" for the empty Cause.
func (c Cause) Step() Step {
	switch c {
	case "", Cable, DNS, Portal, Proxy, Firewall, Clock:
		return Step(c)
	case ProxyPassword:
		return StepProxy
	case NoAnswer:
		return StepFirewall
	}
	return StepProvince
}

// ErrCutOff is the error of a Probe whose district answers but does not reach the hub.
var ErrCutOff = i18n.NewError("Tỉnh không trả lời. Khu vực giữ dữ liệu và sẽ gửi sau; lâu vẫn thế thì gọi tỉnh.",
	"The province does not answer. The district keeps the records and sends them later; if this lasts, call the province.")

// ErrUntested is the error of a Probe whose district answers but passes no connection on.
var ErrUntested = i18n.NewError("Trạm tới được khu vực, nhưng chưa thử được đường lên tỉnh. Bấm Gửi ngay rồi xem tỉnh đã nhận chưa.",
	"The station reaches its district, but cannot test the way to the province. Send now, and see whether the province confirms.")

var (
	works      = i18n.Text{Vi: "Kết nối với tỉnh tốt.", En: "The connection to the province works."}
	viaRelay   = i18n.Text{Vi: "Kết nối với tỉnh qua khu vực tốt.", En: "The connection to the province works through the district."}
	notJoined  = i18n.Text{Vi: "Máy này chưa có địa chỉ của tỉnh. Xin tỉnh giấy mời.", En: "This PC has no address of the province. Ask the province for an invitation."}
	wrongClock = i18n.Text{Vi: "Mạng vẫn tốt, nhưng đồng hồ máy này lệch với tỉnh. Chỉnh lại ngày giờ; nếu đã đúng thì báo tỉnh.",
		En: "The network works, but this PC's clock differs from the province's. Set the date and time; if they are right, tell the province."}

	errSilent = i18n.NewError("Tường lửa chặn, hoặc máy chủ tỉnh đang tắt. Gọi tỉnh; nếu máy chủ vẫn chạy, nhờ người quản lý mạng mở đường hoặc cho địa chỉ proxy.",
		"A firewall blocks the connection, or the province's server is off. Call the province; if the server runs, ask the network's administrator for access or a proxy.")
	errPortClosed = i18n.NewError("Máy chủ tỉnh không nhận kết nối. Chờ ít phút rồi gọi tỉnh; nếu máy chủ vẫn chạy, báo người quản lý mạng.",
		"The province's server refuses connections. Wait a few minutes, then call the province; if the server runs, tell the network's administrator.")
	errBusy = i18n.NewError("Máy chủ tỉnh đang bận, hoặc kết nối bị ngắt giữa chừng. Vài phút nữa thử lại; vẫn thế thì gọi tỉnh.",
		"The province's server is busy, or the connection was cut. Try again in a few minutes, then call the province.")

	forDistrict = strings.NewReplacer("tỉnh", "khu vực", "province", "district")
)

// causes maps errors to causes. The first match counts. Without a text, the error's own is used.
var causes = []struct {
	err    error
	cause  Cause
	vi, en string
}{
	{err: tunnel.ErrNoNetwork, cause: Cable},
	{err: tunnel.ErrDNS, cause: DNS},
	{err: tunnel.ErrPortal, cause: Portal},
	{err: tunnel.ErrProxyPassword, cause: ProxyPassword},
	{err: tunnel.ErrProxy, cause: Proxy},
	{err: tunnel.ErrProxyScheme, cause: Proxy},
	{err: tunnel.ErrProxyScript, cause: Proxy},
	{err: tunnel.ErrProxySetting, cause: Proxy},
	{err: tunnel.ErrFirewall, cause: Firewall},
	{err: tunnel.ErrInspected, cause: Firewall},
	{err: errSilent, cause: NoAnswer},
	{err: errPortClosed, cause: ServerDown},
	{err: tunnel.ErrHubDown, cause: ServerDown},
	{err: tunnel.ErrWebPage, cause: WrongServer},
	{err: tunnel.ErrCertificate, cause: WrongServer},
	{err: district.ErrUntrusted, cause: WrongServer},
	{err: ErrCutOff, cause: CutOff},
	{err: ErrUntested, cause: Untested},
	{err: district.ErrNoDistrict, cause: Unregistered},
	{err: district.Unknown.Err(), cause: Unregistered},
	{err: district.Fenced.Err(), cause: Fenced},
	{err: district.Revoked.Err(), cause: Fenced},
	{err: district.Replaced.Err(), cause: Fenced},
	{err: district.ErrNotMember, cause: Refused},
	{err: district.ErrFull, cause: Refused},
	{err: district.Mismatch.Err(), cause: Refused},
	{err: district.Unsupported.Err(), cause: Refused},
	{spoke.ErrUnregistered, Unregistered, "Tỉnh chưa biết trạm này. Gọi tỉnh xin giấy mời.", "The province does not know this station. Ask it for an invitation."},
	{spoke.ErrClosed, Fenced, "Tỉnh đã đóng trạm này. Hãy gọi tỉnh.", "The province has closed this station. Call the province."},
	{spoke.ErrRevoked, Fenced, "Tỉnh đã thu hồi khóa của máy này. Xin tỉnh giấy mời thay khóa.", "This PC's keys are revoked. Ask the province for an invitation for new keys."},
	{spoke.ErrReplaced, Fenced, "Tỉnh đã cho máy khác thay máy này. Đừng ghi sổ ở đây; hãy gọi tỉnh.", "Another PC has replaced this one. Record nothing here, and call the province."},
	{spoke.ErrFenced, Fenced, "Tỉnh không nhận sổ từ máy này: trạm đã đóng, hoặc tỉnh chưa cho thay máy. Hãy gọi tỉnh.", "The province has closed this station, or has not admitted this PC. Call the province."},
	{spoke.ErrForked, Refused, "Sổ ở máy này khác sổ tỉnh đang giữ. Nếu trạm không tự nhận lại, hãy gọi tỉnh.", "The records here differ from the province's. Unless the station recovers, call the province."},
	{spoke.ErrRejected, Refused, "Tỉnh không nhận bản ghi của trạm. Hãy gọi tỉnh.", "The province rejects the station's records. Call the province."},
}

func explain(err error, toDistrict bool) Attempt {
	a := Attempt{District: toDistrict, Advice: works}
	if err == nil {
		if toDistrict {
			a.Advice = viaRelay
		}
		return a
	}
	a.Cause, a.Advice, a.Detail = Busy, errBusy.Text, err.Error()
	e, network := errors.AsType[*tunnel.Error](err)
	if network {
		a.Route, a.proxied, a.Detail, err = e.Route.String(), e.Route.Proxy, fmt.Sprint(e.Err), refine(e)
	}
	for _, c := range causes {
		if errors.Is(err, c.err) {
			a.Cause, a.Advice = c.cause, i18n.Text{Vi: c.vi, En: c.en}
			if own, ok := errors.AsType[*i18n.Error](c.err); ok {
				a.Advice = own.Text
			}
			break
		}
	}
	a.atDistrict = toDistrict && (slices.Contains([]Cause{ServerDown, WrongServer, Busy}, a.Cause) || errors.Is(err, district.ErrNotMember) || errors.Is(err, district.ErrFull))
	if toDistrict && (network || a.Cause == Busy) {
		a.Advice = i18n.Text{Vi: forDistrict.Replace(a.Advice.Vi), En: forDistrict.Replace(a.Advice.En)}
	}
	return a
}

// refine returns the cause of e. It tells a closed port and an unplugged cable from silence.
func refine(e *tunnel.Error) error {
	refused := errors.Is(e.Err, syscall.ECONNREFUSED) || errors.Is(e.Err, syscall.Errno(10061)) // the latter on Windows
	switch {
	case !e.Connected && !refused && !hasNetwork():
		return tunnel.ErrNoNetwork
	case e.Cause == tunnel.ErrNoAnswer && refused:
		return errPortClosed
	case e.Cause == tunnel.ErrNoAnswer:
		return errSilent
	}
	return e.Cause
}

// hasNetwork reports whether an interface has a signal and an address that is not link-local.
func hasNetwork() bool {
	all, err := net.Interfaces()
	return err != nil || slices.ContainsFunc(all, func(i net.Interface) bool {
		addrs, _ := i.Addrs() // none on an error
		return i.Flags&net.FlagRunning != 0 && slices.ContainsFunc(addrs, func(a net.Addr) bool {
			ip, ok := a.(*net.IPNet)
			return ok && ip.IP.IsGlobalUnicast()
		})
	})
}
