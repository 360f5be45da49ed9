package budgets

import (
	"slices"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// An ID identifies one of a wallet's budgets.
type ID struct{ Key, Mint intent.Key }

// Live returns the budgets that can spend after a time, including those that have not settled yet.
func Live(has *client.Wallet, now time.Time) []ID {
	var live []ID

	for k := range has.StandingSessions {
		if s := &has.StandingSessions[k]; s.Expires > now.Unix() && s.Revoke != wire.RevokeConfirmed {
			live = append(live, ID{Key: s.Key, Mint: s.Mint})
		}
	}

	for k := range has.PendingStandingSessions {
		s := &has.PendingStandingSessions[k]
		live = append(live, ID{Key: s.Key, Mint: s.Mint})
	}

	return live
}

// Keys returns the keys of some budgets, each once.
func Keys(list []ID) []intent.Key {
	var keys []intent.Key

	for _, id := range list {
		if !slices.Contains(keys, id.Key) {
			keys = append(keys, id.Key)
		}
	}

	return keys
}
