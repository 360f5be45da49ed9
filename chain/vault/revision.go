package vault

import (
	"crypto/sha256"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/program/released"
)

// A Revision is one published form of the vault program. A program cannot be replaced, so a network
// keeps the revision that it was founded on. All revisions have the same accounts and events, and
// each takes the instructions of those before it. The zero value counts as the latest.
type Revision uint8

// The revisions. docs/spec/vault.md lists their differences.
const (
	Revision1 Revision = 1
	Revision2 Revision = 2

	// LatestRevision is the revision that this release deploys.
	LatestRevision = Revision2
)

// ModelText returns what the localnet shows as the code of a revision's model.
func (r Revision) ModelText() string {
	if r == Revision1 {
		return "paradox vault model 2"
	}
	return "paradox vault model 2, revision 2"
}

// RevisionOf returns the revision of the code hash in a network file, which is that of the program
// or of its model. Code that this release does not know counts as the latest revision.
func RevisionOf(codeHash intent.Hash) Revision {
	if r := released.Revision(codeHash); r != 0 {
		return Revision(r)
	}

	if codeHash == sha256.Sum256([]byte(Revision1.ModelText())) {
		return Revision1
	}
	return LatestRevision
}

// LeastGap is the smallest gap that leaves a vault free for a whole slot between two heights.
// Revision 2 rests that long whatever the gap.
const LeastGap = 2

// Lacks returns what the latest revision guarantees and this one does not, as clauses for people.
// The gap is the network's, in slots.
func (r Revision) Lacks(gap uint64) []string {
	if r != Revision1 {
		return nil
	}

	lacks := []string{
		"a turned quorum, or the issuer of a listed mint with a permanent delegate, can lock the vault for good",
	}
	if gap < LeastGap {
		lacks = append(lacks, "a turned quorum can keep the vault busy in every slot, and so hold up withdrawals")
	}
	return append(lacks,
		"it takes no Metaplex NFTs",
		"it cannot serve a transfer hook that asks for an account of the transfer or for the token program",
		"closing an entry can cost its owner a top-up of the opener's account")
}

// DepositFor is Deposit into an entry that must belong to owner, who need not sign. Revision 1
// refuses it with BadData.
func (a Addresses) DepositFor(
	authority, source solana.PublicKey, mint, owner intent.Key, entry uint32, amount uint64,
) solana.Instruction {
	accounts := a.Deposit(authority, source, mint, entry, amount).Accounts()
	return a.build(TagDeposit, append(entryAmount(entry, amount), owner[:]...), accounts...)
}
