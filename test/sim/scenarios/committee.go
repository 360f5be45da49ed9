package scenarios

import (
	"crypto/ed25519"
	"encoding/json"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

// A committee is the only member of an epoch, with the changes of members that lead to it.
type committee struct {
	key    ed25519.PrivateKey
	epochs ledger.Epochs
}

// certify signs a header of the committee's epoch.
func (c committee) certify(h *ledger.Header) ledger.Certificate {
	sig := ed25519.Sign(c.key, ledger.CommitMessage(h.Network, h.Instance, 0, h.Digest()))
	commit := ledger.MemberSignature{Member: public(c.key), Sig: intent.Signature(sig)}

	return ledger.Certificate{Body: h.Body(), Signatures: []ledger.MemberSignature{commit}}
}

// handOver returns the committee after a header that makes a key the only member.
func (c committee) handOver(h *ledger.Header, next ed25519.PrivateKey) committee {
	return committee{key: next, epochs: append(slices.Clip(c.epochs), c.certify(h))}
}

// receipts completes a header that accepts some intents, and returns their receipts.
func (c committee) receipts(h *ledger.Header, ids []intent.ID) (receipts []json.RawMessage) {
	tree := (&ledger.Outcome{Accepted: ids}).Tree()
	h.OutcomeRoot = tree.Root()
	certificate := c.certify(h)

	for k, id := range ids {
		receipt := &ledger.Receipt{ID: id, Proof: *tree.Proof(k), Certificate: certificate, Epochs: c.epochs}
		receipts = append(receipts, must(json.Marshal(receipt)))
	}

	return receipts
}

// newHeader returns a committee's header without an outcome. It makes next the only member, unless that is nil.
func (w *world) newHeader(c committee, height uint64, next ed25519.PrivateKey) *ledger.Header {
	h := &ledger.Header{
		Network: w.net.Hash, Time: w.ticked, Batch: ledger.BlockCID(nil), Cut: w.opening.Cut(),
		Instance: ledger.Instance{Epoch: uint32(len(c.epochs)), Height: height, Generation: w.generation},
	}

	if next != nil {
		member := w.file.Members[0]
		member.Key = public(next)
		h.Members = []network.Member{member}
	}

	return h
}

// forge returns a receipt of a committee that has appointed itself in some changes, and the receipt's height. Only the
// first change has a wrong signature.
func (w *world) forge(id intent.ID, changes int) (receipt json.RawMessage, height uint64) {
	c := committee{key: consensustest.NewKey("forger", 0), epochs: w.committee.epochs}
	height = w.opening.SettledHeight() + 1

	for range changes {
		c = c.handOver(w.newHeader(c, height, c.key), c.key)
		height++
	}

	return c.receipts(w.newHeader(c, height, nil), []intent.ID{id})[0], height
}
