package gossip

import (
	"context"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/p2p"
)

// The request protocols between nodes: sync/1 returns certificates from a height on, pool/1 lists the bundles that carry pooled
// intents. docs/spec/streams.md specifies both.

const (
	// maxCertificates bounds one answer: 64 certificates of a full committee are 400 KB.
	maxCertificates = 64
	// maxPoolBundles bounds the bundles named in one answer.
	maxPoolBundles = 1024
	// poolEvery is how often a random peer is asked for bundles that this node has missed.
	poolEvery = 10 * time.Second
	// poolTime and maxPoolFailures bound the cost of one peer's answer, which can list bundles that do not exist or are
	// worthless, so that the next peer gets its turn.
	poolTime        = 20 * time.Second
	maxPoolFailures = 3
	// askedPeers bounds how many peers one search for a certificate asks.
	askedPeers = 16
	// askPatience is how long a peer may be silent before another is asked too.
	askPatience = 500 * time.Millisecond
)

// SyncProtocol returns the protocol by which nodes fetch certificates and events of the vault.
func SyncProtocol() p2p.Protocol {
	return p2p.Protocol{Name: "sync/1", MaxRequest: 256, MaxResponse: 1 << 20, Timeout: streamTime}
}

func poolProtocol() p2p.Protocol {
	return p2p.Protocol{Name: "pool/1", MaxRequest: 64 << 10, MaxResponse: 64 << 10, Timeout: streamTime}
}

// streamTime bounds one exchange.
const streamTime = 5 * time.Second

// SyncRequest asks for certificates of heights from From on or, where Events is set, for the vault's events from that number on.
type SyncRequest struct {
	From   uint64 `cbor:"from"`
	Max    uint64 `cbor:"max"`
	Events bool   `cbor:"events,omitempty"`
}

// SyncResponse has the requested certificates or events, as many as the node has and one answer can hold.
type SyncResponse struct {
	Certificates [][]byte    `cbor:"certificates"`
	Events       []wireEvent `cbor:"events,omitempty"`
}

type poolResponse struct {
	Bundles [][]byte `cbor:"bundles"`
}

// streamLimits bounds the CBOR that is decoded from a stream. Messages are shallow, and their longest list is that of a pool's bundles.
func streamLimits() canonical.Limits { return canonical.Limits{Nested: 4, List: 2048, Pairs: 16} }

func (g *Gossip) serve() {
	g.Host.Handle(SyncProtocol(), g.serveSync)
	g.Host.Handle(poolProtocol(), g.servePool)
	g.Host.Handle(hasProtocol(), g.serveHas)
	g.Host.Handle(slicesProtocol(), g.serveSlices)
}

func (g *Gossip) serveSync(_ context.Context, _ peer.ID, request []byte) ([]byte, error) {
	var in SyncRequest
	if err := canonical.Decode(request, &in, streamLimits()); err != nil {
		return nil, p2p.ErrUndecodable
	}
	if in.Events {
		return g.serveEvents(in)
	}

	out := SyncResponse{Certificates: [][]byte{}}
	for h := in.From; uint64(len(out.Certificates)) < min(in.Max, maxCertificates); h++ {
		c, err := g.Records.EncodedCertificate(h)
		if err != nil {
			return nil, err
		}
		if c == nil || (g.Serves != nil && !g.Serves(c)) {
			break
		}
		out.Certificates = append(out.Certificates, c)
	}
	return canonical.Encode(out)
}

func (g *Gossip) servePool(_ context.Context, _ peer.ID, _ []byte) ([]byte, error) {
	out := poolResponse{Bundles: [][]byte{}}
	for _, b := range g.Pool.Offered(maxPoolBundles) {
		out.Bundles = append(out.Bundles, []byte(b))
	}
	if err := g.Pool.Sync(); err != nil { // A start deletes the bundles that no record names.
		return nil, err
	}
	return canonical.Encode(out)
}

func (g *Gossip) serveEvents(in SyncRequest) ([]byte, error) {
	out := SyncResponse{Certificates: [][]byte{}}
	if in.From == 0 {
		return canonical.Encode(out)
	}
	head, _ := g.Vault.Head()
	last := min(head.Number, in.From-1+min(in.Max, maxEvents))
	if last < in.From {
		return canonical.Encode(out)
	}

	list, err := g.Vault.Events(in.From-1, last)
	if err != nil {
		return nil, err
	}
	return EncodeEvents(list)
}

// EncodeEvents returns the answer that has the first of these events, as many as one answer can hold.
func EncodeEvents(list []ledger.Event) ([]byte, error) {
	out, size := SyncResponse{Certificates: [][]byte{}}, 0
	for i := range list {
		e := eventToWire(&list[i])
		if size += len(e.Event) + 70*len(e.Transactions) + 40; size > maxEventBytes { // with room for the CBOR around them
			break
		}
		out.Events = append(out.Events, e)
	}
	return canonical.Encode(out)
}
