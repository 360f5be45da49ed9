package console

import "golang.org/x/sys/unix"

// The requests of ioctl.
const (
	getModes         = unix.TCGETS
	setModes         = unix.TCSETS
	flushAndSetModes = unix.TCSETSF
	countInput       = unix.TIOCINQ
)
