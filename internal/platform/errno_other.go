//go:build !windows

package platform

import "syscall"

// Errors of the system that have other numbers on Windows.
const (
	ErrAddressInUse       = syscall.EADDRINUSE
	ErrPortForbidden      = syscall.EACCES
	ErrConnectionRefused  = syscall.ECONNREFUSED
	ErrNetworkUnreachable = syscall.ENETUNREACH
	ErrHostUnreachable    = syscall.EHOSTUNREACH
	ErrDiskFull           = syscall.ENOSPC
	ErrReadOnlyVolume     = syscall.EROFS
)
