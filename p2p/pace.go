package p2p

import (
	"errors"
	"fmt"
	"time"
)

const (
	// leastRate is how many bytes a second each side of a download must move on average. A line that is slower
	// could not follow a busy network either.
	leastRate = 64 << 10
	// downloadStall is how far a peer may fall behind leastRate, and so the longest time that it may be silent.
	downloadStall = 10 * time.Second
)

// ErrTooSlow means that the other side of a download has not kept the least rate.
var ErrTooSlow = errors.New("the peer is too slow")

// A pace holds a peer to leastRate. Only the time spent waiting for the peer counts, so a slow disk on this side
// is not held against it.
type pace struct {
	// behind is how far the peer has fallen behind. It is never negative: a burst earns no silence.
	behind time.Duration
	// abort makes a read or write that waits return.
	abort func()
}

// move runs one read or write, and aborts it when the peer has fallen too far behind.
func (p *pace) move(transfer func([]byte) (int, error), b []byte) (int, error) {
	began := now()
	limit := time.AfterFunc(downloadStall-p.behind, p.abort)
	n, err := transfer(b)

	if !limit.Stop() {
		return n, fmt.Errorf("%w: it must move %d KiB a second", ErrTooSlow, leastRate>>10)
	}

	earned := time.Duration(n) * time.Second / leastRate
	p.behind = max(0, p.behind+now().Sub(began)-earned)

	return n, err
}
