// Package peerdial connects to a libp2p peer without waiting for its names.
//
// libp2p looks up all names of a peer, one after the other, before it dials any address. One silent name server would
// thus hide an IP address that works, and every other name.
package peerdial

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/multiformats/go-multiaddr"
)

const (
	// maxNames bounds the names that one dial looks up, since a peer chooses how many it announces.
	maxNames = 16
	// maxAnswers bounds the IP addresses that are taken from one name.
	maxAnswers = 32
)

var errNoAddress = errors.New("the name has no address of this kind")

// A Dialer connects a host to peers. It must also be that host's resolver, so that it can answer libp2p at once for
// the names that it is looking up itself. It is safe for concurrent use.
type Dialer struct {
	network.MultiaddrDNSResolver

	timeout time.Duration

	mu      sync.Mutex
	lookups map[*lookup]struct{} // lookups belong to the calls of Connect that are running.
}

// A lookup is the search for one name, such as /dns4/node.example. The dialer's lock guards found and err, which are
// both nil until it ends.
type lookup struct {
	name  multiaddr.Multiaddr
	found []multiaddr.Multiaddr
	err   error
}

// New returns a dialer that asks a resolver, and waits for each of its answers up to a timeout.
func New(resolver network.MultiaddrDNSResolver, timeout time.Duration) *Dialer {
	return &Dialer{MultiaddrDNSResolver: resolver, timeout: timeout, lookups: map[*lookup]struct{}{}}
}

// Connect dials a peer's IP addresses at once, and those of each name as soon as they are known. If all fail, it
// returns the error of the last attempt, which has tried them all.
//
// It ignores the back-off of earlier failures, because libp2p would pass over a process that has just restarted. So
// callers limit their own rate.
func (d *Dialer) Connect(ctx context.Context, h host.Host, p peer.AddrInfo) error {
	lookups := d.register(slices.Concat(p.Addrs, h.Peerstore().Addrs(p.ID)))
	defer d.unregister(lookups)

	var tasks sync.WaitGroup
	defer tasks.Wait()

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	started := lookups[:min(len(lookups), maxNames)]
	answered := make(chan struct{}, len(started))

	for _, l := range started {
		tasks.Go(func() {
			d.lookUp(ctx, l)

			answered <- struct{}{}
		})
	}

	errs := make([]error, len(started)+1)
	ended := make(chan int, len(errs))

	attempt := func(index int) {
		tasks.Go(func() {
			if s, ok := h.Network().(*swarm.Swarm); ok {
				s.Backoff().Clear(p.ID)
			}

			errs[index] = h.Connect(ctx, p)
			ended <- index
		})
	}
	attempt(0)

	for last, failed := 0, 0; failed < len(errs); {
		select {
		case <-answered:
			last++
			attempt(last)
		case index := <-ended:
			if errs[index] == nil {
				return nil
			}

			failed++
		}
	}

	return errs[len(errs)-1]
}

// ResolveDNSComponent implements network.MultiaddrDNSResolver. For a name that Connect is still looking up, it returns
// neither an address nor an error.
func (d *Dialer) ResolveDNSComponent(
	ctx context.Context, a multiaddr.Multiaddr, limit int,
) ([]multiaddr.Multiaddr, error) {
	l, ok := d.find(a[:1])
	if !ok {
		return d.ask(ctx, a, limit)
	}

	var list []multiaddr.Multiaddr
	for _, ip := range l.found[:min(len(l.found), limit)] {
		list = append(list, slices.Concat(ip, a[1:]))
	}

	return list, l.err
}

func (d *Dialer) ask(ctx context.Context, a multiaddr.Multiaddr, limit int) ([]multiaddr.Multiaddr, error) {
	ctx, cancel := context.WithTimeout(ctx, d.timeout)
	defer cancel()

	found, err := d.MultiaddrDNSResolver.ResolveDNSComponent(ctx, a, limit)
	if err == nil && len(found) == 0 {
		return nil, errNoAddress
	}

	return found, err
}

func (d *Dialer) lookUp(ctx context.Context, l *lookup) {
	found, err := d.ask(ctx, l.name, maxAnswers)

	d.mu.Lock()
	defer d.mu.Unlock()

	l.found = found
	l.err = err
}

// find returns a copy of a name's lookup. If several dials have one, it prefers addresses to an error, and an error to
// no answer.
func (d *Dialer) find(name multiaddr.Multiaddr) (best lookup, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()

	for l := range d.lookups {
		if !l.name.Equal(name) {
			continue
		}

		if len(l.found) > 0 {
			return *l, true
		}

		if best.err == nil {
			best = *l
		}

		ok = true
	}

	return best, ok
}

// register adds one lookup for each name in a list of addresses.
func (d *Dialer) register(addresses []multiaddr.Multiaddr) (lookups []*lookup) {
	d.mu.Lock()
	defer d.mu.Unlock()

	for _, a := range addresses {
		if hasName(a) && !slices.ContainsFunc(lookups, func(l *lookup) bool { return l.name.Equal(a[:1]) }) {
			l := &lookup{name: a[:1:1]}
			d.lookups[l] = struct{}{}
			lookups = append(lookups, l)
		}
	}

	return lookups
}

func (d *Dialer) unregister(lookups []*lookup) {
	d.mu.Lock()
	defer d.mu.Unlock()

	for _, l := range lookups {
		delete(d.lookups, l)
	}
}

func hasName(a multiaddr.Multiaddr) bool {
	return len(a) > 0 && slices.Contains([]int{multiaddr.P_DNS, multiaddr.P_DNS4, multiaddr.P_DNS6}, a[0].Code())
}
