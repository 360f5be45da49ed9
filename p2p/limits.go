package p2p

import (
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/network"
	rcmgr "github.com/libp2p/go-libp2p/p2p/host/resource-manager"
	"github.com/libp2p/go-libp2p/x/rate"
)

// Limits bounds what peers can make a host do. The zero value of a field means its default.
type Limits struct {
	PeerBytes    float64 // gossip and request bytes per second from one peer
	PeerMessages float64 // gossip messages and requests per second from one peer
	Burst        float64 // seconds' worth of both that may arrive at once
	IPFactor     float64 // an address may send this many times what a peer may; loopback is not limited
	ConnLow      int     // connections are trimmed to this number
	ConnHigh     int     // when there are more than this
	TargetPeers  int     // peers that a host looks for by itself

	ConnsPerAddress int // inbound connections of peers that are not members from one IPv4 address or IPv6 /64; loopback is not limited
}

const (
	defaultPeerBytes    = 8 << 20 // 28 full bundles a second: more than a network can settle, less than a home line carries
	defaultPeerMessages = 1000    // wallets may publish intents one by one, and a relay passes on all of them
	defaultBurst        = 4
	defaultIPFactor     = 4 // a small office or a provider's NAT has several nodes behind one address
	defaultConnLow      = 96
	defaultConnHigh     = 160
	defaultTargetPeers  = 24 // a committee has at most 21 members, and all of them should hear each other directly

	connGrace = 30 * time.Second // a new connection is not trimmed before it can prove useful

	systemConns   = 480       // the two below, and outbound ones
	systemIn      = 352       // ConnHigh of strangers, transientIn, and 64 of members
	systemStreams = 8192      // 21 members and 140 others with gossip, bitswap, DHT and requests
	systemMemory  = 768 << 20 // buffers of muxers and streams, as libp2p counts them: 256 KiB for each open stream
	systemFDs     = 448       // sockets; a process may usually open 1,024 files, and Badger needs some
	peerConns     = 8         // both sides may dial at the same time, over several transports
	peerStreams   = 512       // bitswap opens many
	peerMemory    = 64 << 20  // a few windows of 16 MB
	transientConn = 256       // handshakes in progress
	transientIn   = 128       // of eight addresses at least, see maxHandshakes
	scaleMemory   = 1 << 30   // the machine that libp2p's defaults for all else are scaled to,
	scaleFDs      = systemFDs // so that they are the same on every machine

	maxTopics       = 16              // that a peer may subscribe to; the network has a few
	maxGossip       = 1 << 20         // bytes per RPC; topics set less
	maxControl      = 128 << 10       // bytes of the control part of an RPC
	validationQueue = 1024            // messages that wait for validation, over all topics
	seenTTL         = 2 * time.Minute // how long duplicates are recognised
	outboundQueue   = 128             // RPCs that wait for a slow peer before they are dropped
)

func (l Limits) withDefaults() Limits {
	floats := func(v *float64, d float64) {
		if *v == 0 {
			*v = d
		}
	}

	ints := func(v *int, d int) {
		if *v == 0 {
			*v = d
		}
	}

	floats(&l.PeerBytes, defaultPeerBytes)
	floats(&l.PeerMessages, defaultPeerMessages)
	floats(&l.Burst, defaultBurst)
	floats(&l.IPFactor, defaultIPFactor)
	ints(&l.ConnLow, defaultConnLow)
	ints(&l.ConnHigh, defaultConnHigh)
	ints(&l.TargetPeers, defaultTargetPeers)
	ints(&l.ConnsPerAddress, defaultConnsPerAddress)

	return l
}

// newResourceManager returns libp2p's resource manager with the limits above. The libp2p host closes it.
func newResourceManager(l Limits) (network.ResourceManager, error) {
	scaling := rcmgr.DefaultLimits
	libp2p.SetDefaultServiceLimits(&scaling)
	limits := rcmgr.PartialLimitConfig{
		System: rcmgr.ResourceLimits{
			Conns: systemConns, ConnsInbound: systemIn, ConnsOutbound: systemConns / 2, FD: systemFDs,
			Streams: systemStreams, StreamsInbound: systemStreams * 3 / 4, StreamsOutbound: systemStreams * 3 / 4, Memory: systemMemory,
		},
		Transient: rcmgr.ResourceLimits{
			Conns: transientConn, ConnsInbound: transientIn, ConnsOutbound: transientConn - transientIn,
			Streams: systemStreams, StreamsInbound: systemStreams, // a streamLimiter bounds those of strangers
		},
		ProtocolDefault: rcmgr.ResourceLimits{Streams: systemStreams, StreamsInbound: systemStreams},
		PeerDefault: rcmgr.ResourceLimits{
			Conns: peerConns, ConnsInbound: peerConns, ConnsOutbound: peerConns,
			Streams: peerStreams, StreamsInbound: peerStreams, StreamsOutbound: peerStreams, Memory: peerMemory,
		},
	}

	return rcmgr.NewResourceManager(rcmgr.NewFixedLimiter(limits.Build(scaling.Scale(scaleMemory, scaleFDs))), rcmgr.WithMetricsDisabled(),
		l.subnetLimits(), rcmgr.WithConnRateLimiters(new(rate.Limiter))) // countingManager limits the rate
}
