package membership

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/internal/jobs"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/gossip/exchange"
	"github.com/phantom-paradox/paradox/p2p"
)

// The protocol members/1, by which approvals travel (docs/spec/members.md), and what a node does when its committee changes.

const (
	// maxApprovals bounds one side of an exchange: eight of each of 21 members.
	maxApprovals = maxOfMember * network.MaxMembers
	// exchangeEvery is how often a random peer is asked for approvals that this node has missed.
	exchangeEvery = 5 * time.Second
	// pollEvery is how often a node compares its committee with that of its last poll.
	pollEvery = time.Second
)

// ErrNotReady is in the error of an Exchange that does not know the committee yet.
var ErrNotReady = errors.New("the node has not read the vault yet")

func protocolMembers() p2p.Protocol {
	const most = maxApprovals * (MaxBytes + 8)
	return p2p.Protocol{Name: "members/1", MaxRequest: most, MaxResponse: most, Timeout: exchange.Timeout}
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
	// CheckRules returns why this node could not start under the rules that its own operator approves. It may be nil.
	CheckRules func(*network.File) error
	// Changed is notified of every new approval: a round may start because of it.
	Changed notify.Notifier
	Clock   func() time.Time
	Logger  *slog.Logger
	Jobs    *jobs.Board // Jobs gets the result of deleting old approvals. It may be nil.
}

// A Syncer synchronises approvals with the other members, and keeps the host connected to the members of the epoch.
type Syncer struct {
	SyncerConfig
	exchange exchange.Exchange

	known Committee // of the loop: the committee to which the host stays connected
}

// NewSyncer makes a syncer and serves its protocol. Run runs it.
func NewSyncer(cfg SyncerConfig) *Syncer {
	x := &Syncer{SyncerConfig: cfg}
	x.exchange = exchange.Exchange{Host: cfg.Host, Protocol: protocolMembers(), Logger: cfg.Logger,
		Own: x.encodeOwn, Receive: x.receive, Malformed: p2p.ErrUndecodable,
		Fresh: notify.New(), Push: x.isMember, Member: x.isMember, Every: exchangeEvery}
	cfg.Host.Handle(protocolMembers(), x.exchange.Serve)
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
	if err := x.checkOwn(a, now); err != nil {
		return err
	}
	if err := x.Approvals.Add(a, now, x.Clock().Unix()); err != nil {
		return err
	}

	subject := "a change of the members"
	if a.Change.Amend != nil {
		subject = "an amendment"
	}
	what := "an operator approved " + subject
	if a.Made == a.Expires {
		what = "an operator took back the approval of " + subject
	}
	x.Logger.Info(what, "of", a.From, "epoch", a.Epoch, "change", a.Change.ID().Hex()[:16], "expires", a.Expires)
	x.exchange.Fresh.Notify()
	x.Changed.Notify()
	return nil
}

// checkOwn refuses this member's approval of rules under which its node could not start, by whichever way the approval
// has come. All members restart at once after an adoption.
func (x *Syncer) checkOwn(a *Approval, now Committee) error {
	if a.From != x.Self || a.Change.Amend == nil || a.Made == a.Expires || a.Epoch != now.Epoch || x.CheckRules == nil {
		return nil
	}

	if err := a.Verify(x.Approvals.net); err != nil { // A stranger must not learn of this node's settings.
		return err
	}

	rules, err := now.Rules.Preview(a.Change.Amend)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrImpossible, err)
	}
	if err := x.CheckRules(rules); err != nil {
		return fmt.Errorf("%w: this node could not start under the new rules: %w", ErrImpossible, err)
	}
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
		if errors.Is(err, network.ErrLaterRules) { // The peer runs a later release.
			continue
		}
		if err != nil {
			return err
		}
		if err := x.Add(a); err != nil && !errors.Is(err, ErrKnown) && !errors.Is(err, ErrStale) {
			x.Logger.Debug("an approval is not kept", "of", a.From, "epoch", a.Epoch, "err", err)
		}
	}
	return nil
}

// Run exchanges approvals until ctx ends: with the members when one is new, with a peer when it connects, and with a random
// peer now and then.
func (x *Syncer) Run(ctx context.Context) error {
	var exchanging sync.WaitGroup
	defer exchanging.Wait()
	x.follow()
	exchanging.Go(func() { x.exchange.Run(ctx) })

	for backoff.Sleep(ctx, pollEvery) == nil {
		x.follow()
	}
	return nil
}

// isMember reports whether a peer is a member of the epoch.
func (x *Syncer) isMember(id peer.ID) bool {
	now, _ := x.Committee()
	return network.IndexOf(now.Members, PeerKey(id)) >= 0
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

	if err := x.Approvals.Prune(now.Epoch); x.Jobs.Report("deleting old approvals", err) != nil {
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
