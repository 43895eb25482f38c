package updater

import (
	"context"
	"errors"
	"io"
	"net"
	"net/url"
	"slices"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/runner"
	"tramxa/replication/district"
	"tramxa/replication/link"
	"tramxa/service/update"
)

// The steps of the recurring work. Each one that fails is reported until it succeeds.
const (
	stepUSB     = "usb"
	stepQuery   = "query"
	stepInstall = "install"
	stepReport  = "report"
	stepConfirm = "confirm"
)

// Checks returns the checks "download", while a download waits for consent or is held, and "job.update", while a
// step of the recurring work has failed. It reads only memory. u may be nil.
func (u *Updater) Checks() (list check.List) {
	if u == nil {
		return nil
	}
	s := u.current()
	c := check.Check{Name: "download", Link: "/ky-thuat", Title: i18n.Text{Vi: "Tải bản mới", En: "Download"}} // the hub's rollout does not wait for it
	if u.holdsOffer() {                                                                                        // it comes first, because consent does not lift the hold
		now, _ := u.n.Now()
		c.Remedy = i18n.Text{Vi: "Nhờ kỹ thuật viên sửa sổ trước.", En: "Have the technician repair the book first."}
		list = append(list, c.Failed(now, i18n.Text{Vi: "Chưa tự cập nhật vì sổ đang hỏng.", En: "The update waits, because the book is damaged."}))
	} else if d := s.Waiting; d.Bytes > 0 {
		c.Remedy = i18n.Text{Vi: "Cho phép tải ở trang Sao lưu, cập nhật, hoặc cập nhật bằng USB.", En: "Allow it on the Backups page, or update from a USB drive."}
		if d.Root {
			c.Subject = "root" // the rollout still expects this station to try new programs
		}
		list = append(list, c.Failed(d.Since, d.Text()))
	}
	for _, step := range []string{stepInstall, stepConfirm, stepQuery, stepReport, stepUSB} {
		if f, ok := s.Failures[step]; ok {
			c := check.Check{Name: runner.CheckPrefix + "update", Link: "/ky-thuat", Title: i18n.Text{Vi: "Tự cập nhật", En: "Automatic updates"},
				Detail: i18n.Text{Vi: f.Error, En: f.Error},
				Remedy: i18n.Text{Vi: "Bấm Tìm bản mới. Nếu mai vẫn còn, báo kỹ thuật viên.", En: "Check for a new version. If this remains tomorrow, call the technician."}}
			return append(list, c.Failed(f.At, i18n.Text{Vi: "Lần chạy gần nhất bị lỗi.", En: "The last run failed."}))
		}
	}
	return list
}

// holdsOffer reports whether Node.Hold keeps the hub's release from being installed.
func (u *Updater) holdsOffer() bool {
	u.mu.Lock()
	o := u.Offer
	u.mu.Unlock()
	return o != nil && o.File == "" && u.n.Hold != nil && u.n.Hold()
}

// Retry repeats the steps behind the results of Checks. An installation goes on in the background.
// It does nothing if u is nil or belongs to a stopped station.
func (u *Updater) Retry(ctx context.Context) {
	if len(u.Checks()) > 0 && u.n.Source != nil {
		_ = u.Check(ctx) // Checks has the outcome
	}
}

// retryFailed repeats the failed steps that a search for releases does not include.
func (u *Updater) retryFailed(ctx context.Context) {
	failures := u.current().Failures
	if _, ok := failures[stepReport]; ok {
		_ = u.record(stepReport, u.sendReports(ctx))
	}
	if _, ok := failures[stepInstall]; ok {
		u.request()
	}
}

// record stores the outcome of a step and returns err. An attempt without a connection proves nothing,
// so it leaves the last outcome.
func (u *Updater) record(step string, err error) error {
	if errors.Is(err, context.Canceled) || isOffline(err) {
		return err
	}
	now, _ := u.n.Now()
	return errors.Join(err, u.change(func(s *state) {
		if !isFault(err) {
			delete(s.Failures, step)
		} else if s.Failures[step].Error != err.Error() {
			s.Failures[step] = failure{now, err.Error()}
		}
	}))
}

// isFault reports whether err needs attention that no other check asks for.
func isFault(err error) bool {
	if no := update.AsRefusal(err); no != nil {
		usual := []update.Reason{update.ReasonDevelopment, update.ReasonChannel, update.ReasonCurrent, update.ReasonOlder, update.ReasonTrying, update.ReasonFailed}
		return !slices.Contains(usual, no.Reason)
	}
	return err != nil && !errors.Is(err, errNeedsConsent) && !errors.Is(err, link.ErrNoPart) // ErrNoPart: the release was stopped
}

// isOffline reports whether err means that there is no usable connection, which is the subject of the
// check "sync". It does not test for net.Error, which a disk's syscall.Errno implements too.
func isOffline(err error) bool {
	causes := []error{link.ErrUnreachable, link.ErrUnavailable, link.ErrStalled, link.ErrFenced,
		district.ErrUnreachable, district.ErrUntrusted, district.Busy.Err(), context.DeadlineExceeded, io.ErrUnexpectedEOF}
	return update.AsRefusal(err) == nil && (errors.As(err, new(*net.OpError)) || errors.As(err, new(*url.Error)) || errors.As(err, new(*link.NotLeaderError)) ||
		slices.ContainsFunc(causes, func(cause error) bool { return errors.Is(err, cause) }))
}
