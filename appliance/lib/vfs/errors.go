package vfs

import (
	"errors"
	"io/fs"
	"slices"
	"syscall"
)

// Package syscall defines the Unix error numbers on Windows too, but Windows never returns them.
// Callers therefore use these functions instead of comparing numbers.

// IsNoSpace reports whether err means that the disk is full or the user's quota is exhausted.
func IsNoSpace(err error) bool {
	return isAny(err, syscall.ENOSPC, syscall.EDQUOT) || isAny(err, noSpaceErrors...)
}

// IsProtected reports whether err means that the drive is write-protected or that permission is denied.
func IsProtected(err error) bool {
	return isAny(err, syscall.EROFS, fs.ErrPermission) || isAny(err, protectedErrors...)
}

// IsIOError reports whether err means that the drive failed to read or write.
func IsIOError(err error) bool {
	return errors.Is(err, syscall.EIO) || isAny(err, ioErrors...)
}

func isAny(err error, targets ...error) bool {
	return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
}
