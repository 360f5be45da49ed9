// Package homeproof lets a command prove to the operator's listener that it works on the node's own home.
//
// The proof is a hash of the member's key file, which a stranger does not have, and of the process that holds the data
// directory, which differs between the two homes of a key that moves. Nothing is written, so it works on a full volume.
package homeproof

import (
	"crypto/sha256"
	"crypto/subtle"
	"fmt"
	"net/http"
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	header = "Paradox-Home"
	// maxKeyFile is more than any key file that a node loads.
	maxKeyFile = 1 << 20
)

func proofOf(c *config.Config) (string, error) {
	key, err := bounded.ReadFile(filepath.Join(c.KeyDir(), keys.MemberFile), maxKeyFile)
	if err != nil {
		return "", fmt.Errorf("the running node answers only those who can read its keys: %w", err)
	}

	sum := sha256.Sum256(fmt.Appendf(nil, "paradox/admin\n%s\n%s", storage.Holder(c.DataDir()), key))

	return fmt.Sprintf("%x", sum), nil
}

// Add adds the proof of a home to a request.
func Add(c *config.Config, r *http.Request) error {
	proof, err := proofOf(c)
	r.Header.Set(header, proof)

	return err
}

// Holds reports whether a request has the proof of a home.
func Holds(c *config.Config, r *http.Request) bool {
	proof, err := proofOf(c)

	return err == nil && subtle.ConstantTimeCompare([]byte(proof), []byte(r.Header.Get(header))) == 1
}
