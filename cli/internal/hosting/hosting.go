// Package hosting changes the committee and the rules of a testnet with the keys of the members that its host runs.
// It keeps those members a quorum, so that friends who leave stop nothing.
package hosting

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/cli/internal/approval"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/testnet"
)

const (
	// poll is how often the node is asked whether the members have changed.
	poll = 200 * time.Millisecond
	// approvalLife is how long approvals hold: long enough for friends to add theirs, where that is needed.
	approvalLife = 24 * time.Hour
)

// A Host is the operator of a running testnet.
type Host struct {
	// Network is the testnet as it was last seen.
	Network *client.Network
	// Requests are those to become a member, the oldest first.
	Requests []*membership.Request

	home string
	own  []ownNode
	node *client.Client
	now  func() time.Time
}

// An ownNode is a founder of the testnet. It may have been removed from the committee.
type ownNode struct {
	home     string
	key      intent.Key
	feePayer intent.Key
	keys     *keys.Keys
}

func loadNode(home string) (ownNode, error) {
	k, err := keys.Load((&config.Config{Home: home}).KeyDir(), nil)
	if err != nil {
		return ownNode{}, err
	}

	public, err := k.Public()
	return ownNode{home: home, key: public.Member, feePayer: public.FeePayer, keys: k}, err
}

// Open connects to the testnet that runs in a home. The caller closes the host.
func Open(ctx context.Context, home string, now func() time.Time) (*Host, error) {
	requests, homes, err := testnet.Requests(home, now())
	if err != nil {
		return nil, err
	}

	h := &Host{Requests: requests, home: home, now: now}
	for _, dir := range homes {
		n, err := loadNode(dir)
		if err != nil {
			return nil, err
		}

		h.own = append(h.own, n)
	}

	first, err := config.Load(config.Sources{Flags: map[string]any{"home": homes[0]}})
	if err != nil {
		return nil, err
	}

	h.node, err = client.New(first.API.Listen)
	if err != nil {
		return nil, err
	}

	h.Network, err = h.node.Network(ctx)
	if err != nil {
		h.Close()
		return nil, usererr.Remedy(fmt.Errorf("%w: %w", testnet.ErrNotRunning, err), "start it with paradox testnet up")
	}
	return h, nil
}

// Close ends the connection to the testnet.
func (h *Host) Close() { h.node.Close() }

// Weight returns the weight of a key, which is 0 unless it is a member's.
func (h *Host) Weight(key intent.Key) int {
	for _, m := range h.Network.Members {
		if m.Key == key {
			return int(m.Weight)
		}
	}
	return 0
}

// IsQuorum reports whether the host's members are a quorum by themselves.
func (h *Host) IsQuorum() bool { return h.staysQuorum(0, 0) }

// staysQuorum is IsQuorum after the host and its friends have each gained some weight.
func (h *Host) staysQuorum(own, friends int) bool {
	for _, m := range h.Network.Members {
		if h.owns(m.Key) {
			own += int(m.Weight)
		} else {
			friends += int(m.Weight)
		}
	}
	return own > 2*friends
}

func (h *Host) owns(key intent.Key) bool {
	return slices.ContainsFunc(h.own, func(n ownNode) bool { return n.key == key })
}

// Admit makes a friend a member with a weight of 1. Unless share is set, a host that is a quorum first gains
// the weight that it needs to stay one. program is the path of paradox.
func (h *Host) Admit(ctx context.Context, r *membership.Request, share bool, program string) error {
	if h.Weight(r.Key) > 0 {
		return nil
	}

	admission, err := approval.Admission(h.Network, r, 1)
	if err != nil {
		return usererr.Input.Wrap(err)
	}

	// The host keeps one unit of weight to spare, with which it can gain more without a stand-in.
	needsWeight := !share && h.IsQuorum() && !h.staysQuorum(-1, 1)

	switch {
	case h.hasStandIn(), needsWeight && !h.staysQuorum(-h.Weight(h.lightest().key), 0):
		err = h.gainWithStandIn(ctx, program)
	case needsWeight:
		err = h.gainWeight(ctx, h.lightest(), testnet.HostWeight(len(h.own)))
	}
	if err != nil {
		return err
	}
	return h.change(ctx, admission, r.Key)
}

