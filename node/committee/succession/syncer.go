package succession

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/gossip/exchange"
	"github.com/phantom-paradox/paradox/p2p"
)

// The protocol successor/1, by which statements travel to all nodes (docs/spec/successor.md).

// askEvery is how often a random peer is asked for statements that this node has missed. Wallets have weeks to move.
const askEvery = time.Minute

// ErrNotReady is in the error of a Syncer that does not know the committee yet.
var ErrNotReady = errors.New("the node has not read the vault yet")

func protocol() p2p.Protocol {
	const most = network.MaxMembers * (MaxBytes + 8)
	return p2p.Protocol{Name: "successor/1", MaxRequest: most, MaxResponse: most, Timeout: exchange.Timeout}
}

// wireStatements is the message that both sides of an exchange send.
type wireStatements struct {
	Statements [][]byte `cbor:"statements"`
}

// SyncerConfig has the parts that a Syncer needs. All fields are required.
type SyncerConfig struct {
	Statements *Statements
	Host       *p2p.Host
	// Members returns the members of the epoch as this node sees it; ok is false before it has read the vault.
	Members func() (members []network.Member, ok bool)
	Clock   func() time.Time
	Logger  *slog.Logger
}

// A Syncer exchanges statements with other nodes.
type Syncer struct {
	SyncerConfig
	exchange exchange.Exchange
}

// NewSyncer makes a syncer and serves its protocol. Run runs it.
func NewSyncer(cfg SyncerConfig) *Syncer {
	x := &Syncer{SyncerConfig: cfg}
	x.exchange = exchange.Exchange{Host: cfg.Host, Protocol: protocol(), Logger: cfg.Logger,
		Own: x.encodeOwn, Receive: x.receive, Malformed: &p2p.Refusal{Text: "the request does not decode"},
		Fresh: notify.New(), Push: func(peer.ID) bool { return true }, Member: x.isMember, Every: askEvery}
	cfg.Host.Handle(protocol(), x.exchange.Serve)
	return x
}

func (x *Syncer) isMember(id peer.ID) bool {
	members, _ := x.Members()
	return network.IndexOf(members, membership.PeerKey(id)) >= 0
}

// Announced returns the successor that the committee has announced, nil if there is none.
func (x *Syncer) Announced() *Announcement {
	members, ok := x.Members()
	if !ok {
		return nil
	}
	return Announced(x.Statements.All(members), members)
}

// Add stores a statement, and sends it to the peers if it is new.
func (x *Syncer) Add(s *Statement) error {
	members, ok := x.Members()
	if !ok {
		return ErrNotReady
	}
	if err := x.Statements.Add(s, members, x.Clock().Unix()); err != nil {
		return err
	}
	x.Logger.Info("an operator made a statement on the network's successor", "of", s.From, "successor", s.Successor.Name, "hash", s.Successor.Hash)
	x.exchange.Fresh.Notify()
	return nil
}

func (x *Syncer) encodeOwn() ([]byte, error) {
	out := wireStatements{Statements: [][]byte{}}
	if members, ok := x.Members(); ok {
		for _, s := range x.Statements.All(members) {
			out.Statements = append(out.Statements, s.Encode())
		}
	}
	return canonical.Encode(out)
}

// receive adds the statements that a peer has sent. The peer is at fault if they do not decode, but not if they are known or of a key that is no member's.
func (x *Syncer) receive(data []byte) error {
	var in wireStatements
	if err := canonical.Decode(data, &in, canonical.Limits{Nested: 4, List: network.MaxMembers, Pairs: 16}); err != nil {
		return err
	}
	for _, b := range in.Statements {
		s, err := Parse(b)
		if err != nil {
			return err
		}
		if err := x.Add(s); err != nil && !errors.Is(err, ErrKnown) {
			x.Logger.Debug("a statement on the successor is not kept", "of", s.From, "err", err)
		}
	}
	return nil
}

// Run exchanges statements until ctx ends: with all peers when one is new, with a peer when it connects, and with a random peer now and then.
func (x *Syncer) Run(ctx context.Context) error {
	x.exchange.Run(ctx)
	return nil
}
