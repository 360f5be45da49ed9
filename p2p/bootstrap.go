package p2p

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/failurelog"
)

const (
	bootTimeout    = 15 * time.Second       // one attempt over all addresses of a peer
	bootRetryFirst = 500 * time.Millisecond // pause after the first failed attempt; it doubles each time
	bootRetryMax   = 30 * time.Second       // upper bound of the pause
	bootRecheck    = 30 * time.Second       // pause while the peer is connected
	bootSettling   = 2 * time.Second        // longer than a handshake takes
)

// DialResult is the state of one bootstrap address. It explains why there are no peers.
type DialResult struct {
	Address   string
	Peer      peer.ID   // "": the address is a domain, which may name several
	Connected bool      // now, over any address of the peer; of a domain, to any of its peers
	Attempts  int       // since the start
	Last      time.Time // time of the last attempt; zero: none yet
	Error     string    // of the last attempt; "" if it succeeded
}

// A bootstrapper connects to what one entry of the bootstrap list stands for: a peer, or the peers of a domain.
type bootstrapper interface {
	complete() bool        // nothing is to be dialled or looked up now
	attempt()              // dials what is missing, once
	has(peer.ID) bool      // the peer is one of those to dial
	results() []DialResult // of the last attempt, one for each address
}

// bootstrapPeer keeps one bootstrap peer connected.
type bootstrapPeer struct {
	host *Host
	info peer.AddrInfo

	mu       sync.Mutex
	attempts int
	last     time.Time
	errs     []string // one per address
	told     bool     // the log has it that the peer does not answer
}

func (h *Host) startBootstrap() {
	for _, info := range h.cfg.bootstrap {
		if info.ID == h.ID() {
			continue // the network's list may contain this node
		}
		h.host.ConnManager().Protect(info.ID, "bootstrap")
		h.bootstrappers = append(h.bootstrappers, &bootstrapPeer{host: h, info: info, errs: make([]string, len(info.Addrs))})
	}
	for _, d := range h.cfg.domains {
		h.bootstrappers = append(h.bootstrappers, &bootstrapDomain{host: h, domain: d})
	}

	for _, b := range h.bootstrappers {
		h.tasks.Go(func() { h.keepBootstrapped(b) })
	}
}

// DialResults returns the state of every bootstrap address. Domains come last.
func (h *Host) DialResults() []DialResult {
	var out []DialResult
	for _, b := range h.bootstrappers {
		out = append(out, b.results()...)
	}
	return out
}

// IsBootstrap reports whether the bootstrap list names a peer, directly or through a domain.
func (h *Host) IsBootstrap(id peer.ID) bool {
	return slices.ContainsFunc(h.bootstrappers, func(b bootstrapper) bool { return b.has(id) })
}

func (b *bootstrapPeer) results() []DialResult {
	var out []DialResult
	connected := b.complete()
	b.mu.Lock()
	defer b.mu.Unlock()
	for i, a := range b.info.Addrs {
		out = append(out, DialResult{
			Address: a.String() + "/p2p/" + b.info.ID.String(), Peer: b.info.ID, Connected: connected,
			Attempts: b.attempts, Last: b.last, Error: b.errs[i],
		})
	}
	return out
}

func (b *bootstrapPeer) has(id peer.ID) bool { return id == b.info.ID }
func (b *bootstrapPeer) complete() bool {
	return b.host.host.Network().Connectedness(b.info.ID) == network.Connected
}

// keepBootstrapped attempts to connect until the host closes, with growing pauses while that fails.
func (h *Host) keepBootstrapped(b bootstrapper) {
	changes, cancel := h.Events(16)
	defer cancel()
	retry := backoff.Pause{First: bootRetryFirst, Longest: bootRetryMax}
	for {
		pause := bootRecheck
		if !b.complete() {
			b.attempt()
		}

		if b.complete() {
			retry.Reset()
		} else {
			pause = retry.Next()
			pause += rand.N(pause / 2) // jitter, so that many nodes do not dial in step
		}

		if !h.pauseBootstrap(b, changes, pause) {
			return
		}
	}
}

// pauseBootstrap waits for d, or less if one of the peers disconnects. It returns false when the host closes.
func (h *Host) pauseBootstrap(b bootstrapper, changes <-chan Event, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()

	for {
		select {
		case <-h.ctx.Done():
			return false
		case <-timer.C:
			return true
		case e, ok := <-changes:
			if !ok {
				return false
			}
			if e.Kind == PeerDisconnected && b.has(e.Peer) {
				timer.Reset(bootRetryFirst)
			}
		}
	}
}

func (b *bootstrapPeer) attempt() {
	ctx, cancel := context.WithTimeout(b.host.ctx, bootTimeout)
	defer cancel()
	err := b.host.dialBootstrap(ctx, b.info)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.attempts++
	b.last = now()
	for i, a := range b.info.Addrs {
		b.errs[i] = ""
		if err == nil {
			continue
		}

		b.errs[i] = err.Error()
		var dial *swarm.DialError
		if errors.As(err, &dial) {
			at := slices.IndexFunc(dial.DialErrors, func(t swarm.TransportError) bool { return t.Address.Equal(a) })
			if at >= 0 {
				b.errs[i] = dial.DialErrors[at].Cause.Error()
			}
		}
	}

	switch {
	case err == nil:
		b.told = false
	case b.told:
		b.host.log.Debug("a bootstrap peer still does not answer", "peer", b.info.ID, "attempt", b.attempts, "error", err)
	default: // peers that start together find each other within seconds
		b.told = true
		b.host.log.Info("a bootstrap peer does not answer yet; it is dialled until it does", "peer", b.info.ID, "reason", strings.Join(b.errs, "; "))
	}
}

// isolation tells when a host is without peers for so long that its operator must know. One that has just started has none yet.
type isolation struct {
	since time.Time // zero: there are peers
	told  bool
}

// lasts reports, once in a row, that there have been no peers for failurelog.Time.
func (i *isolation) lasts(peers int, at time.Time) bool {
	switch {
	case peers > 0:
		*i = isolation{}
	case i.since.IsZero():
		i.since = at
	case !i.told && at.Sub(i.since) >= failurelog.Time:
		i.told = true
		return true
	}
	return false
}

func (h *Host) dialBootstrap(ctx context.Context, p peer.AddrInfo) error {
	if reason := h.gater.banned(p.ID); reason != "" {
		return fmt.Errorf("refused: %s", reason)
	}
	h.private.vouchConfigured(p)
	return h.dialer.Connect(ctx, h.host, p)
}

// Dial connects once to the peer of an address that ends in /p2p/ID, without the back-off of earlier failures.
func (h *Host) Dial(ctx context.Context, address string) error {
	infos, err := ParseBootstrap([]string{address})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, bootTimeout)
	defer cancel()
	return h.dialBootstrap(ctx, infos[0])
}
