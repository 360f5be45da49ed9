package ledger

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

// Sessions returns the sessions of a wallet that the union opens and that can sign in its height, sorted by key and
// mint. [Union.Spent] returns what they have spent. Callers must not change their actions.
func (u *Union) Sessions(wallet intent.Key) []Session {
	if !u.effects.opening[wallet] {
		return nil
	}

	var out []Session
	for at, list := range u.effects.prompt {
		if at.wallet == wallet && !u.effects.revoked[at] {
			out = append(out, list...)
		}
	}

	slices.SortFunc(out, func(a, b Session) int {
		return cmp.Or(bytes.Compare(a.Key[:], b.Key[:]), bytes.Compare(a.Mint[:], b.Mint[:]))
	})

	return out
}

// Revokes reports whether the union ends the sessions that a wallet's key has in the opening.
func (u *Union) Revokes(wallet, key intent.Key) bool { return u.effects.revoked[keyPair{wallet, key}] }
