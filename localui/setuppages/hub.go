package setuppages

import (
	"errors"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/localui"
)

// maxStation is the largest station number that a hub assigns.
const maxStation = 1 << 31

const maxHubs = 9

type hubView struct {
	Station, Mint, Hub, Pin string
	PinShort                string // abbreviated Pin
	Later, Metered          bool
	Invited                 bool // the values are an invitation's
	KeyFile                 bool
	CanBack                 bool
	CanUpload               bool
	Sticks                  []stickLine
	Taken                   string // describes the file just imported
}

type stickLine struct{ ID, Label string }

func viewHub(s *setup, v *setupVisit) (any, error) {
	st, k := &s.state, &s.state.Known
	b := hubView{CanUpload: s.o.ImportFile != nil, KeyFile: st.KeyFile, CanBack: s.o.Restore != nil}
	station, mint, hub, pin := st.Station, st.Mint, st.Hub, st.HubPin
	if station == 0 {
		station, mint, hub, pin = k.Station, k.Mint, k.Hub, k.HubPin
	}
	b.Station, b.Mint = v.fieldValue("station", number(station)), v.fieldValue("mint", number(mint))
	b.Hub, b.Pin = v.fieldValue("hub", strings.Join(hub, ", ")), v.fieldValue("pin", pin)
	b.Invited = k.UnitName != "" && station == k.Station && pin == k.HubPin && pin != "" && len(v.faults) == 0
	b.PinShort = shortPin(b.Pin)
	b.Later = v.fieldValue("later", map[bool]string{true: "1"}[st.Station != 0 && len(st.Hub) == 0]) != ""
	b.Metered = v.fieldValue("metered", map[bool]string{true: "1"}[st.Metered]) != "" || st.Station == 0 && s.metered(v)
	if s.o.USBFiles != nil && s.o.ImportUSBFile != nil {
		for _, f := range s.o.USBFiles(v.r.Context()) {
			b.Sticks = append(b.Sticks, stickLine{f.ID, f.Label.In(v.Lang)})
		}
	}
	switch v.r.URL.Query().Get("tep") {
	case "khoa":
		b.Taken = v.Text("setup.hub.took_key")
	case "seed":
		b.Taken = v.Text("setup.hub.took_seed")
	}
	return b, nil
}

func number(n uint32) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatUint(uint64(n), 10)
}

// shortPin abbreviates the hub's pinned key fingerprint for comparison by eye.
func shortPin(pin string) string {
	pin = strings.Join(strings.Fields(pin), "")
	if len(pin) < 16 {
		return ""
	}
	return pin[:6] + "…" + pin[len(pin)-6:]
}

func postHub(s *setup, v *setupVisit) error {
	station, ok := readNumber(v.sent("station"))
	switch {
	case !ok:
		v.fieldError("station", "setup.hub.number_wrong")
	case station == 0:
		v.fieldError("station", "setup.hub.number_missing")
	}
	mint, ok := readNumber(v.sent("mint"))
	if !ok {
		v.fieldError("mint", "setup.hub.number_wrong")
	}
	hub, pin := splitHubs(v.sent("hub")), strings.Join(strings.Fields(v.sent("pin")), "")
	if v.sent("later") != "" {
		hub, pin = nil, ""
	} else {
		s.checkHub(v, hub, pin)
	}
	if len(v.faults) == 0 {
		s.state.Station, s.state.Mint, s.state.Hub, s.state.HubPin = station, mint, hub, pin
		s.state.Metered = v.sent("metered") != "" && len(hub) > 0
	}
	return nil
}

func (s *setup) checkHub(v *setupVisit, hub []string, pin string) {
	if len(hub) == 0 {
		v.fieldError("hub", "setup.hub.missing")
	}
	if len(hub) > maxHubs {
		v.fieldError("hub", "setup.hub.too_many", "max", maxHubs)
	}
	for _, h := range hub {
		host, port, err := net.SplitHostPort(h)
		if n, bad := strconv.ParseUint(port, 10, 16); err != nil || bad != nil || n == 0 || !isHostName(host) {
			v.fieldError("hub", "setup.hub.address_wrong")
		}
	}
	switch {
	case pin == "":
		v.fieldError("pin", "setup.hub.pin_missing")
	case len(pin) > 4*maxPlace || s.o.CheckPin != nil && s.o.CheckPin(pin) != nil:
		v.fieldError("pin", "setup.hub.pin_wrong")
	}
}

