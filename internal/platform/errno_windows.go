package platform

import "golang.org/x/sys/windows"

// Errors of the system. Package syscall has their Unix names here too, but Windows never returns those.
const (
	ErrAddressInUse       = windows.WSAEADDRINUSE
	ErrPortForbidden      = windows.WSAEACCES
	ErrConnectionRefused  = windows.WSAECONNREFUSED
	ErrNetworkUnreachable = windows.WSAENETUNREACH
	ErrHostUnreachable    = windows.WSAEHOSTUNREACH
	ErrDiskFull           = windows.ERROR_DISK_FULL
	ErrReadOnlyVolume     = windows.ERROR_WRITE_PROTECT
)
