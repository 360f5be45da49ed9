package signed

import (
	"encoding/json"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/committee/succession"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

// fullAmendment returns an amendment that has every field.
func fullAmendment() *network.Amendment {
	return &network.Amendment{
		Version: network.Version, MaxIntents: 20_000, MaxBatchBytes: 8 << 20, MaxWallets: 4000,
		MaxItems: 2048, SettlerBps: 100,
		Mint: &intent.Mint{Mint: intent.Key{1}, Symbol: "EURC", Decimals: 6, Token2022: true, Accepts: []string{"pausable"}},
	}
}

// committeeForms returns what founders, operators and candidates sign.
func committeeForms(t *testing.T) []form {
	c := newCommittee(t)
	candidate := consensustest.NewMember(t, "candidate", 0)
	operator := c.keys[0].Key
	request := must(membership.NewRequest(candidate.Key, candidate.VRF.Public(), c.net, "candidate"))

	var approvals [][]byte

	changes := []membership.Change{*must(request.AdmissionChange(c.net, 1)), {Remove: &c.file.Members[1].Key}}
	changes = append(changes, membership.Change{Amend: fullAmendment()})
	for _, change := range changes {
		approval := membership.Approval{Change: change, Made: founded, Expires: founded + 60}
		approvals = append(approvals, membership.Sign(operator, c.net, approval).Encode())
	}

	next := succession.Successor{Hash: intent.Hash{1}, Name: "next", URL: "https://example.org/next.json", Since: founded}
	statements := [][]byte{
		succession.Sign(operator, c.net, succession.Statement{Successor: next, Made: founded}).Encode(),
		succession.Sign(operator, c.net, succession.Statement{Made: founded}).Encode(),
	}

	packages := []string{"node/committee/membership", "node/committee/succession", "network"}
	return append(c.foundingForms(t),
		form{name: "an approval", codec: asCBOR, packages: packages, samples: approvals,
			read: func(_, data []byte) (any, error) {
				a, err := membership.Parse(data)
				if err != nil {
					return nil, err
				}
				return map[string]any{"Approval": a, "ID": a.Change.ID()}, a.Verify(c.net)
			}},
		form{name: "a successor", codec: asCBOR, packages: packages, samples: statements,
			read: func(_, data []byte) (any, error) {
				s, err := succession.Parse(data)
				if err != nil {
					return nil, err
				}
				return s, s.Verify(c.net)
			}},
		form{
			name: "a request to join", codec: asJSON, packages: packages, samples: [][]byte{must(json.Marshal(request))},
			read: func(_, data []byte) (any, error) {
				r, err := membership.ParseRequest(data)
				if err != nil {
					return nil, err
				}

				change, err := r.AdmissionChange(c.net, 1)
				return map[string]any{"Request": r, "Change": change}, err
			},
		},
	)
}

func (c *committee) foundingForms(t *testing.T) []form {
	t.Helper()
	const address = "/ip4/127.0.0.1/tcp/4001/p2p/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA"
	card := must(network.NewCard(c.keys[0].Key, c.file.Members[0], []string{address}))

	signed := *c.file
	for _, founder := range c.keys {
		if err := signed.AddSignature(signed.Sign(founder.Key)); err != nil {
			t.Fatal(err)
		}
	}

	packages := []string{"network", "intent"}
	return []form{
		{name: "a card", codec: asJSON, packages: packages, samples: [][]byte{card.JSON()},
			read: func(_, data []byte) (any, error) {
				return network.ParseCard(data)
			}},
		{
			name: "a founder's signature", codec: asJSON, packages: packages, samples: [][]byte{signed.Signatures[0].JSON()},
			read: func(_, data []byte) (any, error) {
				s, err := network.ParseSignature(data)
				if err != nil {
					return nil, err
				}
				return s, c.file.CheckSignature(s)
			},
		},
		{
			name: "a network file", codec: asJSON, packages: packages, samples: [][]byte{c.file.JSON(), signed.JSON()},
			hashed: true, file: c.file.JSON(),
			uncovered: map[string]string{
				"Bootstrap":  "the handshake proves who answers at an address",
				"RPC":        "a member names its own endpoints; SECURITY.md says what one can do",
				"Signatures": "they are of the hash, and a file may have none",
			},
			read: func(_, data []byte) (any, error) {
				f, err := network.Parse(data)
				if err != nil {
					return nil, err
				}
				return map[string]any{"Hash": f.Hash(), "File": f}, f.CheckFounders()
			},
		},
	}
}
