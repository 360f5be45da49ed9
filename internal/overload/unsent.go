//go:build linux || darwin

package overload

import (
	"net"

	"golang.org/x/sys/unix"
)

// limitUnsent sets how many bytes the kernel takes for a TCP connection beyond those in flight. 0 is its default.
func limitUnsent(c net.Conn, bytes int) {
	tcp, ok := c.(*net.TCPConn)
	if !ok {
		return
	}

	// A connection works without the limit, so errors are ignored.
	if raw, err := tcp.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) {
			_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, bytes)
		})
	}
}
