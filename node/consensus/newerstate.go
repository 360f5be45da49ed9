package consensus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
)

// A node that is behind re-executes what the vault shows settled. Where no peer keeps the next height any more, or a new node lacks too many,
// it takes a newer state instead. The members' certificate proves that state, and the vault's own event must confirm it before the node
// votes or answers wallets.

const (
	// checkedHeights bounds the skipped heights whose certificates are searched for this key. The
	// votes that a restored home lacks begin right after its own height.
	checkedHeights = 1024
	// checkTime bounds that search.
	checkTime = 10 * time.Second
)

var errNoState = errors.New("no peer has sent it yet")

// newerState returns a state of at least a height, or nil if that height is to be re-executed.
func (c *catchUp) newerState(ctx context.Context, next uint64) (*snapshot.Staged, error) {
	return c.NewerState(ctx, next, func(s *ledger.State) error { return checkSettled(ctx, c.Vault, s) })
}

// shownPolls is how many seconds a peer may see a height settled before this node does.
const shownPolls = 15

// checkSettled checks that the vault has settled the header of a peer's state. Its certificate alone does not show that: members of long ago can sign
// anything.
func checkSettled(ctx context.Context, v Vault, s *ledger.State) error {
	for range shownPolls {
		own, err := settledBehind(v, s.Cut().Number)
		switch {
		case err != nil:
			return err
		case own != nil && own.Height == s.Height() && own.Digest == s.HeaderDigest():
			return nil
		case own != nil:
			return fmt.Errorf("%w: the vault settled height %d with header %s, not height %d with %s", ErrForeignState, own.Height, own.Digest.Hex(), s.Height(), s.HeaderDigest().Hex())
		}

		t := time.NewTimer(time.Second)
		select {
		case <-ctx.Done():
			t.Stop()
			return ctx.Err()
		case <-t.C:
		}
	}
	return fmt.Errorf("the vault does not show yet that height %d is settled", s.Height())
}

// settledBehind returns the first settled event behind a number, nil if there is none yet.
func settledBehind(v Vault, number uint64) (*ledger.Event, error) {
	head, _ := v.Head()
	for after := number; after < head.Number; after += pageEvents {
		page, err := v.Events(after, min(after+pageEvents, head.Number))
		if err != nil {
			return nil, fmt.Errorf("reading events after %d: %w", after, err)
		}
		if i := slices.IndexFunc(page, func(e ledger.Event) bool { return e.Tag == ledger.EventSettled }); i >= 0 {
			return &page[i], nil
		}
	}
	return nil, nil
}

// ownCommits returns the certificates with a commit of this key that peers have of skipped heights.
// The signature proves the vote, so the peers are not trusted.
func (c *catchUp) ownCommits(ctx context.Context, from, through uint64) (own []*ledger.Certificate) {
	if !c.HasKey || network.IndexOf(c.Status.Status().Members(c.File), c.Self) < 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, checkTime)
	defer cancel()

	for next := from; next < min(through, from+checkedHeights); {
		asked := next
		err := c.Certificates.Certificates(ctx, next, func(list []*ledger.Certificate) (enough, good bool) {
			for _, cert := range list {
				if c.hasOwnCommit(cert, from) {
					own = append(own, cert)
				}
			}
			next += uint64(len(list))
			return len(list) > 0, false
		})

		if err != nil || next == asked {
			break
		}
	}
	return own
}

// hasOwnCommit reports whether a certificate has a valid commit of this key, of a height or a later one.
// Older votes are pruned.
func (c *catchUp) hasOwnCommit(cert *ledger.Certificate, from uint64) bool {
	h, err := ledger.ParseHeader(cert.Body)
	i := slices.IndexFunc(cert.Signatures, func(s ledger.MemberSignature) bool { return s.Member == c.Self })
	if err != nil || i < 0 || h.Height < from {
		return false
	}
	message := ledger.CommitMessage(c.Network, h.Instance, cert.View, h.Digest())
	return intent.VerifySignature(c.Self, message, cert.Signatures[i].Sig)
}
