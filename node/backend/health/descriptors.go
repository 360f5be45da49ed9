package health

import (
	"fmt"

	"github.com/phantom-paradox/paradox/internal/descriptors"
	"github.com/phantom-paradox/paradox/wire"
)

// descriptorsCheck rates how many file descriptors the process has left. Sockets and the store's files need them.
func descriptorsCheck() wire.Check {
	limit, ok := descriptors.Limit()
	if !ok {
		return check("descriptors", wire.Healthy, "this system does not limit them", "")
	}
	open, err := descriptors.InUse()
	return rateDescriptors(open, limit, err)
}

// rateDescriptors rates open descriptors against their limit. The state is degraded from 80 % on: the store needs descriptors at any
// moment, and stops the process if it gets none.
func rateDescriptors(open int, limit uint64, err error) wire.Check {
	const (
		name   = "descriptors"
		remedy = "Raise the limit of open files (ulimit -n, LimitNOFILE of the systemd unit, --ulimit nofile of the container) to 65536 and start the node again. Connections are accepted again as soon as others close."
	)

	if descriptors.Exhausted(err) {
		return check(name, wire.Unhealthy, fmt.Sprintf("no file descriptor is left of %d", limit), remedy)
	}
	if err != nil {
		return check(name, wire.Healthy, fmt.Sprintf("at most %d; how many are open is not known: %v", limit, err), "")
	}

	detail := fmt.Sprintf("%d of %d are open", open, limit)
	if uint64(open) >= limit-limit/5 {
		return check(name, wire.Degraded, detail, remedy)
	}

	return check(name, wire.Healthy, detail, "")
}
