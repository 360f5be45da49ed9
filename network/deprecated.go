package network

import (
	"github.com/phantom-paradox/paradox/intent"
)

// These names keep programs compiling that were written against commit f02a454 (docs/upgrade.md).

// Find is another name for [IndexOf].
//
// Deprecated: Use [IndexOf].
func Find(members []Member, key intent.Key) int { return IndexOf(members, key) }

// Quorum is another name for [IsQuorum].
//
// Deprecated: Use [IsQuorum].
func Quorum(weight uint32, members []Member) bool { return IsQuorum(weight, members) }

// Third reports whether weight is more than a third of the members' weight.
//
// Deprecated: Use a comparison with [Total].
func Third(weight uint32, members []Member) bool { return 3*uint64(weight) > uint64(Total(members)) }

// Judge is another name for [File.CheckSignature].
//
// Deprecated: Use [File.CheckSignature].
func (f *File) Judge(s *Signature) error { return f.CheckSignature(s) }
