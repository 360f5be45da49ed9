package ledger

import (
	"bytes"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

// A Cache has one row for the sessions of a wallet and one for its nonce windows, whose numbers have limits. Every
// other key has a row of its own. So a key has two parts: the name of its row, and its place there.

const wordBytes = len(intent.Key{})

// listPrefix returns the kind and the wallet of a key that shares its row, and nil for other keys.
func listPrefix(key []byte) []byte {
	if len(key) <= wordBytes || (key[0] != kindSession && key[0] != kindWindow) {
		return nil
	}

	return key[:1+wordBytes]
}

// Most keys are a kind and words of 32 bytes, many of which are mints. In a packed key, each word begins with a code.
const (
	codeLiteral = iota // The word follows. The last word of a key can be shorter.
	codeWallet         // The word is the wallet of the row.
	codeMint           // The word is the first mint. The other mints have the codes after it.

	maxCodedMints = 256 - codeMint
)

// A keyBuffer holds a packed key. Only the keys of items with long names exceed it.
type keyBuffer [128]byte

// A keyPacker shortens keys. It has the mints that have a code.
type keyPacker struct{ mints []intent.Key }

// pack returns the two parts of a key.
func (p *keyPacker) pack(buf *keyBuffer, key []byte) (name, place []byte) {
	if name = listPrefix(key); name != nil {
		return name, p.appendWords(buf[:0], key[len(name):], name[1:])
	}

	// The zero in front keeps these names apart from those of lists, which begin with their kind.
	kind := key[:min(1, len(key))]

	return p.appendWords(append(append(buf[:0], 0), kind...), key[len(kind):], nil), nil
}

func (p *keyPacker) appendWords(out, words, wallet []byte) []byte {
	for len(words) >= wordBytes {
		word := words[:wordBytes]
		words = words[wordBytes:]

		switch mint := slices.Index(p.mints, intent.Key(word)); {
		case mint >= 0:
			out = append(out, byte(codeMint+mint))
		case bytes.Equal(word, wallet):
			out = append(out, codeWallet)
		default:
			out = append(append(out, codeLiteral), word...)
		}
	}

	if len(words) > 0 {
		out = append(append(out, codeLiteral), words...)
	}

	return out
}

// unpack returns the key at a place of a wallet's list.
func (p *keyPacker) unpack(name, place []byte) []byte {
	key := append(make([]byte, 0, 1+3*wordBytes), name...)

	for len(place) > 0 {
		code := place[0]
		place = place[1:]

		switch code {
		case codeLiteral:
			word := place[:min(wordBytes, len(place))]
			key = append(key, word...)
			place = place[len(word):]
		case codeWallet:
			key = append(key, name[1:]...)
		default:
			key = append(key, p.mints[code-codeMint][:]...)
		}
	}

	return key
}
