//go:build !linux && !darwin

package overload

import "net"

// limitUnsent does nothing, because this system has no such limit.
func limitUnsent(net.Conn, int) {}
