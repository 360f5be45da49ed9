package agreement

import (
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/agreement/internal/mutation"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// ErrLeader is wrapped, beside ErrInvalid, by the refusal of a header or a proposal whose author does not lead its view. The leaders
// of an instance are known only to nodes that have settled the height before it: a node that has not cannot be blamed for passing such
// a message on.
var ErrLeader = errors.New("not by the leader of its view")

// A Checker checks a message without the state of a round. Every Machine of the instance refuses the messages that it refuses, and accepts the
// ones that it accepts, unless the Machine knows them already or no longer needs them. Gossip passes on what a Checker accepts.
// It has no state and is safe for concurrent use if its Config's functions are.
type Checker struct {
	cfg   Config
	com   committee
	knows func(*Vote) bool // votes whose signatures were checked before; nil: none
}

// NewChecker returns the checker of an instance. It uses the network, instance, members, order, Verify, Parse and MaxBatchBytes of cfg.
// With an empty Order the leaders are not known, and no message is refused for its leader.
func NewChecker(cfg Config) *Checker { return &Checker{cfg: cfg, com: newCommittee(cfg.Members)} }

// Check reports why a message of the instance is invalid, or nil. The error wraps ErrInvalid or is ErrOtherInstance.
func (c *Checker) Check(msg *Message) error {
	if msg.Instance != c.cfg.Instance {
		return ErrOtherInstance
	}
	if msg.Kind == Decided {
		_, err := c.decided(msg)
		return invalid(err)
	}
	err := c.sender(msg)
	if err == nil {
		err = c.vote(&msg.Vote)
	}
	if err == nil {
		_, err = c.content(msg)
	}
	return invalid(err)
}

// invalid makes the error of a refused message; nil stays nil.
func invalid(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("agreement: %w: %w", ErrInvalid, err)
}

// sender checks that a vote is of a member, of a kind that members cast, in a view that can be reached.
func (c *Checker) sender(msg *Message) error {
	if _, member := c.com.place[msg.From]; !member {
		return errors.New("sender is not a member")
	}
	if msg.View > maxView || msg.Kind < Propose || msg.Kind > RoundChange {
		return fmt.Errorf("%v of view %d", msg.Kind, msg.View)
	}
	return nil
}

// vote checks a vote's signature, unless it is known to be right.
func (c *Checker) vote(v *Vote) error {
	if c.broken(mutation.UnverifiedVotes) || c.knows != nil && c.knows(v) {
		return nil
	}
	if !c.cfg.Verify(v.From, v.SigningBytes(c.cfg.Network), v.Sig) {
		return fmt.Errorf("signature of a %v", v.Kind)
	}
	return nil
}

// content checks the parts of a message other than its vote, and returns the header in its body, if it has one.
func (c *Checker) content(msg *Message) (HeaderView, error) {
	switch msg.Kind {
	case Propose:
		return c.proposal(msg)
	case RoundChange:
		return c.roundChange(msg)
	default:
		if msg.Body != nil || msg.Prepared != nil || msg.Changes != nil {
			return HeaderView{}, fmt.Errorf("a %v carries nothing but its vote", msg.Kind)
		}
		return HeaderView{}, nil
	}
}

// header reads a header that is proposed, or locked, at most at this view, and whose digest the message names.
func (c *Checker) header(body []byte, view uint32, digest intent.Hash) (HeaderView, error) {
	h, err := c.parse(body, view)
	if err == nil && h.Digest != digest {
		err = errors.New("the digest is not the header's")
	}
	return h, err
}

func (c *Checker) parse(body []byte, view uint32) (HeaderView, error) {
	if len(body) > MaxBodyBytes {
		return HeaderView{}, fmt.Errorf("header of %d bytes, at most %d are possible", len(body), MaxBodyBytes)
	}

	h, err := c.cfg.Parse(body)
	switch {
	case err != nil:
		return h, err
	case h.Network != c.cfg.Network || h.Instance != c.cfg.Instance:
		return h, fmt.Errorf("header of another network or instance: %+v", h.Instance)
	case h.View > view:
		return h, fmt.Errorf("header of view %d in view %d", h.View, view)
	case !c.leads(h.View, h.Leader):
		return h, fmt.Errorf("%w: header of view %d", ErrLeader, h.View)
	case c.cfg.MaxBatchBytes > 0 && h.Bytes > c.cfg.MaxBatchBytes:
		return h, fmt.Errorf("header names a batch of %d bytes, at most %d are possible", h.Bytes, c.cfg.MaxBatchBytes)
	}
	return h, nil
}

// leads reports whether a member leads a view, as far as that is known.
func (c *Checker) leads(view uint32, key intent.Key) bool {
	if len(c.cfg.Order) == 0 || c.broken(mutation.AcceptAnyLeader) {
		return true
	}
	return c.cfg.Members[c.cfg.leaderPlace(view)].Key == key
}

// proposal checks a proposal: fresh in view 0; later it needs a quorum of round changes and, if one of them has a lock, is the header
// of the highest lock, and fresh only otherwise.
func (c *Checker) proposal(msg *Message) (HeaderView, error) {
	if !c.leads(msg.View, msg.From) {
		return HeaderView{}, fmt.Errorf("%w: proposal of view %d", ErrLeader, msg.View)
	}
	h, err := c.header(msg.Body, msg.View, msg.Digest)
	if err != nil {
		return h, err
	}

	if msg.View == 0 {
		if len(msg.Changes) > 0 || msg.Prepared != nil {
			return h, errors.New("a proposal of view 0 has no round changes")
		}
		return h, nil
	}

	highest, err := c.changes(msg)
	if err != nil {
		return h, err
	}
	switch {
	case highest == nil && msg.Prepared != nil:
		return h, errors.New("a prepared certificate without a lock")
	case highest != nil:
		if err := c.prepared(msg.Prepared, highest); err != nil {
			return h, err
		}
	}

	switch {
	case c.broken(mutation.AnyReproposal):
		return h, nil
	case highest == nil && h.View != msg.View:
		return h, fmt.Errorf("a header of view %d without a lock on it", h.View)
	case highest != nil && (highest.Digest != h.Digest || h.View > highest.LockView):
		return h, errors.New("not the header of the highest lock")
	}
	return h, nil
}

// changes checks the round changes of a proposal, which must be in the members' order, and returns one with the highest lock, or nil.
func (c *Checker) changes(msg *Message) (*Vote, error) {
	w, last := uint64(0), -1
	var highest *Vote
	for i := range msg.Changes {
		v := &msg.Changes[i]
		place, member := c.com.place[v.From]
		if !member || place <= last || v.Kind != RoundChange || v.View != msg.View || v.Instance != msg.Instance {
			return nil, fmt.Errorf("round change %d of the proposal is repeated, not in the members' order or does not belong to it", i)
		}
		last = place
		if v.Locked && v.LockView >= v.View || !v.Locked && (v.LockView != 0 || v.Digest != intent.Hash{}) {
			return nil, fmt.Errorf("round change %d of the proposal has an impossible lock", i)
		}

		if err := c.vote(v); err != nil {
			return nil, err
		}
		w += c.com.weight(place)
		if v.Locked && (highest == nil || (v.LockView > highest.LockView) != c.broken(mutation.LowestLock)) {
			highest = v
		}
	}
	if !c.com.quorum(w) {
		return nil, fmt.Errorf("round changes of weight %d are not a quorum", w)
	}
	return highest, nil
}

// roundChange checks that a round change with a lock has the lock's header and certificate, and that one without a lock has neither.
func (c *Checker) roundChange(msg *Message) (HeaderView, error) {
	if msg.View == 0 || len(msg.Changes) > 0 {
		return HeaderView{}, errors.New("a round change to view 0, or with others' inside")
	}
	if !msg.Locked {
		if msg.Prepared != nil || msg.Body != nil || msg.LockView != 0 || (msg.Digest != intent.Hash{}) {
			return HeaderView{}, errors.New("a round change without a lock shows one")
		}
		return HeaderView{}, nil
	}

	if msg.LockView >= msg.View {
		return HeaderView{}, fmt.Errorf("a lock of view %d in a change to view %d", msg.LockView, msg.View)
	}
	h, err := c.header(msg.Body, msg.LockView, msg.Digest)
	if err != nil {
		return h, err
	}
	return h, c.prepared(msg.Prepared, &msg.Vote)
}

// prepared checks that a quorum has prepared the header on which the round change is locked.
func (c *Checker) prepared(p *PreparedCertificate, v *Vote) error {
	if c.broken(mutation.TrustLockClaim) {
		return nil
	}
	if p == nil || p.View != v.LockView || p.Digest != v.Digest {
		return errors.New("the highest lock has no certificate")
	}
	return c.signatures(Prepare, p.View, p.Digest, p.Signatures)
}

// decided checks a certificate and returns the header that it decides.
func (c *Checker) decided(msg *Message) (HeaderView, error) {
	cert := msg.Certificate
	if cert == nil || cert.View != msg.View || cert.View > maxView {
		return HeaderView{}, errors.New("no certificate of the message's view")
	}
	h, err := c.header(cert.Body, cert.View, msg.Digest)
	if err == nil {
		err = c.signatures(Commit, cert.View, h.Digest, cert.Signatures)
	}
	if err != nil {
		return h, fmt.Errorf("certificate: %w", err)
	}
	return h, nil
}

// signatures checks signatures of one vote by a quorum, in the members' order as the ledger wants them.
func (c *Checker) signatures(kind Kind, view uint32, digest intent.Hash, sigs []ledger.MemberSignature) error {
	w, last := uint64(0), -1
	for _, s := range sigs {
		place, member := c.com.place[s.Member]
		if !member || place <= last {
			return errors.New("a signature of no member, or not in the members' order, in a certificate")
		}
		last = place
		v := Vote{Kind: kind, Instance: c.cfg.Instance, View: view, Digest: digest, From: s.Member, Sig: s.Sig}
		if err := c.vote(&v); err != nil {
			return err
		}
		w += c.com.weight(place)
	}

	if !c.com.quorum(w) {
		return fmt.Errorf("signatures of weight %d are not a quorum", w)
	}
	return nil
}

func (c *Checker) broken(r mutation.Bug) bool { return c.cfg.Mutation.Has(r) }
