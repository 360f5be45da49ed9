package vault

import (
	"encoding/binary"
	"errors"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Sizes of certify's arguments.
const (
	certificateHead = 92     // bytes before the signatures
	signedSize      = 1 + 64 // bytes of a signature with its member's number
)

// ErrCertificate is returned for bytes that are not certify's arguments.
var ErrCertificate = errors.New("not the arguments of certify")

// A Certificate is a certificate of the committee as certify takes it: what the vault needs of the header, and signatures of members that
// weigh more than the threshold over its COMMIT message.
type Certificate struct {
	ledger.Instance
	View   uint32
	Body   intent.Hash       // SHA-256 of the header's body
	Cut    uint64            // event number
	Head   intent.Hash       // settlement head; zero: no chunks
	Signed []MemberSignature // 1 to MaxMembers, members ascending
}

// A MemberSignature is the signature of the member with this number in the vault.
type MemberSignature struct {
	Member    uint8
	Signature intent.Signature
}

// Digest is the header's digest.
func (c *Certificate) Digest() intent.Hash {
	return ledger.HeaderDigest(c.Body, c.Instance, c.Cut, c.Head)
}

// Message returns the bytes that the members sign.
func (c *Certificate) Message(network intent.Hash) []byte {
	return ledger.CommitMessage(network, c.Instance, c.View, c.Digest())
}

// Encode is certify's arguments.
func (c *Certificate) Encode() []byte {
	b := make([]byte, 0, certificateHead+signedSize*len(c.Signed))
	b = binary.LittleEndian.AppendUint32(b, c.Epoch)
	b = binary.LittleEndian.AppendUint64(b, c.Height)
	b = binary.LittleEndian.AppendUint32(b, c.Generation)
	b = binary.LittleEndian.AppendUint32(b, c.View)
	b = append(b, c.Body[:]...)
	b = binary.LittleEndian.AppendUint64(b, c.Cut)
	b = append(b, c.Head[:]...)
	for _, s := range c.Signed {
		b = append(append(b, s.Member), s.Signature[:]...)
	}
	return b
}

// ParseCertificate reads certify's arguments; it checks the form only.
func ParseCertificate(b []byte) (*Certificate, error) {
	n := (len(b) - certificateHead) / signedSize
	if n < 1 || n > MaxMembers || len(b) != certificateHead+signedSize*n {
		return nil, ErrCertificate
	}
	le := binary.LittleEndian
	c := &Certificate{
		Instance: ledger.Instance{Epoch: le.Uint32(b), Height: le.Uint64(b[4:]), Generation: le.Uint32(b[12:])},
		View:     le.Uint32(b[16:]), Body: intent.Hash(b[20:52]), Cut: le.Uint64(b[52:]), Head: intent.Hash(b[60:92]),
	}
	for b = b[certificateHead:]; len(b) > 0; b = b[signedSize:] {
		c.Signed = append(c.Signed, MemberSignature{Member: b[0], Signature: intent.Signature(b[1:signedSize])})
	}
	return c, nil
}
