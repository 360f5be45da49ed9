package gossip

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/p2p"
)

// PeersConfig has the dependencies of Peers.
type PeersConfig struct {
	Host   *p2p.Host
	Self   intent.Key
	File   *network.File
	Status *consensus.LatestStatus
	Logger *slog.Logger
}

// Peers asks other nodes for what the vault has shown and this node lacks: certificates of settled heights, and old events. Nothing that
// they answer is believed: the caller checks it. Peers is safe for concurrent use.
type Peers struct {
	PeersConfig

	mu   sync.Mutex
	good peer.ID // whose certificates were right last
}

// NewPeers makes one.
func NewPeers(cfg PeersConfig) *Peers { return &Peers{PeersConfig: cfg} }

// members are those of the epoch as far as the node knows.
func (s *Peers) members() []network.Member { return s.Status.Status().Members(s.File) }

func (s *Peers) isMember(id peer.ID) bool {
	key, err := p2p.PublicKey(id)
	return err == nil && len(key) == len(intent.Key{}) && network.IndexOf(s.members(), intent.Key(key)) >= 0
}

// Certificates asks connected peers until take is satisfied, the next when one fails or is slow. Members come first.
// Within each group, one whose certificates were all good leads, and the others follow in random order.
func (s *Peers) Certificates(ctx context.Context, height uint64, take func([]*ledger.Certificate) (enough, good bool)) error {
	request, err := canonical.Encode(SyncRequest{From: height, Max: maxCertificates})
	if err != nil {
		return fmt.Errorf("encoding a request: %w", err)
	}
	peers := s.shuffled()
	if len(peers) == 0 {
		return errors.New("there are no peers")
	}

	s.mu.Lock()
	if i := slices.Index(peers, s.good); i > 0 {
		peers[0], peers[i] = peers[i], peers[0]
	}
	s.mu.Unlock()
	peers = membersFirst(peers, s.members())

	ask := func(ctx context.Context, who peer.ID) ([]*ledger.Certificate, error) {
		answer, err := s.Host.Request(ctx, who, SyncProtocol(), request)
		if err != nil {
			return nil, err
		}
		return parseCertificates(answer)
	}

	good := false
	who, err := askAround(ctx, peers[:min(len(peers), askedPeers)], ask, func(a answer) (enough bool) {
		if a.err != nil {
			s.Logger.Debug("a peer does not answer with certificates", "peer", a.who, "err", a.err)
			return false
		}
		enough, good = take(a.list)
		return enough
	})

	if !good {
		who = ""
	}
	s.mu.Lock()
	s.good = who
	s.mu.Unlock()
	return err
}

// An answer is a peer's response to a request for certificates.
type answer struct {
	who  peer.ID
	list []*ledger.Certificate
	err  error
}

// askAround asks peers in their order and names the one whose answer was taken. The next is asked as soon as one has failed,
// or has said nothing for a while: a slow one costs that while, and may still win.
func askAround(ctx context.Context, peers []peer.ID, ask func(context.Context, peer.ID) ([]*ledger.Certificate, error), take func(answer) bool) (peer.ID, error) {
	var asking sync.WaitGroup
	defer asking.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answers := make(chan answer, len(peers))
	patience := time.NewTicker(askPatience)
	defer patience.Stop()
	asked, heard := 0, 0

	next := func() {
		if asked == len(peers) {
			return
		}
		who := peers[asked]
		asked++
		asking.Go(func() {
			list, err := ask(ctx, who)
			answers <- answer{who, list, err}
		})
		patience.Reset(askPatience)
	}

	for next(); heard < len(peers); {
		select {
		case <-ctx.Done():
			return "", ctx.Err()
		case a := <-answers:
			heard++
			if take(a) {
				return a.who, nil
			}
			next()
		case <-patience.C:
			next()
		}
	}
	return "", errNoCertificate
}

func parseCertificates(answer []byte) ([]*ledger.Certificate, error) {
	return parseCertificatesBy(ledger.ParseCertificate, answer)
}

func parseCertificatesBy(
	parse func([]byte) (*ledger.Certificate, error), answer []byte,
) ([]*ledger.Certificate, error) {
	var out SyncResponse
	if err := canonical.Decode(answer, &out, streamLimits()); err != nil {
		return nil, fmt.Errorf("decoding the answer: %w", err)
	}
	if len(out.Certificates) > maxCertificates {
		return nil, fmt.Errorf("%d certificates, at most %d were asked for", len(out.Certificates), maxCertificates)
	}

	list := make([]*ledger.Certificate, len(out.Certificates))
	for i, b := range out.Certificates {
		c, err := parse(b)
		if err != nil {
			return nil, fmt.Errorf("certificate %d: %w", i, err)
		}
		list[i] = c
	}
	return list, nil
}

func (s *Peers) shuffled() []peer.ID {
	var ids []peer.ID
	for _, p := range s.Host.Peers() {
		if p.Version != 0 {
			ids = append(ids, p.ID)
		}
	}
	rand.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	return ids
}

// membersFirst puts the committee before all others: anybody may be a peer a hundred times over and know nothing, and who
// must catch up before it votes must not be kept from it by a crowd.
func membersFirst(peers []peer.ID, members []network.Member) []peer.ID {
	committee := make(map[peer.ID]bool, len(members))
	for _, m := range members {
		if id, err := p2p.PeerID(m.Key[:]); err == nil {
			committee[id] = true
		}
	}
	out := slices.DeleteFunc(slices.Clone(peers), func(p peer.ID) bool { return !committee[p] })
	return append(out, slices.DeleteFunc(peers, func(p peer.ID) bool { return committee[p] })...)
}

// errNoCertificate says that no peer answered with what was asked for.
var errNoCertificate = errors.New("no peer has the certificate")

// ConnectedToQuorum reports whether this node and those it is connected to are more than two thirds of the members by weight.
func (s *Peers) ConnectedToQuorum(members []network.Member) bool {
	weight := uint32(0)
	for _, m := range members {
		if s.Connected(m.Key) {
			weight += uint32(m.Weight)
		}
	}
	return network.IsQuorum(weight, members)
}

// Connected reports whether a member is this node or connected to it.
func (s *Peers) Connected(member intent.Key) bool {
	if member == s.Self {
		return true
	}
	id, err := p2p.PeerID(member[:])
	return err == nil && len(s.Host.LibP2P().Network().ConnsToPeer(id)) > 0
}
