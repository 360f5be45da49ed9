package consensustest

import (
	"crypto/ed25519"
	"encoding/json"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Receipt returns the JSON of an intent's receipt on a network with one member. The header needs its network, height
// and batch.
func Receipt(member ed25519.PrivateKey, h ledger.Header, id intent.ID) json.RawMessage {
	tree := (&ledger.Outcome{Accepted: []intent.ID{id}}).Tree()
	h.OutcomeRoot = tree.Root()

	commit := ledger.MemberSignature{
		Member: intent.Key(member[ed25519.SeedSize:]),
		Sig:    intent.Signature(ed25519.Sign(member, ledger.CommitMessage(h.Network, h.Instance, 0, h.Digest()))),
	}
	certificate := ledger.Certificate{Body: h.Body(), Signatures: []ledger.MemberSignature{commit}}

	text, err := json.Marshal(&ledger.Receipt{ID: id, Proof: *tree.Proof(0), Certificate: certificate})
	if err != nil {
		panic("consensustest: the header is not valid: " + err.Error())
	}

	return text
}
