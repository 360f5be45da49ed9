package chainsim

import (
	"crypto/ed25519"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// The entries of the vault.
const (
	spender uint32 = 1 + iota
	payee
	saver
)

func ownerOf(entry uint32) solana.PublicKey { return solana.PublicKey{2, byte(entry)} }

// A decision is a height that the committee has decided.
type decision struct {
	settle.Job

	at time.Duration
	// refilledAt is when an empty fee payer was refilled for this height, or 0.
	refilledAt time.Duration
	// hopeless is set if the vault cannot apply one of its chunks.
	hopeless bool
	spent    map[*node]*spending
}

// decide lets the committee decide the next height once the last is final, and gives it to the nodes that have seen
// that.
func (w *world) decide() {
	c := w.cluster
	cut, _ := c.Final()
	final := sure(vault.DecodeVault(c.blocks[c.final].vault))

	if d := w.decided; d != nil && (final.Height >= d.Header.Height || final.Generation > d.Header.Generation) {
		w.conclude(d, final)
	}

	if w.decided == nil && w.heights > 0 && w.oneIn(4) {
		w.heights--
		w.decided = w.newDecision(final, cut)
	}

	for i, n := range w.nodes {
		d := w.decided
		if d == nil || n.process == nil {
			continue
		}

		if head, _ := n.watcher.Head(); head.Number >= d.Header.Cut.Number && !n.holds(d) {
			job := d.Job
			job.Delay = time.Duration(i) * w.takeover

			_ = n.settler.PruneThrough(d.Header.Height - 1) // After a failed write, the next slot tries again.
			_ = n.settler.Submit(job)

			n.process.Poke()
		}
	}
}

// holds reports whether a node's settler has a decision.
func (n *node) holds(d *decision) bool {
	status, ok := n.settler.Status(d.Header.Height)

	return ok && status.Generation == d.Header.Generation
}

// conclude checks how a decision has ended.
func (w *world) conclude(d *decision, final *vault.Vault) {
	w.decided = nil
	w.concluded = append(w.concluded, d)

	switch {
	case final.Height < d.Header.Height && w.file.DropTime == longDropTime:
		w.fail("height %d was dropped, although it could be settled", d.Header.Height)
	case final.Height < d.Header.Height:
		w.Reach(Undone)
	case len(d.Chunks) > solana.MaxInstructionsV1:
		w.Reach(SettledLong)
	}
}

func (w *world) newDecision(v *vault.Vault, cut ledger.Cut) *decision {
	d := &decision{at: w.now, hopeless: w.file.DropTime != longDropTime && w.oneIn(2), spent: map[*node]*spending{}}
	for _, n := range w.nodes {
		d.spent[n] = &spending{starts: 1}
		w.cluster.SetBalance(n.payer, w.funds)
	}

	chunk := func(kind uint8, entry uint32, amount uint64) [][]byte {
		pairs := []vault.Pair{{Entry: entry, Amount: amount}}

		return [][]byte{(&vault.Chunk{Kind: kind, Mint: w.cluster.mint, Pairs: pairs}).Encode()}
	}

	pieces := pick(w.Env, 0, 1, 1, 1, 1, 2, 2)
	if w.oneIn(32) && w.crowd == 0 && !w.preyed { // Packing so many is slow.
		pieces = solana.MaxInstructionsV1/2 + 1
	}

	d.Chunks = slices.Concat(
		slices.Repeat(chunk(vault.ChunkDebits, spender, 1), pieces),
		slices.Repeat(chunk(vault.ChunkCredits, payee, 1), pieces))

	if d.hopeless {
		d.Chunks = slices.Concat(chunk(vault.ChunkDebits, spender, 1), chunk(vault.ChunkDebits, spender, plenty))
	}

	member := w.file.Members[0].Key
	d.Header = &ledger.Header{
		Network: w.file.Hash(), Instance: ledger.Instance{Height: v.Height + 1, Generation: v.Generation},
		Time: w.time().Unix(), Leader: member, Previous: v.LastDigest, Batch: ledger.BlockCID(nil), Cut: cut,
		SettlementHead: vault.Heads(d.Chunks)[0],
	}

	message := ledger.CommitMessage(d.Header.Network, d.Header.Instance, 0, d.Header.Digest())
	signature := intent.Signature(ed25519.Sign(ed25519.PrivateKey(w.member), message))
	d.Certificate = &ledger.Certificate{
		Body: d.Header.Body(), Signatures: []ledger.MemberSignature{{Member: member, Sig: signature}},
	}

	w.note("height %d is decided, with %d chunks; hopeless: %t", d.Header.Height, len(d.Chunks), d.hopeless)

	return d
}

// decisions returns all decisions so far, the oldest first.
func (w *world) decisions() []*decision {
	if w.decided == nil {
		return w.concluded
	}

	return append(slices.Clip(w.concluded), w.decided)
}
