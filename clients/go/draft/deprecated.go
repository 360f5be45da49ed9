package draft

import (
	"github.com/phantom-paradox/paradox/intent"
)

// These names keep programs compiling that were written against commit f02a454 (docs/upgrade.md).

// Frame is another name for [Builder].
//
// Deprecated: Use [Builder].
type Frame = Builder

// ItemOf is another name for [ItemName].
//
// Deprecated: Use [ItemName].
func ItemOf(issuer intent.Key, name string) string { return ItemName(issuer, name) }
