package adminpages

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/replication/orders"
	"tramxa/replication/stationstatus"
)

// syncBody is the data of the sync status page: how many records are stored, unsent and acknowledged.
type syncBody struct {
	stationstatus.Status
	Now       liveState
	CanMeter  bool
	Refused   string // why a change of settings was rejected
	Checks    checksCard
	Problems  []localui.CheckLine
	CanSync   bool
	CanTest   bool
	Asked     bool
	Technical bool
	Join      *joinView // nil if no invitation is needed
	MayRekey  bool
	Joined    bool       // an invitation was just accepted
	Files     *filesView // nil if no files are replicated
	Carries   bool       // records can be sent by courier file

	Metering orders.Source // who has chosen whether the connection is metered; "" if there is no page of settings

	Tethered bool // the route leads through a phone or USB modem

	CanDistrict     bool   // the user may set the district's address
	DistrictTyped   string // the value of its field
	DistrictRefused string // why it was rejected
}

func (s *Pages) syncPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return s.syncShow(w, r, v, http.StatusOK, "")
}

func (s *Pages) syncShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, refused string) (err error) {
	st := s.Status()
	b := syncBody{Status: st, Now: liveOf(v.Localizer, st, nil), Refused: refused,
		CanMeter: s.canMeter() && st.Line != stationstatus.LineNone && slices.Contains(access.Operate, v.User.Role),
		CanSync:  s.Uplink != nil, Carries: s.Courier != nil, Asked: r.URL.Query().Get("gui") != "",
		Technical: v.User.Role == population.RoleTechnician || v.User.Role == population.RoleHead}
	b.CanTest, b.Tethered = s.ManagesUplink(), s.Maintenance.PC != nil && s.Maintenance.PC.Tethered()
	if s.Uplink != nil {
		b.Metering = s.Province.Settings()[orders.Metered].Source
	}
	s.showDistrict(r, v, &b)
	b.Checks = s.checksCard(v, "/trang-thai")
	b.Problems = slices.DeleteFunc(slices.Clone(b.Checks.Lines), func(l localui.CheckLine) bool {
		return l.Result == check.Good || l.Name == "sync" || l.Name == "leftovers" || l.Name == "clock" // these have notes of their own
	})
	s.showProvince(r, v, &b)
	if b.Files, err = s.filesCard(r, v); err != nil {
		return err
	}
	return s.Show(w, v, status, "sync", v.Text("sync.title"), b)
}

// liveState is the websocket message: the sync status badge and the figures of the sync status page.
type liveState struct {
	localui.Pill
	Here    string `json:"here"`
	Waiting string `json:"waiting"`
	Way     string `json:"way"` // result of ConnectionText
	There   string `json:"there"`
	Got     string `json:"got"`
	Ask     string `json:"ask"` // label of the sync button
	All     bool   `json:"all"` // no records are unsent

	Held     string `json:"held"`     // records at the district
	District string `json:"district"` // result of districtText
}

func liveOf(w localui.Localizer, st stationstatus.Status, checks check.List) liveState {
	l := liveState{Pill: SyncBadge(w, st, checks), Here: w.Num(st.Head), Waiting: w.Num(st.Unsent() - st.AtDistrict()), Way: ConnectionText(w, st), There: w.Num(st.Acked),
		Got: w.Text("sync.never"), Ask: w.Text("sync.now"), All: st.Unsent() == 0}
	if st.District.Address != "" {
		l.Held, l.District = w.Num(st.AtDistrict()), districtText(w, st)
	}
	if st.Stopped == stationstatus.StoppedForgotten {
		l.Got = w.Text("sync.resend")
	} else if st.Acked > 0 {
		l.Got = w.Text("sync.there_text", "at", w.Clock(st.AckedAt, st.Now))
	}
	if l.All && st.FilesWaiting == 0 {
		l.Ask = w.Text("sync.fetch")
	}
	return l
}

// ConnectionText describes the state of the connection to the hub and when unsent records will be sent.
func ConnectionText(w localui.Localizer, st stationstatus.Status) string {
	soon, waits := st.Leaves.Sub(st.Now) < 2*time.Minute, st.Unsent() > st.AtDistrict()
	switch {
	case st.Line == stationstatus.LineStopped && st.Stopped != "":
		return w.Text("line." + st.Stopped)
	case !waits && st.AtDistrict() > 0:
		return w.Text("district.all_there")
	case st.Line == stationstatus.LineSending && st.Takes > 0:
		return w.Text("line.sending_left", "left", remainingText(w, st.Takes))
	case st.Line == stationstatus.LineNone, st.Line == stationstatus.LineStopped, st.Line == stationstatus.LineSending, st.Line == stationstatus.LineWaiting:
		return w.Text("line." + cmp.Or(st.Line, "none"))
	case waits && st.Leaves.IsZero():
		return w.Text("line.next")
	case waits && soon:
		return w.Text("line.soon")
	case waits:
		return w.Text("line.leaves", "at", w.Clock(st.Leaves, st.Now))
	case st.FilesWaiting > 0:
		return w.Text("files.unsent", "n", w.Num(st.FilesWaiting))
	case st.District.InUse:
		return w.Text("district.in_use")
	case st.Connected:
		return w.Text("line.connected")
	}
	return w.Text("line." + st.Line)
}

func remainingText(w localui.Localizer, d time.Duration) string {
	if d < 90*time.Second {
		return w.Text("left.seconds", "n", 10*(int(d/(10*time.Second))+1))
	}
	return w.Text("left.minutes", "n", int((d+30*time.Second)/time.Minute))
}

// meteredPost sets whether the connection is metered. The setting applies immediately.
func (s *Pages) meteredPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if !s.canMeter() {
		return localui.ErrNotFound
	}
	metered := "no"
	if r.PostForm.Get("metered") != "" {
		metered = "yes"
	}
	err := s.Uplink.Choose(v.Caller(), orders.Metered, metered)
	if no, ok := errors.AsType[*i18n.Error](err); ok {
		return s.syncShow(w, r, v, http.StatusUnprocessableEntity, no.In(v.Lang))
	}
	if err != nil {
		return err
	}
	return localui.Redirect(w, r, "/trang-thai")
}

// syncNow requests an exchange with the hub. Repeating the request is safe.
func (s *Pages) syncNow(w http.ResponseWriter, r *http.Request, _ *localui.Visit) error {
	if s.Uplink != nil {
		s.Uplink.SyncNow()
	}
	return localui.Redirect(w, r, "/trang-thai?gui=1")
}
