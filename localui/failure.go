package localui

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"net"
	"net/http"

	"tramxa/appliance/lib/diskspace"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/vfs"
)

// StatusDiskFull is the status of a request that was refused for lack of disk space. It is no server
// error: the user can free space and send the request again.
const StatusDiskFull = http.StatusConflict

// NotSaved returns the message and the HTTP status for a write that failed with err. The message names
// the disk if that is the cause, and is otherwise the text for the locale key.
func (w Localizer) NotSaved(err error, key string) (message string, status int) {
	if diskspace.IsFull(err) {
		return w.Text("failure.not_saved_disk"), StatusDiskFull
	}
	return w.Text(key), http.StatusServiceUnavailable
}

// ErrorMessage returns a localized message for err. An i18n.Error is shown as is; other errors are
// reduced to their class, because their text is English. The caller logs err.
func (w Localizer) ErrorMessage(err error) string {
	if refusal, ok := errors.AsType[*i18n.Error](err); ok {
		return refusal.In(w.Lang)
	}
	key := "failure.other"
	switch {
	case diskspace.IsFull(err):
		key = "failure.disk_full"
	case vfs.IsProtected(err):
		key = "failure.permission"
	case errors.Is(err, fs.ErrNotExist):
		key = "failure.not_found"
	case errors.Is(err, context.DeadlineExceeded), errors.As(err, new(*net.OpError)), errors.As(err, new(*net.DNSError)):
		key = "failure.network"
	}
	return w.Text(key)
}

// DetailedErrorMessage is ErrorMessage followed by the error's own text. It is for technicians' pages,
// such as the setup, where there is no log to read yet.
func (w Localizer) DetailedErrorMessage(err error) string {
	if errors.As(err, new(*i18n.Error)) {
		return w.ErrorMessage(err)
	}
	return w.ErrorMessage(err) + " " + w.Text("failure.detail", "error", err.Error())
}

// PanicPage is the response of a handler that has panicked. It uses no template, which may be the cause, and
// omits the error, because the client may not be logged in. It is HTML, so that it can keep a form's input.
func PanicPage(w http.ResponseWriter, _ error) {
	setHeaders(w.Header())
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(http.StatusInternalServerError)
	_, _ = io.WriteString(w, `<!doctype html><html lang="vi"><title>tramxa</title><main>
<p>Phần mềm gặp lỗi. Hãy xem việc vừa làm đã lưu chưa, rồi báo kỹ thuật viên.</p>
<p lang="en">The program failed. Check whether your work was saved, and tell the technician.</p>
</main></html>`)
}
