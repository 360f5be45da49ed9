package p2p

import (
	"net/netip"
	"sync"
)

// maxStrangerDownloads bounds the downloads of one protocol that are open to peers other than members. A slow
// reader costs only a view of the database and a buffer, so it takes eight machines to hold them all.
const maxStrangerDownloads = 8 * maxDownloads

// A downloadLimiter bounds the downloads of one protocol to one group of peers. It is safe for concurrent use.
type downloadLimiter struct {
	most int
	// working has a slot for each download that is being produced. One that waits for its reader has none.
	working chan struct{}

	mu        sync.Mutex
	open      int
	byMachine map[netip.Prefix]int
}

func newDownloadLimiter(most int) *downloadLimiter {
	return &downloadLimiter{most: most, working: make(chan struct{}, maxDownloads), byMachine: map[netip.Prefix]int{}}
}

// enter counts a download to an address, and reports whether it is within the bounds.
func (l *downloadLimiter) enter(ip netip.Addr) (leave func(), ok bool) {
	bits := ip.BitLen()
	if ip.Is6() {
		bits = ip6Address
	}

	machine := netip.PrefixFrom(ip, bits).Masked()

	l.mu.Lock()
	defer l.mu.Unlock()

	if l.open == l.most || l.byMachine[machine] == maxDownloads {
		return nil, false
	}

	l.open++
	l.byMachine[machine]++

	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()

		l.open--

		if l.byMachine[machine]--; l.byMachine[machine] == 0 {
			delete(l.byMachine, machine)
		}
	}, true
}

// work runs the handler of a download in a slot.
func (l *downloadLimiter) work(handle func() error) error {
	l.working <- struct{}{}
	defer func() { <-l.working }()

	return handle()
}

// pause gives up the slot of a running handler until resume is called.
func (l *downloadLimiter) pause() (resume func()) {
	<-l.working

	return func() { l.working <- struct{}{} }
}
