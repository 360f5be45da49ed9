package paymenthistory

import (
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"io"
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
)

// readHashed decodes a file in which a value follows its SHA-256 hash, unless the file is missing or damaged.
func readHashed(path string, value any) (hash [sha256.Size]byte, isRead bool) {
	stored, err := os.ReadFile(path)
	if err != nil || len(stored) < sha256.Size {
		return hash, false
	}

	body := stored[sha256.Size:]
	hash = sha256.Sum256(body)

	return hash, hash == [sha256.Size]byte(stored) && gob.NewDecoder(bytes.NewReader(body)).Decode(value) == nil
}

// hasHash reports whether a file begins with a hash.
func hasHash(path string, want [sha256.Size]byte) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()

	var got [sha256.Size]byte

	_, err = io.ReadFull(file, got[:])

	return err == nil && got == want
}

// writeHashed writes a file for readHashed.
func writeHashed(path string, value any) (hash [sha256.Size]byte, _ error) {
	var body bytes.Buffer
	if err := gob.NewEncoder(&body).Encode(value); err != nil {
		return hash, err
	}

	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return hash, err
	}

	hash = sha256.Sum256(body.Bytes())

	return hash, atomicfile.Write(path, append(hash[:], body.Bytes()...), 0o600)
}
