// Package drafted remembers the network for which the process has last drafted an intent.
//
// The id of an intent depends on its network's parameters, and Outbox.Submit must compute that id rather than trust a
// node's. But its callback returns only the signed intent, and a program's proxy may not serve the network file. The
// released signatures have no argument for the network, so package draft leaves it here.
package drafted

import (
	"sync/atomic"

	"github.com/phantom-paradox/paradox/intent"
)

// last is only a hint: NetworkOf checks it against the signature, so another goroutine's draft cannot cause a wrong id.
//
//nolint:gochecknoglobals // See the package's comment.
var last atomic.Pointer[intent.Network]

// Remember records the network of the newest draft.
func Remember(n *intent.Network) { last.Store(n) }

// NetworkOf returns the remembered network if the signature of an intent covers it, and otherwise nil.
func NetworkOf(s *intent.Signed) *intent.Network {
	if n := last.Load(); n != nil && n.Hash == s.Network && s.Verify(n) == nil {
		return n
	}

	return nil
}
