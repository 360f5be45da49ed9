package chain

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// ErrNotReady is returned while the vault has not been read, or is not there yet.
var ErrNotReady = errors.New("the vault has not been read yet")

// ErrEarlierEvents is returned for events of the vault that a node does not have yet: it began at a newer state, and gets them from other nodes.
var ErrEarlierEvents = errors.New("this node does not have the vault's earliest events yet, and is getting them from other nodes")

// AgreeingSources is how many RPC endpoints must show the same before it counts, where so many are configured: one that lies can
// stop a node that has but one other, and deceives none.
const AgreeingSources = 2

// A Source is one RPC endpoint.
type Source struct {
	Name string // for people
	RPC  Client
}

// SourcesOf returns the endpoints behind a client: those of a pool that are not of another cluster, or else the
// client itself. An endpoint can return to them, but never leaves once it has answered. So a caller that judges an
// answer of the pool reads them after that answer, and does not keep them.
func SourcesOf(c Client) []Source {
	pool, ok := c.(interface{ Witnesses() []endpoints.Endpoint })
	if !ok {
		return []Source{{Name: "the endpoint", RPC: c}}
	}

	var sources []Source
	for _, e := range pool.Witnesses() {
		sources = append(sources, Source{Name: e.Name, RPC: e})
	}
	return OfOwnCluster(sources)
}

// OfOwnCluster returns the sources that no pool has found to belong to another cluster, or all if none is left.
func OfOwnCluster(sources []Source) []Source {
	own := slices.DeleteFunc(slices.Clone(sources), func(s Source) bool {
		e, ok := s.RPC.(endpoints.Endpoint)
		return ok && e.WrongCluster()
	})
	if len(own) == 0 {
		return sources
	}
	return own
}

// clockUnixTime is where the Clock sysvar has the time of its slot: after slot, epoch start, epoch and leader schedule epoch.
const clockUnixTime = 32

// ReadVault reads a Vault account and the cluster's clock, both of one moment. The vault is nil if there is none, the time 0 if the
// endpoint shows no clock.
func ReadVault(ctx context.Context, c Client, key solana.PublicKey, commitment rpc.CommitmentType) (*vault.Vault, vault.Clock, error) {
	var now vault.Clock
	r, err := c.GetMultipleAccountsWithOpts(ctx, []solana.PublicKey{key, solana.SysVarClockPubkey},
		&rpc.GetMultipleAccountsOpts{Encoding: solana.EncodingBase64, Commitment: commitment})
	if err != nil {
		return nil, now, fmt.Errorf("reading the vault account %s: %w", key, err)
	}

	if len(r.Value) != 2 {
		return nil, now, fmt.Errorf("reading the vault account %s: %d accounts instead of 2", key, len(r.Value))
	}

	now.Slot = r.Context.Slot
	if a := r.Value[1]; a != nil && a.Data != nil {
		if d := a.Data.GetBinary(); len(d) >= clockUnixTime+8 {
			now.Time = int64(binary.LittleEndian.Uint64(d[clockUnixTime:]))
		}
	}

	a := r.Value[0]
	if a == nil || a.Data == nil {
		return nil, now, nil
	}

	v, err := vault.DecodeVault(a.Data.GetBinary())
	if err != nil {
		return nil, now, fmt.Errorf("vault account %s: %w", key, err)
	}

	return v, now, nil
}

// MaxPurses is how many purses ReadPurses reads at once: Solana shows 100 accounts, and one is the vault.
// Small plans show only FewAccounts.
const MaxPurses = 99

// ReadPurses reads the newest event of a vault and how many entries each of these purses has given out, all of one finalised moment.
func ReadPurses(ctx context.Context, c Client, a vault.Addresses, mints []intent.Key) (ledger.Cut, []uint32, error) {
	keys := []solana.PublicKey{a.Vault}
	for _, m := range mints {
		purse, _ := a.Purse(m)
		keys = append(keys, purse)
	}
	accounts, err := readAtOnce(ctx, c, keys, rpc.CommitmentFinalized)
	if err != nil {
		return ledger.Cut{}, nil, fmt.Errorf("reading the purses of the vault %s: %w", a.Vault, err)
	}

	var data [][]byte
	for _, x := range accounts {
		if x != nil && x.Data != nil {
			data = append(data, x.Data.GetBinary())
		}
	}
	if len(data) != len(keys) {
		return ledger.Cut{}, nil, fmt.Errorf("reading the purses of the vault %s: %d accounts instead of %d", a.Vault, len(data), len(keys))
	}

	v, err := vault.DecodeVault(data[0])
	if err != nil {
		return ledger.Cut{}, nil, fmt.Errorf("vault account %s: %w", a.Vault, err)
	}
	entries := make([]uint32, len(mints))
	for i := range mints {
		p, err := vault.DecodePurse(data[1+i])
		if err != nil {
			return ledger.Cut{}, nil, fmt.Errorf("the purse of %s: %w", mints[i], err)
		}
		entries[i] = p.Entries
	}
	return ledger.Cut{Number: v.EventNumber, Hash: v.EventHash}, entries, nil
}

// ReadAccount reads an account's data and the slot at which it was read; nil if there is no such account.
func ReadAccount(ctx context.Context, c Client, key solana.PublicKey, commitment rpc.CommitmentType) ([]byte, uint64, error) {
	r, err := c.GetAccountInfoWithOpts(ctx, key, &rpc.GetAccountInfoOpts{Encoding: solana.EncodingBase64, Commitment: commitment})
	if errors.Is(err, rpc.ErrNotFound) {
		return nil, 0, nil
	}
	if err != nil {
		return nil, 0, fmt.Errorf("reading account %s: %w", key, err)
	}
	return r.Value.Data.GetBinary(), r.Context.Slot, nil
}
