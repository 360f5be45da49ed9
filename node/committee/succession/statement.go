package succession

import (
	"crypto/ed25519"
	"encoding/binary"
	"errors"
	"fmt"
	"net/url"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/canonical"
)

// ErrMalformed is wrapped in errors about bytes that are not a statement.
var ErrMalformed = errors.New("not well formed")

const (
	// MaxBytes bounds an encoded statement: the longest has about 500 bytes.
	MaxBytes = 640
	// MaxURL bounds the address of the successor's network file, in bytes.
	MaxURL = 256

	minName, maxName = 3, 32   // as of a network file
	latest           = 1 << 40 // a time that no clock shows, and no sum overflows
)

// A Successor is the network that follows one. The zero value is none.
type Successor struct {
	Hash  intent.Hash // of its network file
	Name  string
	URL   string // where its network file is served: http or https
	Since int64  // unix seconds from which wallets should move
}

// A Statement is an operator's: this network has that successor, or none.
type Statement struct {
	Successor Successor
	Made      int64 // unix seconds, of the operator's clock; a later statement replaces an earlier one
	From      intent.Key
	Sig       intent.Signature
}

type wireStatement struct {
	From  []byte `cbor:"from"`
	Hash  []byte `cbor:"hash"`
	Made  uint64 `cbor:"made"`
	Name  string `cbor:"name"`
	Sig   []byte `cbor:"sig"`
	Since uint64 `cbor:"since"`
	URL   string `cbor:"url"`
}

// Check returns an error unless the successor can be announced, or is none.
func (s *Successor) Check() error {
	if *s == (Successor{}) {
		return nil
	}
	if s.Hash == (intent.Hash{}) {
		return fmt.Errorf("succession: %w: a successor has the hash of its network file", ErrMalformed)
	}
	if len(s.Name) < minName || len(s.Name) > maxName {
		return fmt.Errorf("succession: %w: the name has %d bytes; a network's has %d to %d", ErrMalformed, len(s.Name), minName, maxName)
	}
	for _, c := range []byte(s.Name) {
		if (c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '-' {
			return fmt.Errorf("succession: %w: the name is %q; a network's has a-z 0-9 -", ErrMalformed, s.Name)
		}
	}

	if s.Since < 0 || s.Since > latest {
		return fmt.Errorf("succession: %w: the time is out of bounds", ErrMalformed)
	}
	return checkURL(s.URL)
}

func checkURL(text string) error {
	if len(text) > MaxURL {
		return fmt.Errorf("succession: %w: the address of the network file has %d bytes, at most %d are allowed", ErrMalformed, len(text), MaxURL)
	}
	for _, c := range []byte(text) {
		if c <= ' ' || c > '~' {
			return fmt.Errorf("succession: %w: the address of the network file has other characters than an address", ErrMalformed)
		}
	}
	u, err := url.Parse(text)
	if err != nil || u.Host == "" || u.User != nil || u.Scheme != "https" && u.Scheme != "http" {
		return fmt.Errorf("succession: %w: the address of the network file is %q; write the whole address, such as https://example.org/network.json", ErrMalformed, text)
	}
	return nil
}

// Sign signs a statement by an operator's member key.
func Sign(key ed25519.PrivateKey, net intent.Hash, s Statement) *Statement {
	copy(s.From[:], key.Public().(ed25519.PublicKey))
	copy(s.Sig[:], ed25519.Sign(key, s.signed(net)))
	return &s
}

// signed returns what an operator signs. Lengths stand before the texts, so that no two statements have the same bytes.
func (s *Statement) signed(net intent.Hash) []byte {
	b := append([]byte("paradox/successor/1"), net[:]...)
	b = binary.LittleEndian.AppendUint64(b, uint64(s.Made))
	b = append(b, s.Successor.Hash[:]...)
	b = binary.LittleEndian.AppendUint64(b, uint64(s.Successor.Since))
	b = append(append(b, byte(len(s.Successor.Name))), s.Successor.Name...)
	b = binary.LittleEndian.AppendUint16(b, uint16(len(s.Successor.URL)))
	return append(b, s.Successor.URL...)
}

// Verify checks the operator's signature.
func (s *Statement) Verify(net intent.Hash) error {
	if !intent.VerifySignature(s.From, s.signed(net), s.Sig) {
		return fmt.Errorf("succession: %w: %s has not signed it for this network", ErrMalformed, s.From)
	}
	return nil
}

// Encode returns the canonical dag-cbor of the statement.
func (s *Statement) Encode() []byte {
	b, err := canonical.Encode(wireStatement{
		From: s.From[:], Hash: s.Successor.Hash[:], Made: uint64(s.Made), Name: s.Successor.Name, Sig: s.Sig[:], Since: uint64(s.Successor.Since), URL: s.Successor.URL,
	})
	if err != nil {
		panic(fmt.Sprintf("succession: a statement always has an encoding: %v", err))
	}
	return b
}

// Parse reads what Encode writes. It checks no signature: Verify does.
func Parse(b []byte) (*Statement, error) {
	if len(b) > MaxBytes {
		return nil, fmt.Errorf("succession: %w: %d bytes, a statement has at most %d", ErrMalformed, len(b), MaxBytes)
	}
	var w wireStatement
	if err := canonical.Decode(b, &w, canonical.Limits{Nested: 4}); err != nil {
		return nil, fmt.Errorf("succession: %w: %w", ErrMalformed, err)
	}
	if len(w.From) != len(intent.Key{}) || len(w.Hash) != len(intent.Hash{}) || len(w.Sig) != len(intent.Signature{}) || w.Made > latest || w.Since > latest {
		return nil, fmt.Errorf("succession: %w: a field is out of bounds", ErrMalformed)
	}

	s := &Statement{
		Successor: Successor{Hash: intent.Hash(w.Hash), Name: w.Name, URL: w.URL, Since: int64(w.Since)},
		Made:      int64(w.Made), From: intent.Key(w.From), Sig: intent.Signature(w.Sig),
	}
	return s, s.Successor.Check()
}
