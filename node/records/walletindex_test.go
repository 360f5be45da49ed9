package records

import (
	"context"
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/storage"
)

// wantFound checks that the index of wallets leads to heights from some of their wallets, and from an earning entry.
func (h *home) wantFound(list ...*sample) {
	h.tb.Helper()

	for _, s := range list {
		for n := range uint32(10) {
			if s.wallets[sampleWallet(n)] == nil {
				continue
			}

			if got, err := h.LastHeightOf(sampleWallet(n), s.height); got != s.height || err != nil {
				h.tb.Fatalf("wallet %d: got height %d, %v, want %d", n, got, err, s.height)
			}
		}

		b := s.balances[0]
		if got, err := h.LastEarningOf(b.Mint, b.Entry, s.height); b.Earned.Sign() > 0 && got != s.height {
			h.tb.Fatalf("entry %d: got height %d, %v, want %d", b.Entry, got, err, s.height)
		}
	}
}

// wantIndexed fills the index of wallets, and checks that it then rules out all heights for a stranger.
func (h *home) wantIndexed() {
	h.tb.Helper()
	h.must(errors.Join(h.IndexWallets(h.tb.Context(), func(uint64) {}), h.MergeIndex(h.tb.Context())))

	before := h.store.Traffic().Reads
	got, err := h.LastHeightOf(intent.Key{1, 2, 3, 4, 5}, maxHeight)

	if reads := h.store.Traffic().Reads - before; got != 0 || err != nil || reads > 10 {
		h.tb.Errorf("a stranger: got height %d, %v in %d reads, want none in at most 10", got, err, reads)
	}
}

func TestAnIncompleteIndexOfWalletsHidesNoHeight(t *testing.T) {
	t.Parallel()

	const heights = 3*runHeights + 10

	list := samples(1, heights+20, func(uint64) int { return 1 })

	for name, harm := range map[string]func(*home){
		"a lost first run":  func(h *home) { h.must(h.bucket.Delete(heightKey(walletRunPrefix, 1), storage.Buffered)) },
		"a lost middle run": func(h *home) { h.must(h.bucket.Delete(heightKey(walletRunPrefix, 2), storage.Buffered)) },
		"a damaged page": func(h *home) {
			h.must(h.bucket.Set(h.index.wallets.lastPageKey(2), []byte{1}, storage.Buffered))
		},
		"an interrupted filling": func(h *home) {
			h.must(h.deleteAll([]byte{walletRunPrefix}, func([]byte) bool { return true }))
			h.restart()

			ctx, cancel := context.WithCancel(h.tb.Context())
			defer cancel()

			if err := h.IndexWallets(ctx, func(uint64) { cancel() }); !errors.Is(err, context.Canceled) {
				h.tb.Errorf("got %v, want %v", err, context.Canceled)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := openHome(t, t.TempDir())
			h.write((*sample).withoutRound, list[:heights]...)
			h.must(h.IndexWallets(t.Context(), func(uint64) {}))
			harm(h)

			h.restart()
			h.write((*sample).asKeys, list[heights:heights+10]...)
			h.write((*sample).withoutRound, list[heights+10:]...)
			h.wantFound(list...)
			h.wantIndexed()
			h.wantFound(list...)
		})
	}
}

func TestPruningDeletesTheIndexOfWallets(t *testing.T) {
	t.Parallel()

	h := openHome(t, t.TempDir())
	list := samples(1, 3, func(uint64) int { return 2 * smallRuns })
	h.write((*sample).asTables, list...)
	h.wantIndexed()

	before := h.keys(walletRunPrefix, walletRunPagePrefix)

	for _, s := range list {
		h.must(s.prune(h.Store))
	}

	h.wantIndexed()

	if got := h.keys(walletRunPrefix, walletRunPagePrefix); before == 0 || got != 0 {
		t.Errorf("got %d keys after %d, want none after some", got, before)
	}
}
