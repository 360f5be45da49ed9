package peers

import (
	"bytes"
	"context"
	"crypto/sha256"
	"math/rand/v2"
	"slices"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/intent"
)

// shuffle puts the members into a random order, so that wallets spread over them.
func shuffle(members []peer.AddrInfo) {
	//nolint:gosec // The order is no secret.
	rand.Shuffle(len(members), func(i, j int) { members[i], members[j] = members[j], members[i] })
}

// MemberOf returns the name of the member to which all devices of a wallet submit first, or "" if none serves
// wallets. Only a node that sees two equal payments can warn of them. It is the first member that answers, in the
// ascending order of SHA-256(wallet, member).
func (p *Peers) MemberOf(ctx context.Context, wallet intent.Key) string {
	rank := func(n *node) []byte {
		member := keyOf(n.info.ID)
		sum := sha256.Sum256(slices.Concat(wallet[:], member[:]))

		return sum[:]
	}

	members := slices.SortedFunc(slices.Values(p.members), func(a, b *node) int { return bytes.Compare(rank(a), rank(b)) })

	first, err := p.firstServing(ctx, members)
	if err != nil {
		return ""
	}

	return members[first].name
}
