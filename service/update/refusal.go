package update

import (
	"errors"

	"tramxa/appliance/lib/i18n"
)

// Reason is the code for why an update was refused. Scripts and the hub depend on its values.
type Reason string

// Reasons of a Refusal.
const (
	ReasonDevelopment Reason = "development" // this binary has no release keys
	ReasonUnsigned    Reason = "unsigned"
	ReasonDamaged     Reason = "damaged" // truncated, altered, or not a bundle
	ReasonSource      Reason = "source"  // the USB drive was unplugged or cannot be read
	ReasonChannel     Reason = "channel"
	ReasonSystem      Reason = "system" // the bundle has no file for this system
	ReasonOS          Reason = "os"     // the operating system is too old
	ReasonMemory      Reason = "memory"
	ReasonDisk        Reason = "disk"
	ReasonFormats     Reason = "formats" // the release cannot read this machine's data
	ReasonCurrent     Reason = "current" // the release is already running
	ReasonOlder       Reason = "older"
	ReasonMinFrom     Reason = "min_from" // an intermediate release must be installed first
	ReasonFailed      Reason = "failed_before"
	ReasonTrying      Reason = "trying"  // another update is on trial
	ReasonNothing     Reason = "nothing" // no bundle was found
	ReasonNoPrevious  Reason = "no_previous"
)

// Refusal is the error for an update or rollback that was refused. Nothing has been changed.
type Refusal struct {
	Reason Reason
	Text   i18n.Text
	Err    error // the cause; may be nil
}

func (r *Refusal) Error() string { return r.Text.En }
func (r *Refusal) Unwrap() error { return r.Err }

func refuse(why Reason, t i18n.Text) *Refusal { return &Refusal{Reason: why, Text: t} }

// AsRefusal returns the Refusal that err wraps, or converts an error from reading a bundle into one. It
// returns nil for any other error.
func AsRefusal(err error) *Refusal {
	var r *Refusal
	var src *BundleReadError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &r):
		return r
	case errors.Is(err, ErrDevelopment):
		return &Refusal{ReasonDevelopment, i18n.Sprintf(
			"Chương trình này là bản phát triển, không có khóa phát hành nên không nhận cập nhật. Hãy cài gói phát hành trước.",
			"%s", ErrDevelopment), err}
	case errors.Is(err, ErrUnsigned):
		return &Refusal{ReasonUnsigned, i18n.Sprintf(
			"Gói cập nhật không có đủ chữ ký phát hành hợp lệ. Không có gì bị thay đổi. Hãy lấy lại gói từ tỉnh.",
			"%s; nothing was changed; get the bundle from the province again", err), err}
	case errors.As(err, &src):
		return &Refusal{ReasonSource, i18n.Sprintf(
			"Không đọc được hết gói cập nhật: USB bị rút ra hoặc bị hỏng. Không có gì bị thay đổi. Hãy cắm lại và làm lại.",
			"%s: the USB drive was unplugged or is damaged; nothing was changed; plug it in and try again", err), err}
	case errors.Is(err, ErrFormat):
		return &Refusal{ReasonDamaged, i18n.Sprintf(
			"Gói cập nhật bị hỏng hoặc chép chưa hết. Không có gì bị thay đổi. Hãy chép lại gói.",
			"%s; nothing was changed; copy the bundle again", err), err}
	}
	return nil
}
