package wallet

import (
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"fmt"
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
)

// Remembering returns a client that notes in a directory the numbers of wallets' entries, and how far their histories
// are read. Later calls then read only what is new. The notes are the word of the client's endpoints, so other
// endpoints need another directory. It can be deleted at any time. With "", the client keeps no notes.
func (c *Client) Remembering(dir string) *Client {
	remembering := *c
	remembering.notes = notes(dir)

	return &remembering
}

// notes is a directory of notes, or empty. A note is a gob that its SHA-256 hash precedes.
type notes string

// noteName returns the name of a note about some keys in this vault. A new format needs a new kind.
func (c *Client) noteName(kind string, keys ...intent.Key) string {
	return fmt.Sprintf("%s-%.16x", kind, sha256.Sum256(fmt.Append(nil, c.cfg.Addresses.Vault, keys)))
}

// read decodes a note, and reports whether it is there and intact.
func (n notes) read(name string, note any) bool {
	if n == "" {
		return false
	}

	stored, err := os.ReadFile(filepath.Join(string(n), name))
	if err != nil || len(stored) < sha256.Size {
		return false
	}

	body := stored[sha256.Size:]

	return sha256.Sum256(body) == [sha256.Size]byte(stored) && gob.NewDecoder(bytes.NewReader(body)).Decode(note) == nil
}

// write stores a note if it can. Without it, the next reading only takes longer.
func (n notes) write(name string, note any) {
	var body bytes.Buffer
	if n == "" || gob.NewEncoder(&body).Encode(note) != nil || os.MkdirAll(string(n), 0o700) != nil {
		return
	}

	hash := sha256.Sum256(body.Bytes())
	_ = atomicfile.Write(filepath.Join(string(n), name), append(hash[:], body.Bytes()...), 0o600)
}