// lightest returns the host's node with the least weight. After an interrupted gainWeight, that is the removed one.
func (h *Host) lightest() ownNode {
	lastFirst := slices.Clone(h.own) // The first one serves the pages.
	slices.Reverse(lastFirst)
	return slices.MinFunc(lastFirst, func(a, b ownNode) int { return h.Weight(a.key) - h.Weight(b.key) })
}

// gainWeight raises the weight of one of the host's nodes. A weight changes only by a removal and an admission,
// so it does nothing unless the host is a quorum in between.
func (h *Host) gainWeight(ctx context.Context, n ownNode, weight uint16) error {
	if h.Weight(n.key) >= int(weight) || !h.staysQuorum(-h.Weight(n.key), 0) {
		return nil
	}

	request, err := membership.NewRequest(n.keys.Member, n.keys.VRF.Public(), h.Network.Hash, filepath.Base(n.home))
	if err != nil {
		return err
	}

	admission, err := request.AdmissionChange(h.Network.Hash, weight)
	if err != nil {
		return err
	}

	if h.Weight(n.key) > 0 {
		if err := h.change(ctx, &membership.Change{Remove: &n.key}, n.key); err != nil {
			return err
		}
	}
	return h.change(ctx, admission, n.key)
}

// Remove takes out the friend with a name or a key. It does nothing for one who has asked and is no member.
func (h *Host) Remove(ctx context.Context, member string) error {
	removal, err := approval.Removal(h.Network, member)
	named := func(r *membership.Request) bool { return r.Name == member || r.Key.String() == member }

	switch {
	case err != nil && slices.ContainsFunc(h.Requests, named):
		return nil
	case err != nil:
		return usererr.Input.Errorf("%q is not a member; the testnet's page Members lists them", member)
	case h.owns(*removal.Remove):
		return usererr.Input.Errorf("%s is one of the testnet's own members, which keep its quorum; name a friend", member)
	}
	return h.change(ctx, removal, *removal.Remove)
}

// change has all of the host's members approve a change, and waits until it has changed the weight of a key.
func (h *Host) change(ctx context.Context, c *membership.Change, key intent.Key) error {
	return h.approveAndWait(ctx, c, func() bool { return h.hasChanged(ctx, key) })
}

// approveAndWait has all of the host's members approve a change, and polls isMade.
func (h *Host) approveAndWait(ctx context.Context, c *membership.Change, isMade func() bool) error {
	approved := 0

	for _, n := range h.own {
		member, err := approval.NewApprover(h.Network, n.key)
		if err != nil {
			continue // It is not in the committee.
		}

		unsigned, err := member.Approve(c, h.now(), approvalLife)
		if err != nil {
			return usererr.Input.Wrap(err)
		}

		// A quorum of the earlier approvals may have made the change already, and an adoption restarts the node.
		_, err = h.node.Approve(ctx, membership.Sign(n.keys.Member, h.Network.Hash, *unsigned).Encode())
		if err != nil && approved > int(h.Network.Threshold) {
			break
		}

		if err != nil {
			if isMade() {
				return nil
			}
			return err
		}

		approved += h.Weight(n.key)
	}

	for backoff.Sleep(ctx, poll) == nil {
		if isMade() {
			return nil
		}
	}

	if _, missing := approval.Pending(h.Network, c); len(missing) > 0 {
		return fmt.Errorf("the change is approved, and waits for %s, without whom there would be no quorum; "+
			"it is made once they run: %w", strings.Join(missing, ", "), ctx.Err())
	}
	return usererr.Advise(
		fmt.Errorf("the testnet's members have approved a change that has not settled: %w", ctx.Err()),
		usererr.Prose("`paradox network members --home %s` shows what it waits for", h.own[0].home),
		usererr.Prose("repeat the command to continue"))
}

// hasChanged reads the network again, and reports whether a key has another weight than before.
func (h *Host) hasChanged(ctx context.Context, key intent.Key) bool {
	before := h.Weight(key)
	h.refresh(ctx)

	return h.Weight(key) != before
}

// refresh reads the network again. If the node does not answer, the last answer stays.
func (h *Host) refresh(ctx context.Context) {
	if latest, err := h.node.Network(ctx); err == nil {
		h.Network = latest
	}
}
