package gossip

import (
	"testing"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/p2p"
)

func TestAnUnsignedLockIsRejected(t *testing.T) {
	f := newFiltered(t)
	commit := f.cast(1, agreement.Commit, 0, intent.Hash{1})
	other := f.cast(1, agreement.Commit, 0, intent.Hash{2})
	copied := *commit
	copied.Locked = true

	evidence := func(a, b *agreement.Message) []byte { return new(agreement.NewEvidence(&a.Vote, &b.Vote)).Encode() }
	f.expect("a commit and its copy with a lock", evidence(commit, &copied), p2p.Reject)
	f.expect("true evidence with a lock", evidence(other, &copied), p2p.Reject)
	f.expect("a member's commit with a lock", f.envelope(1, &copied), p2p.Reject)

	f.expect("one commit twice", evidence(commit, commit), p2p.Reject)
	f.expect("true evidence", evidence(commit, other), p2p.Accept)
}