// readNumber parses a station or mint number. The empty string is 0.
func readNumber(s string) (uint32, bool) {
	if s == "" {
		return 0, true
	}
	n, err := strconv.ParseUint(s, 10, 32)
	return uint32(n), err == nil && n <= maxStation && localui.IsDigits(s)
}

func splitHubs(s string) []string {
	return strings.FieldsFunc(s, func(r rune) bool { return r == ',' || r == ';' || r == ' ' || r == '\t' || r == '\n' || r == '\r' })
}

// isHostName reports whether s is an address or a name made of letters, digits,
// hyphens and dots.
func isHostName(s string) bool {
	if net.ParseIP(s) != nil {
		return true
	}
	return s != "" && len(s) <= 253 && !strings.HasPrefix(s, "-") && !strings.ContainsFunc(s, func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && r != '-' && r != '.'
	})
}

// filePost imports an uploaded file.
func (s *setup) filePost(v *setupVisit) error {
	if s.o.ImportFile == nil {
		return localui.ErrNotFound
	}
	f, _, err := v.r.FormFile("file")
	if errors.Is(err, http.ErrMissingFile) {
		v.fieldError("file", "setup.hub.file_missing")
		return s.hubAgain(v)
	}
	if err != nil {
		return localui.ErrBadInput
	}
	defer f.Close()
	b, err := io.ReadAll(f)
	if err != nil {
		return localui.ErrBadInput
	}
	taken, err := s.o.ImportFile(v.r.Context(), b)
	return s.applyFile(v, taken, err)
}

// usbPost imports a file from a USB drive.
func (s *setup) usbPost(v *setupVisit) error {
	if s.o.USBFiles == nil || s.o.ImportUSBFile == nil {
		return localui.ErrNotFound
	}
	id := v.r.PostForm.Get("id")
	if !slices.ContainsFunc(s.o.USBFiles(v.r.Context()), func(f USBFile) bool { return f.ID == id }) {
		v.fieldError("file", "setup.hub.stick_gone")
		return s.hubAgain(v)
	}
	taken, err := s.o.ImportUSBFile(v.r.Context(), id)
	return s.applyFile(v, taken, err)
}

// applyFile prefills the setup's hub step from a seed or key file. It rejects a file for another commune.
func (s *setup) applyFile(v *setupVisit, t ImportedFile, err error) error {
	switch {
	case err != nil:
		v.fieldErrorText("file", v.DetailedErrorMessage(err))
	case t.Prefill.Unit != "" && s.state.Unit != "" && t.Prefill.Unit != s.state.Unit:
		v.fieldError("file", "setup.hub.other_unit", "unit", t.Prefill.Unit, "chosen", s.state.Unit)
	}
	if len(v.faults) > 0 {
		return s.hubAgain(v)
	}
	what := "seed"
	if t.KeyFile {
		what, s.state.KeyFile = "khoa", true
	}
	st := &s.state // the file's values override earlier input
	st.Known.merge(Prefill{Station: st.Station, Mint: st.Mint, Hub: st.Hub, HubPin: st.HubPin})
	st.Known.merge(t.Prefill)
	st.Station, st.Mint, st.Hub, st.HubPin = 0, 0, nil, ""
	if err := s.save(); err != nil {
		return err
	}
	if t.Prefill.Invitation != "" {
		s.o.Prefill.Invitation = t.Prefill.Invitation
		v.redirect("giay-moi")
		return nil
	}
	v.redirect("noi-tinh?tep=" + what)
	return nil
}

func (s *setup) hubAgain(v *setupVisit) error {
	v.r.PostForm = nil
	err := s.showAgain(v, "noi-tinh")
	if errors.Is(err, errShown) {
		return nil
	}
	return err
}
