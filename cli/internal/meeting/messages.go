package meeting

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/network"
)

// The domains of the hashes.
const (
	commitmentDomain = "paradox/meeting/commitment/1"
	codeDomain       = "paradox/meeting/code/1"
)

const (
	// maxRequest holds a card and a signature, in base64.
	maxRequest = 24 << 10
	// maxAnswer holds a draft and the signatures of all founders, in base64.
	maxAnswer = 2 * network.MaxFileBytes
)

// A request has all that a guest has said so far, so that repeating it does no harm.
type request struct {
	Secret     string      `json:"secret"`
	Card       []byte      `json:"card,omitempty"`
	Commitment intent.Hash `json:"commitment"`

	Nonce     intent.Hash `json:"nonce,omitzero"`
	Signature []byte      `json:"signature,omitempty"`

	// Declined ends the founding. Done reports that the guest has stored the network file.
	Declined bool `json:"declined,omitempty"`
	Done     bool `json:"done,omitempty"`
}

// An answer has all that the host has said so far. Its lists are in the order of the draft's members.
type answer struct {
	Refusal string `json:"refusal,omitempty"`
	// Again asks for a new commitment, because a corrected card has ended the draft.
	Again bool `json:"again,omitempty"`

	Draft       []byte        `json:"draft,omitempty"`
	Commitments []intent.Hash `json:"commitments,omitempty"`
	Nonces      []intent.Hash `json:"nonces,omitempty"`
	Signatures  [][]byte      `json:"signatures,omitempty"`
}

// decode reads a request or an answer.
func decode(text []byte, into any) error {
	limits := userfile.Limits{Depth: 3, Values: 8 * network.MaxMembers, String: maxAnswer}

	var checked json.RawMessage
	if err := userfile.Unmarshal(text, &checked, userfile.Options{Limits: limits}); err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}

func newNonce() (nonce intent.Hash) {
	_, _ = rand.Read(nonce[:]) // It never fails.
	return nonce
}

// commit returns a founder's commitment to a nonce. The key in it keeps others from copying it.
func commit(founder intent.Key, nonce intent.Hash) intent.Hash {
	return sha256.Sum256(slices.Concat([]byte(commitmentDomain), founder[:], nonce[:]))
}

// codeOf returns the twelve digits that the founders compare. They cover the whole draft, also the
// addresses and endpoints that the network's hash leaves out.
func codeOf(draft []byte, nonces []intent.Hash) string {
	sum := sha256.Sum256(draft)

	text := append([]byte(codeDomain), sum[:]...)
	for _, nonce := range nonces {
		text = append(text, nonce[:]...)
	}

	sum = sha256.Sum256(text)
	digits := fmt.Sprintf("%012d", binary.LittleEndian.Uint64(sum[:])%1e12)
	return digits[:4] + " " + digits[4:8] + " " + digits[8:]
}
