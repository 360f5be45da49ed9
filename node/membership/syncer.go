package membership

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"golang.org/x/sync/errgroup"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/p2p"
)

// The protocol members/1, by which approvals travel (docs/spec/members.md), and what a node does when its committee changes.

const (
	// maxApprovals bounds one side of an exchange: eight of each of 21 members.
	maxApprovals = maxOfMember * network.MaxMembers
	// exchangeEvery is how often a random peer is asked for approvals that this node has missed, in polls of the committee.
	exchangeEvery = 5
	// pollEvery is how often a node compares its committee with that of its last poll.
	pollEvery = time.Second
	// exchangesAtOnce bounds the members with which the node exchanges approvals at the same time.
	exchangesAtOnce = 8
	// streamTime bounds one exchange.
	streamTime = 5 * time.Second
	// eventBuffer bounds the peer events that wait for the loop.
	eventBuffer = 16
)

// ErrNotReady is in the error of an Exchange that does not know the committee yet.
var ErrNotReady = errors.New("the node has not read the vault yet")

func protocolMembers() p2p.Protocol {
	const most = maxApprovals * (MaxBytes + 8)
	return p2p.Protocol{Name: "members/1", MaxRequest: most, MaxResponse: most, Timeout: streamTime}
}

// wireApprovals is the message that both sides of an exchange send.
type wireApprovals struct {
	Approvals [][]byte `cbor:"approvals"`
}

func limits() canonical.Limits { return canonical.Limits{Nested: 4, List: 2048, Pairs: 16} }

// SyncerConfig has the parts that an Exchange needs. All fields are required.
type SyncerConfig struct {
	Approvals *Approvals
	Host      *p2p.Host
	Self      intent.Key
	// Committee returns the committee of the epoch as this node sees it; ok is false before it has read the vault, and the
	// members are then those of the network file.
	Committee func() (c Committee, ok bool)
	// Changed is notified of every new approval: a round may start because of it.
	Changed notify.Notifier
	Clock   func() time.Time
	Logger  *slog.Logger
}

// A Syncer synchronises approvals with the other members, and keeps the host connected to the members of the epoch.
type Syncer struct {
	SyncerConfig
	fresh notify.Notifier // an approval is new: the members are told

	known Committee // of the loop: the committee to which the host stays connected
}

// NewSyncer makes a syncer and serves its protocol. Run runs it.
func NewSyncer(cfg SyncerConfig) *Syncer {
	x := &Syncer{SyncerConfig: cfg, fresh: notify.New()}
	cfg.Host.Handle(protocolMembers(), x.serve)
	return x
}

// PendingChanges returns the committee and the changes that it has approved, nil before the node has read the vault.
func (x *Syncer) PendingChanges() (Committee, []PendingChange) {
	now, ok := x.Committee()
	if !ok {
		return now, nil
	}
	return now, x.Approvals.PendingChanges(now, x.Clock().Unix())
}

// Add stores an approval, and sends it to the other members if it is new.
func (x *Syncer) Add(a *Approval) error {
	now, ok := x.Committee()
	if !ok {
		return ErrNotReady
	}
	if err := x.Approvals.Add(a, now, x.Clock().Unix()); err != nil {
		return err
	}
	what := "an operator approved a change of the members"
	if a.Made == a.Expires {
		what = "an operator took back the approval of a change of the members"
	}
	x.Logger.Info(what, "of", a.From, "epoch", a.Epoch, "change", a.Change.ID().Hex()[:16], "expires", a.Expires)
	x.fresh.Notify()
	x.Changed.Notify()
	return nil
}

func (x *Syncer) encodeOwn() ([]byte, error) {
	now, _ := x.Committee()
	out := wireApprovals{Approvals: [][]byte{}}
	for _, a := range x.Approvals.All(now.Epoch) {
		if len(out.Approvals) < maxApprovals {
			out.Approvals = append(out.Approvals, a.Encode())
		}
	}
	return canonical.Encode(out)
}

// receive adds the approvals that a peer has sent. The peer is at fault if they do not decode, but not if they are known or of another epoch.
func (x *Syncer) receive(data []byte) error {
	var in wireApprovals
	if err := canonical.Decode(data, &in, limits()); err != nil {
		return err
	}
	if len(in.Approvals) > maxApprovals {
		return fmt.Errorf("%d approvals, at most %d are possible", len(in.Approvals), maxApprovals)
	}

	for _, b := range in.Approvals {
		a, err := Parse(b)
		if err != nil {
			return err
		}
		if err := x.Add(a); err != nil && !errors.Is(err, ErrKnown) && !errors.Is(err, ErrStale) {
			x.Logger.Debug("an approval is not kept", "of", a.From, "epoch", a.Epoch, "err", err)
		}
	}
	return nil
}

