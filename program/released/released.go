// Package released identifies the released builds of the vault program. It reads builds.txt, the table that
// program/build.sh also follows.
package released

import (
	_ "embed"
	"encoding/hex"
	"fmt"
	"strings"
)

//go:embed builds.txt
var table string

// Revision returns the revision of the released build that has a SHA-256, or 0 if no such build was released.
func Revision(codeHash [32]byte) uint8 {
	want := hex.EncodeToString(codeHash[:])

	for line := range strings.Lines(table) {
		var revision uint8
		var hash string
		if _, err := fmt.Sscan(line, &revision, &hash); err == nil && hash == want { // Comments do not scan.
			return revision
		}
	}

	return 0
}
