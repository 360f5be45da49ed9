//go:build darwin || dragonfly || freebsd || netbsd || openbsd

package console

import "golang.org/x/sys/unix"

// The requests of ioctl.
const (
	getModes         = unix.TIOCGETA
	setModes         = unix.TIOCSETA
	flushAndSetModes = unix.TIOCSETAF
	countInput       = 0x4004667f // countInput is FIONREAD, which package unix lacks.
)
