package health

import (
	"fmt"
	"strings"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

// programCheck reports the revision of the vault program and what it lacks. It never warns, because
// nothing that an operator does to a node changes the program.
func programCheck(f *network.File) wire.Check {
	r := vault.RevisionOf(f.CodeHash)
	detail := fmt.Sprintf("revision %d of the vault program", r)
	if lacks := r.Lacks(f.Gap); len(lacks) > 0 {
		detail += fmt.Sprintf(": %s. A successor network on revision %d has none of these limits (docs/spec/vault.md)",
			strings.Join(lacks, "; "), vault.LatestRevision)
	}
	return check("program", wire.Healthy, detail, "")
}
