package vault

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/fxamacker/cbor/v2"
	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/txid"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Versions of followState. Version 5 has every open request, and its readers cannot follow the
// withdrawal of one that is missing. They refuse version 6, and read the chain again.
const (
	followVersion       = 6
	oldestFollowVersion = 5
)

// followState is a follower as it is kept between runs of a node. It never travels.
type followState struct {
	V        int           `cbor:"v"`
	Vault    []byte        `cbor:"vault"` // as the account's data; bump and delays are the founding's
	Founded  bool          `cbor:"founded"`
	Purses   []keptPurse   `cbor:"purses"`
	Requests []keptRequest `cbor:"requests"`
	Items    []keptItem    `cbor:"items"`
	Bringing [][]byte      `cbor:"bringing"` // transactions of the pending height
}

type keptPurse struct {
	Purse   []byte `cbor:"purse"`
	Mint    []byte `cbor:"mint"`
	Entries uint32 `cbor:"entries"`
}

type keptItem struct {
	Item    []byte `cbor:"item"`
	Mint    []byte `cbor:"mint"`
	Request uint64 `cbor:"request"`
}

type keptRequest struct {
	Mint   []byte `cbor:"mint"`
	Entry  uint32 `cbor:"entry"`
	Number uint64 `cbor:"number"`

	Everything bool `cbor:"everything"`
}

// Encode is the follower's state, for DecodeFollower.
func (f *Follower) Encode() []byte { return f.EncodeBefore(math.MaxUint64) }

// EncodeBefore is Encode for a caller that keeps the events from number kept on. It leaves out the
// requests that these made, so they add nothing to its cost. [Follower.Recall] restores them.
func (f *Follower) EncodeBefore(kept uint64) []byte {
	s := followState{V: followVersion, Vault: f.v.Encode(), Founded: f.founded, Bringing: keepTxs(f.bringing)}
	for k, p := range f.purses {
		s.Purses = append(s.Purses, keptPurse{k.Bytes(), p.mint[:], p.entries})
	}

	if kept > f.v.Floor+1 { // else all requests are among the kept events
		for k, r := range f.requests {
			if r.number < kept {
				s.Requests = append(s.Requests, keptRequest{k.mint[:], k.entry, r.number, r.everything})
			}
		}
	}

	slices.SortFunc(s.Purses, func(a, b keptPurse) int { return bytes.Compare(a.Purse, b.Purse) })
	slices.SortFunc(s.Requests, func(a, b keptRequest) int {
		return cmp.Or(bytes.Compare(a.Mint, b.Mint), cmp.Compare(a.Entry, b.Entry))
	})

	for k, i := range f.items {
		s.Items = append(s.Items, keptItem{k.Bytes(), i.mint[:], i.request})
	}
	slices.SortFunc(s.Items, func(a, b keptItem) int { return bytes.Compare(a.Item, b.Item) })

	b, err := cbor.Marshal(s)
	if err != nil {
		panic("vault: encoding a follower: " + err.Error()) // plain structs of bytes and integers
	}

	return b
}

// Recall restores the requests that [Follower.EncodeBefore] left out. Call it with each kept event, in
// order. It changes nothing in a follower that was encoded whole.
func (f *Follower) Recall(e *ledger.Event) {
	if f.v.Floor < e.Number && e.Number <= f.v.EventNumber {
		f.keepRequest(e)
	}
}

// DecodeFollower reads what Encode wrote.
func DecodeFollower(b []byte, a Addresses, founding *Founding) (*Follower, error) {
	// The decoder checks the length of a list against the bytes that are there, so this needs no bound.
	decoder, err := cbor.DecOptions{MaxArrayElements: math.MaxInt32}.DecMode()
	if err != nil {
		return nil, fmt.Errorf("follower state: %w", err)
	}
	var s followState
	if err := decoder.Unmarshal(b, &s); err != nil {
		return nil, fmt.Errorf("follower state: %w", err)
	}

	if s.V < oldestFollowVersion || s.V > followVersion {
		return nil, fmt.Errorf("follower state: version %d", s.V)
	}

	v, err := DecodeVault(s.Vault)
	if err != nil {
		return nil, fmt.Errorf("follower state: %w", err)
	}
	f := NewFollower(a, founding)
	f.v, f.founded = *v, s.Founded

	bad := errors.New("follower state: a key of a wrong length")
	for _, p := range s.Purses {
		if len(p.Purse) != 32 || len(p.Mint) != 32 {
			return nil, bad
		}
		f.purses[solana.PublicKey(p.Purse)] = purseState{intent.Key(p.Mint), p.Entries}
	}

	for _, r := range s.Requests {
		if len(r.Mint) != 32 {
			return nil, bad
		}
		if r.Number > f.v.Floor {
			f.requests[entryKey{intent.Key(r.Mint), r.Entry}] = requestState{r.Number, r.Everything}
		}
	}

	for _, i := range s.Items {
		if len(i.Item) != 32 || len(i.Mint) != 32 {
			return nil, bad
		}
		f.items[solana.PublicKey(i.Item)] = itemState{intent.Key(i.Mint), i.Request}
	}

	f.bringing, err = keptTxs(s.Bringing)

	return f, err
}

// keepTxs returns the stored form of ids, which has room for signatures only.
func keepTxs(txs []txid.ID) [][]byte {
	out := make([][]byte, 0, len(txs))
	for _, id := range txs {
		if sig := id.Key(); id.IsSignature() {
			out = append(out, sig[:])
		}
	}
	return out
}

func keptTxs(kept [][]byte) ([]txid.ID, error) {
	var out []txid.ID
	for _, b := range kept {
		if len(b) != len(solana.Signature{}) {
			return nil, fmt.Errorf("follower state: a signature of %d bytes", len(b))
		}
		out = append(out, txid.OfKey(solana.Signature(b)))
	}
	return out, nil
}
