package wallet_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// A pageCounter counts the reads of whole pages.
type pageCounter struct {
	*rpc.Client

	reads int
}

func (c *pageCounter) GetMultipleAccountsWithOpts(
	ctx context.Context, keys []solana.PublicKey, opts *rpc.GetMultipleAccountsOpts,
) (*rpc.GetMultipleAccountsResult, error) {
	if opts.DataSlice == nil {
		c.reads++
	}

	return c.Client.GetMultipleAccountsWithOpts(ctx, keys, opts)
}

func TestAKnownEntryIsReadByItsNumber(t *testing.T) {
	_, client := start(t)
	a := begin(t, client, 40)
	counter := &pageCounter{Client: client}
	dir := t.TempDir()
	w := wallet.New(wallet.Config{RPC: counter, Addresses: chain.Addresses(a.file)}).Remembering(dir)

	wantAccount := func(when string, owner intent.Key, pages int) {
		t.Helper()

		want, err := a.w.Account(a.ctx, owner, a.mint)
		must(t, err)

		counter.reads = 0
		if got, err := w.Account(a.ctx, owner, a.mint); !reflect.DeepEqual(got, want) || counter.reads != pages {
			t.Errorf("%s: got %+v, %v from %d pages, want %+v from %d", when, got, err, counter.reads, want, pages)
		}
	}

	first := uint64(0)
	for a.entry[a.owner(first)] != 1 {
		first++
	}

	me := a.owner(first + 1)

	wantAccount("at first", me, 1)

	for _, owner := range []intent.Key{me, a.owner(first), a.owner(99)} {
		wantAccount("with a note", owner, 0)
	}

	must(t, a.w.SendSigned(a.ctx, key(1), nil, chain.Addresses(a.file).OpenEntry(key(1).PublicKey(), a.mint, me, 41)))
	wantAccount("with a second entry", me, 0)

	a.request(first, vault.Everything)
	a.until(func(*vault.Vault, vault.Clock) bool { return a.ready(first).Step == wallet.StepTake })
	must(t, a.w.Close(a.ctx, key(1), a.mint, key(firstOwner+first), 1))
	wantAccount("closed", a.owner(first), 2)
	wantAccount("moved within the page", me, 1)
	wantAccount("found there", me, 0)

	notes, _ := filepath.Glob(filepath.Join(dir, "*"))
	for _, path := range notes {
		must(t, os.Truncate(path, 40))
	}

	wantAccount("with a damaged note", me, 1)

	for hint, want := range map[uint32]int{a.entry[me]: 1, 0: 2, 1: 2, 1 << 31: 2} {
		got, err := w.EntriesFor(a.ctx, a.mint, []intent.Key{me}, func(intent.Key) (uint32, bool) { return hint, true })
		if len(got) != want || err != nil {
			t.Errorf("with the hint %d: got %d entries, %v, want %d", hint, len(got), err, want)
		}
	}
}

func TestAHistoryContinuesFromItsCheckpoint(t *testing.T) {
	_, client := start(t)
	a := begin(t, client, 2)
	w := a.w.Remembering(t.TempDir())

	read := func() (transactions int) {
		t.Helper()

		last := a.heads[len(a.heads)-1]
		a.until(func(*vault.Vault, vault.Clock) bool {
			s, err := client.GetSignatureStatuses(a.ctx, true, last)

			return err == nil && s.Value[0].ConfirmationStatus == rpc.ConfirmationStatusFinalized
		})

		want, err := a.w.History(a.ctx, chain.Founding(a.file), a.owner(0))
		must(t, err)

		got, err := w.HistoryReader(chain.Founding(a.file), a.owner(0), func(n, _ int) { transactions = n }).Read(a.ctx)
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("got %+v, %v, want %+v", got, err, want)
		}

		return transactions
	}

	chunks := a.certify(400, a.events())
	a.apply(chunks, 0)
	read() // The wallet is debited, and the height is pending.
	a.apply(chunks, 1)
	a.request(0, 100)

	for _, want := range []int{2, 0} {
		if got := read(); got != want {
			t.Errorf("got %d transactions read, want %d", got, want)
		}
	}
}

func TestACheckpointOfAnotherChainIsNoHistory(t *testing.T) {
	dir := t.TempDir()

	for wallets := range uint64(2) {
		_, client := start(t)
		a := begin(t, client, 3-wallets)
		r := a.w.Remembering(dir).HistoryReader(chain.Founding(a.file), a.owner(2), func(int, int) {})

		if wallets > 0 {
			if got, err := r.Read(a.ctx); !errors.Is(err, wallet.ErrPruned) || !r.IsResumed() {
				t.Errorf("got %+v, %v, want %v from a checkpoint", got, err, wallet.ErrPruned)
			}

			r.Rewind()
		}

		a.until(func(*vault.Vault, vault.Clock) bool {
			_, err := r.Read(a.ctx)

			return err == nil
		})
	}
}