func (x *Syncer) serve(_ context.Context, _ peer.ID, request []byte) ([]byte, error) {
	if err := x.receive(request); err != nil {
		return nil, p2p.ErrUndecodable
	}
	return x.encodeOwn()
}

// exchange sends this node's approvals to a peer, and adds those of the peer.
func (x *Syncer) exchange(ctx context.Context, to peer.ID) {
	request, err := x.encodeOwn()
	if err == nil {
		var answer []byte
		if answer, err = x.Host.Request(ctx, to, protocolMembers(), request); err == nil {
			err = x.receive(answer)
		}
	}
	if err != nil {
		x.Logger.Debug("a peer does not exchange approvals", "peer", to, "err", err)
	}
}

// peers returns the connected nodes of this network.
func (x *Syncer) peers() []peer.ID {
	var out []peer.ID
	for _, p := range x.Host.Peers() {
		if p.Version != 0 {
			out = append(out, p.ID)
		}
	}
	return out
}

// exchangeAll exchanges approvals with all connected members.
func (x *Syncer) exchangeAll(ctx context.Context) {
	now, _ := x.Committee()
	var g errgroup.Group
	g.SetLimit(exchangesAtOnce)
	for _, p := range x.peers() {
		if network.IndexOf(now.Members, PeerKey(p)) >= 0 {
			g.Go(func() error { x.exchange(ctx, p); return nil })
		}
	}
	_ = g.Wait() // the tasks return no errors
}

// Run exchanges approvals until ctx ends: with the members when one is new, with a peer when it connects, and with a random
// peer now and then.
func (x *Syncer) Run(ctx context.Context) error {
	events, cancel := x.Host.Events(eventBuffer)
	defer cancel()
	ticker := time.NewTicker(pollEvery)
	defer ticker.Stop()

	for polls := 1; ; {
		x.follow()
		select {
		case <-ctx.Done():
			return nil
		case <-x.fresh:
			x.exchangeAll(ctx)
		case ev, ok := <-events:
			if !ok {
				return nil
			}

			if ev.Kind == p2p.PeerReady {
				x.exchange(ctx, ev.Peer)
			}
		case <-ticker.C:
			polls++
			if p := x.peers(); len(p) > 0 && polls%exchangeEvery == 0 {
				x.exchange(ctx, p[rand.IntN(len(p))])
			}
		}
	}
}

// follow keeps the host connected to the members of the epoch, and deletes the approvals of earlier epochs.
func (x *Syncer) follow() {
	now, ok := x.Committee()
	if x.known.Members != nil && now.Epoch == x.known.Epoch && slices.Equal(now.Members, x.known.Members) {
		return
	}
	was := x.known
	x.known = now
	x.connect(now)
	if !ok {
		return
	}

	if err := x.Approvals.Prune(now.Epoch); err != nil {
		x.Logger.Warn("approvals of an earlier epoch stay on disk", "err", err)
	}
	before, after := network.IndexOf(was.Members, x.Self) >= 0, network.IndexOf(now.Members, x.Self) >= 0
	switch {
	case before && !after:
		x.Logger.Warn("the committee has removed this node's key; it goes on as an observer", "epoch", now.Epoch)
	case !before && after && was.Members != nil:
		x.Logger.Info("this node is a member from now on", "epoch", now.Epoch)
	}
}

// connect makes the host stay connected to the other members of a committee, and take its place in their ring.
func (x *Syncer) connect(c Committee) {
	var ids []peer.ID
	for _, m := range c.Members {
		if id, err := p2p.PeerID(m.Key[:]); err == nil {
			ids = append(ids, id)
		}
	}
	x.Host.SetRing(ids...)
	x.Host.StayConnected(slices.DeleteFunc(ids, func(id peer.ID) bool { return PeerKey(id) == x.Self })...)
}

// PeerKey returns the Ed25519 key in a peer id, the zero key where it has none. All nodes of this project have one.
func PeerKey(id peer.ID) intent.Key {
	var k intent.Key
	if b, err := p2p.PublicKey(id); err == nil {
		copy(k[:], b)
	}
	return k
}
