package hosting

import (
	"context"
	"slices"

	"github.com/phantom-paradox/paradox/cli/internal/approval"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/committee/rulechange"
	"github.com/phantom-paradox/paradox/testnet"
)

// Amend has the host's members approve an amendment, waits for its adoption, and returns the testnet's updated file.
// Friends must run release or a later one, unless without names them. For an adopted amendment, it only updates the
// file.
func (h *Host) Amend(
	ctx context.Context, a *network.Amendment, release string, without []string,
) (*network.File, error) {
	if rulechange.Find(h.Network.Amendments, a) == nil {
		if err := h.prepare(ctx, a, release, without); err != nil {
			return nil, err
		}

		isAdopted := func() bool {
			h.refresh(ctx)

			return rulechange.Find(h.Network.Amendments, a) != nil
		}

		if err := h.approveAndWait(ctx, &membership.Change{Amend: a}, isAdopted); err != nil {
			return nil, err
		}
	}

	return testnet.StoreAmendments(h.home, h.Network.Amendments)
}

// prepare makes the checks of `paradox network amend`, and adds the purse of a new mint.
func (h *Host) prepare(ctx context.Context, a *network.Amendment, release string, without []string) error {
	_, after, err := approval.Prepare(ctx, h.node, a)
	if err != nil {
		return err
	}

	// The launcher runs the host's own members, which may still be connecting after an earlier adoption.
	friends := slices.DeleteFunc(slices.Clone(h.Network.Members), func(m client.Member) bool {
		return h.owns(m.Key) && !slices.Contains(without, m.Name)
	})

	if err := approval.CheckMembers(ctx, h.node, friends, release, without); err != nil || a.Mint == nil {
		return err
	}

	return testnet.AddPurse(ctx, h.home, after, *a.Mint)
}
