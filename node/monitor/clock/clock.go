// Package clock asks time servers how far this machine's clock is off, and guards a node against a
// clock that is far ahead. It sets no clock and starts nothing.
package clock

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/beevik/ntp"
)

const (
	// askTime is how long one server may take.
	askTime = 5 * time.Second
	// MaxOffset is the tolerated offset: headers have their time in whole seconds, which decides the expiry of intents.
	MaxOffset = time.Second
	// BrokenOffset is the offset from which this node disagrees with the others about which intents have expired.
	BrokenOffset = 5 * time.Second
)

// ErrUnknown means that no server answered.
var ErrUnknown = errors.New("no time server answers")

// Offset returns how far the true time is ahead of this machine's: the median of the answers. A server is
// HOST or HOST:PORT.
func Offset(ctx context.Context, servers []string) (time.Duration, error) {
	if len(servers) == 0 {
		return 0, fmt.Errorf("%w: clock.ntp names none", ErrUnknown)
	}

	ctx, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	var mu sync.Mutex
	var offsets []time.Duration
	var errs []error
	var all sync.WaitGroup

	for _, server := range servers {
		all.Go(func() {
			offset, err := ask(ctx, server)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", server, err))
				return
			}
			offsets = append(offsets, offset)
		})
	}

	all.Wait()
	if len(offsets) == 0 {
		return 0, unknown(errs)
	}

	slices.Sort(offsets)
	return offsets[(len(offsets)-1)/2], nil
}

// unknown returns ErrUnknown with the reason of each server, in one line.
func unknown(errs []error) error {
	slices.SortFunc(errs, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	err := fmt.Errorf("%w: %w", ErrUnknown, errs[0])
	for _, next := range errs[1:] {
		err = fmt.Errorf("%w; %w", err, next)
	}
	return err
}

func ask(ctx context.Context, server string) (time.Duration, error) {
	dial := func(_, remote string) (net.Conn, error) {
		c, err := (&net.Dialer{}).DialContext(ctx, "udp", remote)
		if err != nil {
			return nil, err
		}
		context.AfterFunc(ctx, func() { _ = c.Close() })
		return c, nil
	}

	answer, err := ntp.QueryWithOptions(server, ntp.QueryOptions{Timeout: askTime, Dialer: dial})
	if err != nil {
		return 0, err
	}
	if err := answer.Validate(); err != nil {
		return 0, err
	}

	return answer.ClockOffset, nil
}
