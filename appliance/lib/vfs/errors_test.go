package vfs

import (
	"io/fs"
	"runtime"
	"syscall"
	"testing"
)

func TestDriveErrors(t *testing.T) {
	type class struct{ noSpace, protected, io bool }
	windows := runtime.GOOS == "windows"
	for number, want := range map[syscall.Errno]class{
		syscall.ENOSPC: {noSpace: true},
		syscall.EDQUOT: {noSpace: true},
		syscall.EROFS:  {protected: true},
		syscall.EACCES: {protected: true},
		syscall.EIO:    {io: true},
		syscall.ENOENT: {},

		// These numbers from winerror.h have other meanings on Unix.
		19:   {protected: windows},
		23:   {io: windows},
		39:   {noSpace: windows},
		112:  {noSpace: windows},
		1117: {io: windows},
		1295: {noSpace: windows},
	} {
		err := &fs.PathError{Op: "write", Path: "backup", Err: number}
		if got := (class{IsNoSpace(err), IsProtected(err), IsIOError(err)}); got != want {
			t.Errorf("%v: got %+v, want %+v", err, got, want)
		}
	}
}
