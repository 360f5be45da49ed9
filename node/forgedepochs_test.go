package node

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
)

// The founder signs a change that never happened, and the true state comes with it. A node that took
// that snapshot would give wallets the invented members with every receipt.
func TestASnapshotWithInventedMembersIsRefused(t *testing.T) {
	c := newCluster(t, 1)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	h := c.past(1, a, b)
	members := slices.Clone(c.file.Members)
	members[0].Weight = 2
	h.change(members, c.pay(a, b, 10))
	h.grow(c.pay(a, b, 10))

	change, err := ledger.ParseHeader(h.epochs[0].Body)
	h.must(err)
	change.Members[0].Weight = 3
	founder := c.keys[0].Member
	sig := ed25519.Sign(founder, ledger.CommitMessage(c.net.Hash, change.Instance, 0, change.Digest()))
	forged := ledger.Epochs{{
		Body: change.Body(), Signatures: []ledger.MemberSignature{{Member: publicOf(founder), Sig: intent.Signature(sig)}},
	}}

	c.newcomer()
	_, err = snapshot.ImportDir(c.dataDir(1), c.file, bytes.NewReader(h.snapshotWith(forged)))
	if !errors.Is(err, ledger.ErrSnapshot) {
		t.Errorf("got %v, want %v", err, ledger.ErrSnapshot)
	}
}
