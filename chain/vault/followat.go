package vault

import (
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// FollowerAt returns the follower of a vault as it stood at the cut of a settled state. All that it has to remember is in the state, but for one
// thing: opened has how many entries each purse had given out by then, which a state does not know once the newest were closed.
//
// No height is pending at a cut: a header's cut is at or after the vault's floor, and whatever is pending ends with an event that raises the floor.
func FollowerAt(a Addresses, founding *Founding, s *ledger.State, opened map[intent.Key]uint32) (*Follower, error) {
	f := NewFollower(a, founding)
	f.founded = true
	cut := s.Cut()
	f.v.EventNumber, f.v.EventHash, f.v.Floor = cut.Number, cut.Hash, s.Floor()
	f.v.Height, f.v.Epoch, f.v.Generation = s.Height()-1, s.Epoch(), s.Generation()

	err := s.AllEntries(func(e ledger.Entry) bool {
		if e.Number == 0 { // it is never closed
			purse, _ := a.Purse(e.Mint)
			f.purses[purse] = purseState{mint: e.Mint, entries: opened[e.Mint]}
		}
		if e.RequestNumber > f.v.Floor {
			f.requests[entryKey{e.Mint, e.Number}] = requestState{e.RequestNumber, e.Requested == Everything}
		}
		return true
	})
	if err != nil {
		return nil, fmt.Errorf("reading the entries of the state: %w", err)
	}

	err = s.DepositedItems(func(mint intent.Key, request uint64) bool {
		item, _ := a.Item(mint)
		f.items[item] = itemState{mint: mint, request: request}
		return true
	})
	if err != nil {
		return nil, fmt.Errorf("reading the items of the state: %w", err)
	}
	return f, nil
}
