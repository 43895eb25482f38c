package machine

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"syscall"

	"tramxa/appliance/lib/vfs"
)

// Reasons why a hardware fact is unavailable although no system call failed.
var (
	errSilent  = errors.New("not reported by the system")
	errNoDisk  = errors.New("no local disk found")
	errNoTime  = errors.New("cannot read the hardware clock")
	errNotHere = errors.New("unsupported operating system")
)

// errorKey returns the locale key that explains err to a technician. More specific causes are
// checked first.
func errorKey(err error) string {
	is := func(causes ...error) bool {
		return slices.ContainsFunc(causes, func(c error) bool { return errors.Is(err, c) })
	}
	var no syscall.Errno
	errors.As(err, &no)
	for _, c := range []struct {
		is  bool
		key string
	}{
		{is(fs.ErrPermission), "unread.norights"},
		{is(exec.ErrNotFound), "unread.notool"},
		{is(os.ErrDeadlineExceeded, context.DeadlineExceeded, errLate) || slices.Contains(errnoLate, no), "unread.late"},
		{is(context.Canceled), "unread.stopped"},
		{vfs.IsNoSpace(err), "unread.full"},
		{vfs.IsProtected(err), "unread.readonly"},
		{vfs.IsIOError(err), "unread.broken"},
		{slices.Contains(errnoNoDevice, no), "unread.nodevice"},
		{is(errors.ErrUnsupported, errNotHere) || slices.Contains(errnoUnsupported, no), "unread.unsupported"},
		{is(fs.ErrNotExist), "unread.missing"},
		{is(errNoDisk), "unread.nodisk"},
		{is(errNoTime), "unread.clock"},
		{is(errSilent), "unread.silent"},
	} {
		if c.is {
			return c.key
		}
	}
	return "unread.other"
}
