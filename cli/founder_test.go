package cli

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/keys"
)

// A founder is the only member of a network, and signs the proofs of a node's prepared answers.
type founder struct {
	key  ed25519.PrivateKey
	path string
	file *network.File
}

// newFounder founds a network in the shell's home, with further flags of network create.
func newFounder(t *testing.T, s *shell, flags ...string) *founder {
	t.Helper()
	member, err := keys.Create(filepath.Join(t.TempDir(), "keys"))
	must(t, err)
	public, err := member.Public()
	must(t, err)

	f := &founder{key: member.Member, path: filepath.Join(s.home, "net.json")}
	args := s.createArgs(f.path)
	at := slices.Index(args, "--member")
	args = slices.Replace(args, at+1, at+4, fmt.Sprintf("alice:%s:%s:1", public.Member, public.VRF))
	s.expect(0, "founds", append(args, flags...)...)
	f.file, err = readNetwork(f.path)
	must(t, err)
	return f
}

func (f *founder) certify(body []byte, at ledger.Instance, digest intent.Hash) ledger.Certificate {
	sig := intent.Signature(ed25519.Sign(f.key, ledger.CommitMessage(f.file.Hash(), at, 0, digest)))
	return ledger.Certificate{Body: body, Signatures: []ledger.MemberSignature{{Member: publicOf(f.key), Sig: sig}}}
}

// confirms returns the fields of the status of an intent that is confirmed for height 3, with a time.
func (f *founder) confirms(id intent.ID, due time.Time) string {
	tree := (&ledger.Outcome{Accepted: []intent.ID{id}}).Tree()
	s := &ledger.Slice{Network: f.file.Hash(), Instance: ledger.Instance{Height: 3, Slice: 2}, Time: due.Unix()}
	s.Root = tree.Root()

	c := &ledger.Confirmation{ID: id, Proof: *tree.Proof(0), Certificate: f.certify(s.Body(), s.Instance, s.Digest())}
	text, _ := json.Marshal(c) // its body is valid
	return fmt.Sprintf(`"state":"pending","confirmed":%s`, text)
}

// receipt returns the JSON of the receipt of an intent in a height, which may change the members.
func (f *founder) receipt(id intent.ID, height uint64, members []network.Member) []byte {
	tree := (&ledger.Outcome{Accepted: []intent.ID{id}}).Tree()
	h := &ledger.Header{
		Network: f.file.Hash(), Instance: ledger.Instance{Height: height}, Batch: ledger.BlockCID(nil),
		OutcomeRoot: tree.Root(), Members: members,
	}

	r := &ledger.Receipt{ID: id, Proof: *tree.Proof(0), Certificate: f.certify(h.Body(), h.Instance, h.Digest())}
	text, _ := json.Marshal(r) // its body is valid
	return text
}

// accepts returns the fields of the status of an intent that height 3 has settled.
func (f *founder) accepts(id intent.ID) string {
	return fmt.Sprintf(`"state":"settled","accepted":{"height":3,"batch":%q,"proof":%s}`,
		ledger.BlockCID(nil).String(), f.receipt(id, 3, nil))
}

// endsEpoch returns a list of epochs in which height 1 replaces the founder. A receipt has the fields of a change.
func (f *founder) endsEpoch() string {
	successor := f.file.Members[0]
	successor.Key = publicOf(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	return fmt.Sprintf("[%s]", f.receipt(intent.ID{}, 1, []network.Member{successor}))
}
