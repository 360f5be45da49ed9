package epochs

import (
	"crypto/sha256"
	"fmt"
	"sync"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// maxCertificates bounds the remembered certificates. A client waits for the intents of a few heights at a time, but
// each of those has many slices.
const maxCertificates = 1024

// Certificates remembers the certificates of one network whose signatures it has verified, so that the other intents
// of a height or slice cost only their own audit paths. Its zero value is ready, and it is safe for concurrent use.
type Certificates struct {
	mu       sync.Mutex
	verified map[certificateKey]bool
}

// A certificateKey covers everything that the verification of a certificate reads.
type certificateKey struct {
	digest  [sha256.Size]byte
	isSlice bool
}

func keyOf(c *ledger.Certificate, signers ledger.Committee, isSlice bool) certificateKey {
	text := fmt.Appendf(c.Encode(), "%d", signers.Epoch)
	for _, m := range signers.Members {
		text = fmt.Appendf(text, " %x %d", m.Key[:], m.Weight)
	}

	return certificateKey{digest: sha256.Sum256(text), isSlice: isSlice}
}

// Receipt does what [ledger.Receipt.VerifyBy] does.
func (c *Certificates) Receipt(f *network.File, r *ledger.Receipt, signers ledger.Committee) (*ledger.Header, error) {
	key := keyOf(&r.Certificate, signers, false)
	if !c.has(key) {
		h, err := r.VerifyBy(f, signers)
		c.note(key, err)

		return h, err
	}

	h, err := ledger.ParseHeader(r.Certificate.Body)
	if err != nil {
		return nil, err
	}

	return h, r.Proof.VerifyAccepted(r.ID, h.OutcomeRoot)
}

// Confirmation does what [ledger.Confirmation.VerifyBy] does.
func (c *Certificates) Confirmation(
	f *network.File, proof *ledger.Confirmation, signers ledger.Committee,
) (*ledger.Slice, error) {
	key := keyOf(&proof.Certificate, signers, true)
	if !c.has(key) || f.Params.Slice == 0 {
		s, err := proof.VerifyBy(f, signers)
		c.note(key, err)

		return s, err
	}

	s, err := ledger.ParseSlice(proof.Certificate.Body)
	if err != nil {
		return nil, err
	}

	return s, proof.Proof.VerifyAccepted(proof.ID, s.Root)
}

func (c *Certificates) has(key certificateKey) bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	return c.verified[key]
}

// note remembers a certificate unless its verification has failed.
func (c *Certificates) note(key certificateKey, failure error) {
	if failure != nil {
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	if c.verified == nil || len(c.verified) == maxCertificates {
		c.verified = map[certificateKey]bool{}
	}

	c.verified[key] = true
}
