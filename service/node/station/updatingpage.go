package station

import (
	"context"

	"tramxa/appliance/lib/i18n"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/service/node/cliout"
	"tramxa/service/update"
)

// status is what the pages show.
func (u *Updating) status() adminpages.UpdateStatus {
	v, err := cliout.ReadBuild()
	if err != nil {
		v = cliout.ReadVersion()
	}
	out := adminpages.UpdateStatus{Version: v.Version, Commit: v.Commit, Build: v.Build, Trial: u.n.Launcher.Trial()}
	u.mu.Lock()
	out.Stage, out.Percent = u.Stage, u.percent
	if u.Offer != nil {
		out.Offered = u.Offer.release.Version
	}
	u.mu.Unlock()
	switch {
	case out.Trial:
		out.Stage = "trying"
	case u.n.Works.Waiting():
		out.Stage = "waiting"
	}
	st, err := u.store.Status()
	if err != nil {
		return out // the log has it; the pages show what is known
	}
	out.Development = st.Development
	if st.CanGoBack && st.Previous != nil {
		out.Previous = st.Previous.Version
	}
	if n := len(st.Left); n > 0 && st.Left[n-1].Sequence > st.Current.Sequence {
		out.Refused = st.Left[n-1].Version
		out.Why = st.Left[n-1].Reason
	}
	return out
}

// check, apply and back are the buttons.
//
// check does not call it a failure that the line is down when a stick has a new
// version.
func (u *Updating) check(ctx context.Context) error {
	err := u.look(ctx, true)
	u.mu.Lock()
	found := u.Offer != nil
	u.mu.Unlock()
	if err != nil && found {
		u.n.log.Info("a new version was found, but not all places could be asked", "error", err)
		return nil
	}
	return refusalOf(err)
}

func (u *Updating) Apply(ctx context.Context) error {
	u.mu.Lock()
	o, stage := u.Offer, u.Stage
	u.mu.Unlock()
	switch {
	case u.n.Works.Waiting():
		return ErrRestartWaits
	case u.n.Launcher.Trial():
		return i18n.NewError("Một bản mới đang được thử. Đợi ba phút rồi bấm lại.", "A new version is on trial. Wait three minutes and press again.")
	case o == nil || stage != "" && o.File != "":
		return i18n.NewError("Không có bản mới nào để nhận lúc này. Bấm Tìm bản mới.", "There is no new version to take now. Press Look for a new version.")
	case stage == "fetching":
		return nil // what was pressed for is going on
	case o.File == "": // begins when the looking is done
		select {
		case u.Wanted <- struct{}{}: // it may take an hour on a slow line
		default:
		}
		return nil
	}
	return refusalOf(u.take(ctx, o, true))
}

func (u *Updating) back(context.Context) error {
	if u.n.Works.Waiting() {
		return ErrRestartWaits
	}
	if err := u.store.Rollback(); err != nil {
		return refusalOf(err)
	}
	u.n.RestartWhenIdle("back to the version before")
	return nil
}

// ErrRestartWaits answers a page that was opened before.
var ErrRestartWaits = i18n.NewError("Trạm đang đợi việc đang chạy xong để khởi động lại. Đợi trạm khởi động lại rồi làm lại.",
	"The station waits for what is running before it starts again. Wait for that, then do it again.")

// refusalOf turns a refusal of package update into one that pages say.
func refusalOf(err error) error {
	if no := update.AsRefusal(err); no != nil {
		return &i18n.Error{Text: no.Text}
	}
	return err
}
