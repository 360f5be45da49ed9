package wallet_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// A largePurse is an endpoint with a purse of the zero mint. Its pages can lag behind its count.
type largePurse struct {
	chain.Client

	at           vault.Addresses
	count, shown uint32
	pagesRead    int
}

func ownerOfEntry(number uint32) intent.Key { return intent.Key{1, byte(number), byte(number >> 8)} }

func (p *largePurse) GetAccountInfoWithOpts(
	context.Context, solana.PublicKey, *rpc.GetAccountInfoOpts,
) (*rpc.GetAccountInfoResult, error) {
	data := rpc.DataBytesOrJSONFromBytes((&vault.Purse{Entries: p.count}).Encode())
	return &rpc.GetAccountInfoResult{Value: &rpc.Account{Data: data}}, nil
}

func (p *largePurse) GetMultipleAccountsWithOpts(
	_ context.Context, keys []solana.PublicKey, _ *rpc.GetMultipleAccountsOpts,
) (*rpc.GetMultipleAccountsResult, error) {
	purse, _ := p.at.Purse(intent.Key{})
	pages := map[solana.PublicKey]*rpc.Account{}

	for first := uint32(0); first < p.shown; first += vault.PageEntries {
		page := vault.Page{Purse: purse, Index: first / vault.PageEntries}

		address, _ := p.at.Page(purse, page.Index)
		if !slices.Contains(keys, address) {
			continue
		}

		for n := first; n < min(first+vault.PageEntries, p.shown); n++ {
			page.Entries = append(page.Entries, vault.Entry{Number: n, Owner: ownerOfEntry(n)})
		}

		pages[address] = &rpc.Account{Data: rpc.DataBytesOrJSONFromBytes(page.Encode())}
	}

	answer := new(rpc.GetMultipleAccountsResult)
	for _, k := range keys {
		answer.Value = append(answer.Value, pages[k])
		p.pagesRead++
	}

	return answer, nil
}

func TestAnIndexKeepsWhatItHasRead(t *testing.T) {
	endpoint := &largePurse{count: 20_000, shown: 20_000}
	index := wallet.New(wallet.Config{RPC: endpoint}).EntryIndex(intent.Key{})

	for range 2 {
		if _, _, err := index.Find(t.Context(), ownerOfEntry(30_000), 0); !errors.Is(err, wallet.ErrSearching) {
			t.Fatalf("with pages left to read: got %v, want %v", err, wallet.ErrSearching)
		}
	}

	for i, want := range []uint32{17_000, 0, 1023, 1024, 8192, 19_999, 30_000} {
		endpoint.pagesRead = 0

		got, found, err := index.Find(t.Context(), ownerOfEntry(want), 0)
		if err != nil || found != (want < endpoint.count) || (found && got != want) {
			t.Errorf("got entry %d, %t, %v, want %d if it is open", got, found, err, want)
		}

		if i > 0 && endpoint.pagesRead > 2 { // Two hashes can collide.
			t.Errorf("entry %d: got %d pages read, want at most 2", want, endpoint.pagesRead)
		}
	}
}

func TestALaggingEndpointHidesNoEntryFromAnIndex(t *testing.T) {
	endpoint := &largePurse{count: 1030, shown: 1000}
	index := wallet.New(wallet.Config{RPC: endpoint}).EntryIndex(intent.Key{})

	if _, found, err := index.Find(t.Context(), ownerOfEntry(1010), 0); err == nil {
		t.Errorf("while the pages lag: got found %t, want an error", found)
	}

	endpoint.shown = endpoint.count

	if got, _, err := index.Find(t.Context(), ownerOfEntry(1010), 0); got != 1010 {
		t.Errorf("got entry %d, %v, want 1010", got, err)
	}
}
