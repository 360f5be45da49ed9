package holder

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/succession"
)

// ErrNotAnnounced means that the committee has not announced a successor.
var ErrNotAnnounced = errors.New("no successor is announced")

// Announced returns the successor that a node's hex-encoded statements name, if a quorum has signed
// them. Members and weights come from the vault, because the node may lie. While all endpoints but one are silent, that
// one must show the founders, or the members whose succession from them is proven.
func (h *Holder) Announced(
	ctx context.Context, statements []string, proven ...network.Member,
) (*succession.Successor, error) {
	if len(proven) == 0 {
		proven = h.Network.Members
	}

	same := func(a vault.Member, b network.Member) bool { return a.Key == b.Key && a.Weight == b.Weight }
	isProven := func(shown []vault.Member) bool { return slices.EqualFunc(shown, proven, same) }

	voters, err := h.Vault.VouchedMembers(ctx, isProven)
	if err != nil {
		return nil, err
	}
	members := make([]network.Member, len(voters))
	for i, m := range voters {
		members[i] = network.Member{Key: m.Key, Weight: m.Weight}
	}

	list := make([]*succession.Statement, len(statements))
	for i, text := range statements {
		b, err := hex.DecodeString(text)
		if err == nil {
			list[i], err = succession.Parse(b)
		}
		if err == nil {
			err = list[i].Verify(h.Network.Hash())
		}
		if err != nil {
			return nil, fmt.Errorf("%w: %w", usererr.Check, err)
		}
	}

	a := succession.Announced(list, members)
	if a == nil {
		return nil, fmt.Errorf("%w: %w by a quorum of the members", usererr.Check, ErrNotAnnounced)
	}
	return &a.Successor, nil
}

// CheckSuccessor returns an error unless money can move to another network: one on the same cluster,
// whose program is the pinned one and whose vault exists.
func (h *Holder) CheckSuccessor(ctx context.Context, rpc chain.Client, to *Holder) error {
	old, f := h.Network, to.Network
	switch {
	case f.Hash() == old.Hash():
		return usererr.Input.Errorf("--to: this is the file of %s itself, and a move needs that of its successor", f.Name)
	case f.Cluster != old.Cluster:
		return usererr.Input.Errorf("--to: %s is on another cluster of Solana than %s; "+
			"withdraw, and bring the tokens there yourself", f.Name, old.Name)
	}

	err := inspect.CheckProgram(ctx, f, chain.SourcesOf(rpc))
	if err != nil {
		return fmt.Errorf("%s: %w", f.Name, err)
	}

	if _, _, err = to.Vault.Vault(ctx); errors.Is(err, wallet.ErrNoVault) {
		return usererr.Remedy(usererr.Input.Errorf("--to: %s has no vault yet", f.Name),
			"anyone can create it with paradox vault init --network FILE")
	}
	return err
}
