package signed

import (
	"encoding/hex"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// vector reads a file of golden vectors, by its path in the repository.
func vector[T any](t *testing.T, name string) (v T) {
	t.Helper()
	if err := json.Unmarshal(must(os.ReadFile(filepath.Join(root, name))), &v); err != nil {
		t.Fatalf("%s: got %v, want no error", name, err)
	}
	return v
}

func unhex(text string) []byte { return must(hex.DecodeString(text)) }

// proofForms returns the proofs that a node gives to its clients.
func proofForms(t *testing.T) []form {
	v := vector[struct {
		Network, Epochs json.RawMessage
		Cases           []struct {
			Name                  string
			Receipt, Confirmation json.RawMessage
		}
	}](t, "docs/spec/vectors/committees.json")

	f := new(network.File) // Parse would refuse it, since it names no cluster.
	if err := json.Unmarshal(v.Network, f); err != nil {
		t.Fatal(err)
	}

	samples := map[string][][]byte{}
	for _, c := range v.Cases {
		samples[c.Name] = [][]byte{append(c.Receipt, c.Confirmation...)}
	}

	packages := []string{"ledger", "network", "wire"}
	uncovered := map[string]string{
		"Size":       "it only gives the path its shape, and the path must lead from the leaf to the signed root",
		"Signatures": "any quorum proves the same body",
	}
	return []form{
		{
			name: "a receipt", codec: asJSON, packages: packages, samples: samples["an old receipt"],
			read: readProof(f, (*ledger.Receipt).Verify), uncovered: uncovered, file: v.Network,
		},
		{
			name: "a confirmation", codec: asJSON, packages: packages, samples: samples["a current confirmation"],
			read: readProof(f, (*ledger.Confirmation).Verify), uncovered: uncovered, file: v.Network,
		},
		{
			name: "changes of members", codec: asJSON, packages: packages, samples: [][]byte{v.Epochs}, file: v.Network,
			// A node can leave out the newest changes. The rest then is the true list of an earlier epoch.
			hashed: true, uncovered: uncovered,
			read: func(_, data []byte) (any, error) {
				epochs, err := ledger.ParseEpochs(data)
				if err != nil {
					return nil, err
				}

				members, epoch, err := epochs.Members(f)
				return map[string]any{"Hash": epoch, "Epochs": epochs, "Members": members}, err
			},
		},
	}
}

func readProof[Proof, Body any](
	f *network.File, verify func(*Proof, *network.File) (Body, error),
) func(_, data []byte) (any, error) {
	return func(_, data []byte) (any, error) {
		proof := new(Proof)
		if err := json.Unmarshal(data, proof); err != nil {
			return nil, err
		}

		body, err := verify(proof, f)
		return map[string]any{"Proof": proof, "Body": body}, err
	}
}

// intentForms returns the encodings of an intent, with samples of every kind.
func intentForms(t *testing.T) []form {
	v := vector[struct {
		Network json.RawMessage
		Valid   []struct{ Wire string }
	}](t, "intent/testdata/intents.json")

	var n intent.Network
	if err := json.Unmarshal(v.Network, &n); err != nil {
		t.Fatal(err)
	}

	for _, name := range []string{"standing", "shares"} {
		later := vector[struct {
			Valid []struct{ Plain struct{ Wire string } }
		}](t, "docs/spec/vectors/"+name+".json")
		for _, sample := range later.Valid {
			v.Valid = append(v.Valid, sample.Plain)
		}
	}

	var wires, texts [][]byte
	var list []*intent.Signed

	cache := intent.NewVerifier(&n, len(v.Valid))
	shapes := map[string]bool{}
	for _, sample := range v.Valid {
		wire := unhex(sample.Wire)
		shape := ""
		for _, p := range asCBOR.parse(wire).(object) {
			shape += p.key
		}
		if shapes[shape] {
			continue
		}

		shapes[shape] = true
		s := must(intent.Decode(wire))
		list = append(list, s)
		wires = append(wires, wire)
		texts = append(texts, must(s.JSON(&n)))
		one := intent.Unverified{ID: must(s.ID(&n)), Signed: s, Wire: wire, Text: must(s.AppendText(nil, &n))}
		if err := cache.Verify([]intent.Unverified{one})[0]; err != nil {
			t.Fatal(err)
		}
	}

	return []form{
		{name: "an intent", codec: asCBOR, samples: wires, file: v.Network, read: func(_, data []byte) (any, error) {
			s, err := intent.Decode(data)
			if err != nil {
				return nil, err
			}
			if id, _, known := cache.ByWire(data); known {
				return map[string]any{"Intent": s, "ID": id}, nil
			}
			return verifyIntent(&n, s)
		}},
		{name: "an intent as JSON", codec: asJSON, samples: texts, file: v.Network, read: func(_, data []byte) (any, error) {
			s, err := intent.ParseJSON(data, &n)
			if err != nil {
				return nil, err
			}
			return verifyIntent(&n, s)
		}},
		{
			name: "a bundle", codec: asCBOR, samples: [][]byte{intent.EncodeList(list[:2])}, file: v.Network, hashed: true,
			read: func(_, data []byte) (any, error) {
				bundle, err := intent.DecodeList(data)
				return map[string]any{"Hash": intent.EncodeList(bundle), "Intents": bundle}, err
			},
		},
	}
}

func verifyIntent(n *intent.Network, s *intent.Signed) (any, error) {
	if err := s.Check(n); err != nil {
		return nil, err
	}
	return map[string]any{"Intent": s, "ID": must(s.ID(n))}, s.Verify(n)
}
