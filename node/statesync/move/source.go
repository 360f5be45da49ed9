package move

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/node/config"
)

// sourceName is a file in a data directory that identifies the move file that it has taken in whole. It has the SHA-256
// of that file's sealed keys, in hexadecimal.
const sourceName = "MOVED-FROM"

// noteSource is the last step before the keys are stored.
func noteSource(c *config.Config, sealed []byte) error {
	source := fmt.Appendf(nil, "%x", sha256.Sum256(sealed))

	err := os.MkdirAll(c.DataDir(), 0o700)
	if err == nil {
		err = atomicfile.Write(filepath.Join(c.DataDir(), sourceName), source, 0o600)
	}

	if err != nil {
		return fmt.Errorf("marking the data directory: %w", err)
	}

	return nil
}

// sourceOf returns what noteSource has written, or "".
func sourceOf(c *config.Config) string {
	text, _ := bounded.ReadFile(filepath.Join(c.DataDir(), sourceName), 2*sha256.Size) // Most homes have none.

	return string(text)
}
