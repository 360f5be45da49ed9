// Package txid has the ids by which Solana's endpoints name transactions. Up to version 1, an id is the transaction's
// first signature. Later versions can have other forms, so an id is opaque text of bounded length. No hash of the vault
// covers it, and it proves nothing.
package txid

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/gagliardetto/solana-go"
)

const (
	// MaxLength bounds an id, in bytes. The longest signature of ML-DSA has 4,627 bytes, or 6,319 in base58.
	MaxLength = 8 << 10
	// maxHint bounds an id that is stored with an event and shown to people. Anyone can make such events.
	maxHint = 256
	// maxSignature is the length of the longest signature in base58.
	maxSignature = 88

	// standIn ends the key of an id that is not a signature. As a scalar it is too large for any Ed25519 signature.
	standIn = "stands for the id of transaction"
)

// An ID names a transaction. The zero value names none.
type ID struct {
	key  solana.Signature
	text string // text is empty for a signature, and for an id that could not be read.
}

// Parse returns the id with a text. If that is empty or too long, the id is not readable.
func Parse(text string) ID {
	if len(text) <= maxSignature {
		if sig, err := solana.SignatureFromBase58(text); err == nil && OfKey(sig).IsSignature() {
			return OfKey(sig)
		}
	}

	id := Unreadable([]byte(text))
	if len(text) <= MaxLength {
		id.text = text
	}

	return id
}

// Unreadable returns an id for something that an endpoint has shown in place of one.
func Unreadable(shown []byte) ID {
	digest := sha256.Sum256(shown)

	return ID{key: solana.Signature(append(digest[:], standIn...))}
}

// OfKey returns the id with a key. It is readable only if the key is a signature.
func OfKey(key solana.Signature) ID { return ID{key: key} }

// Key returns the signature, or else a digest that stands in for the id in formats that have room for a signature only.
func (id ID) Key() solana.Signature { return id.key }

// Compare orders ids by their keys.
func Compare(a, b ID) int { return bytes.Compare(a.key[:], b.key[:]) }

// IsSignature reports whether the id has the form of an Ed25519 signature.
func (id ID) IsSignature() bool { return !id.key.IsZero() && string(id.key[sha256.Size:]) != standIn }

// IsReadable reports whether an endpoint can be asked for the id.
func (id ID) IsReadable() bool { return id.text != "" || id.IsSignature() }

// Size returns about how many bytes of memory the id takes.
func (id ID) Size() int { return len(id.key) + len(id.text) }

// Text returns the id as the endpoint wrote it, or "" if it is not readable.
func (id ID) Text() string {
	if id.IsSignature() {
		return id.key.String()
	}

	return id.text
}

// MarshalText implements encoding.TextMarshaler.
func (id ID) MarshalText() ([]byte, error) { return []byte(id.Text()), nil }

// Hint returns the text if it is fit to be stored and shown, and otherwise "".
func (id ID) Hint() string {
	if text := id.Text(); IsHint(text) {
		return text
	}

	return ""
}

// String names the id in an error.
func (id ID) String() string {
	switch hint := id.Hint(); {
	case hint != "":
		return hint
	case id.IsReadable():
		return fmt.Sprintf("%+.32q (%d bytes)", id.text, len(id.text))
	default:
		return "(no readable id)"
	}
}

// IsHint reports whether a text is short, and has only the characters of the usual encodings of bytes.
func IsHint(text string) bool {
	const alphabet = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz+/=-_:"

	return text != "" && len(text) <= maxHint && strings.TrimLeft(text, alphabet) == ""
}
