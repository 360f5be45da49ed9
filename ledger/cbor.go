package ledger

import (
	"bytes"
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"sync"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/canonical"
)

// codec is canonical dag-cbor by way of core deterministic CBOR: the same bytes for maps with text keys shorter than 24
// bytes. It is built once and does not change.
type codec struct {
	enc cbor.EncMode
	dec cbor.DecMode
}

// loadCodec builds the codec on first use.
//
//nolint:gochecknoglobals // built once from constants; it never changes
var loadCodec = sync.OnceValue(func() codec {
	enc, err := canonical.EncMode()
	if err != nil {
		panic("ledger: the options of the CBOR encoder are constant: " + err.Error())
	}
	dec, err := canonical.DecMode(canonical.Limits{
		Nested: 8,              // a header's deepest is members: 3
		List:   maxRootBundles, // the longest list is a root's bundles
		Pairs:  32,             // a header has 20
	}, canonical.AllowTags)
	if err != nil {
		panic("ledger: the options of the CBOR decoder are constant: " + err.Error())
	}
	return codec{enc, dec}
})

// encode gives the canonical bytes of a map of this package; they have no kind of value that can fail.
func encode(v any) []byte {
	b, err := loadCodec().enc.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("ledger: encoding %T: %v", v, err))
	}
	return b
}

// decode reads the canonical bytes of a map, and nothing else: what does not encode to the same bytes again is refused.
func decode(b []byte, most int, v any) error {
	if len(b) > most {
		return fmt.Errorf("%w: %d bytes, at most %d", ErrEncoding, len(b), most)
	}
	if err := loadCodec().dec.Unmarshal(b, v); err != nil {
		return fmt.Errorf("%w: %w", ErrEncoding, err)
	}
	again, err := loadCodec().enc.Marshal(v)
	if err != nil || !bytes.Equal(again, b) {
		return fmt.Errorf("%w: it encodes differently", ErrEncoding)
	}
	return nil
}

// cidHead is the prefix of every CID here: CIDv1, dag-cbor, sha2-256 of 32 bytes.
const cidHead = "\x01\x71\x12\x20"

const cidBytes = len(cidHead) + 32

// linkTag is dag-cbor's tag of a link. A zero byte, the multibase prefix of binary, comes before the CID.
const linkTag = "\xd8\x2a\x58\x25\x00"

// A link is a CID as dag-cbor writes it.
type link CID

// MarshalCBOR implements cbor.Marshaler.
func (l link) MarshalCBOR() ([]byte, error) {
	if !CID(l).Valid() {
		return nil, fmt.Errorf("%w: a CID of %d bytes", ErrEncoding, len(l))
	}
	return []byte(linkTag + string(l)), nil
}

// UnmarshalCBOR implements cbor.Unmarshaler.
func (l *link) UnmarshalCBOR(b []byte) error {
	if len(b) != len(linkTag)+cidBytes || string(b[:len(linkTag)]) != linkTag || !CID(b[len(linkTag):]).Valid() {
		return fmt.Errorf("%w: not a link to a dag-cbor block by its SHA-256", ErrEncoding)
	}
	*l = link(b[len(linkTag):])
	return nil
}

// Valid reports whether the CID has the only form in use here.
func (c CID) Valid() bool { return len(c) == cidBytes && string(c[:len(cidHead)]) == cidHead }

// Hash returns the SHA-256 of the block; zero if the CID is not valid.
func (c CID) Hash() (h intent.Hash) {
	if c.Valid() {
		copy(h[:], c[len(cidHead):])
	}
	return h
}

// BlockCID returns the CID of a dag-cbor block: a bundle or a batch root.
func BlockCID(block []byte) CID { return HashCID(sha256.Sum256(block)) }

// HashCID returns the CID of the dag-cbor block with this SHA-256.
func HashCID(h intent.Hash) CID { return CID(cidHead + string(h[:])) }

// base32Lower returns the encoding of multibase prefix b.
func base32Lower() *base32.Encoding {
	return base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)
}

// String returns the text form: bafyrei….
func (c CID) String() string { return "b" + base32Lower().EncodeToString([]byte(c)) }

// ParseCID reads the text form.
func ParseCID(text string) (CID, error) {
	if len(text) < 1 || text[0] != 'b' {
		return "", fmt.Errorf("%w: a CID here begins with b (base32)", ErrEncoding)
	}
	b, err := base32Lower().DecodeString(text[1:])
	if err != nil {
		return "", fmt.Errorf("%w: a CID: %w", ErrEncoding, err)
	}
	c := CID(b)
	if !c.Valid() || c.String() != text {
		return "", fmt.Errorf("%w: a CID of a batch or bundle is CIDv1, dag-cbor, sha2-256", ErrEncoding)
	}
	return c, nil
}
