package records

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"math"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// settle writes heights with their totals, which show that they are settled.
func (h *home) settle(as layout, list ...*sample) {
	h.tb.Helper()

	for _, height := range list {
		h.write(func(x *sample, s *Store, batch *storage.Batch) error {
			return errors.Join(as(x, s, batch), s.addTotals(batch, x.height, &ledger.Outcome{}))
		}, height)
	}
}

// flipIn stops the store, flips a bit in the value log in each value whose key has a prefix, and starts it again.
func (h *home) flipIn(prefixes ...[]byte) {
	h.tb.Helper()
	h.must(h.store.Close())

	path := filepath.Join(h.dir, "db", "000001.vlog")
	log, err := os.ReadFile(path)
	h.must(err)

	for _, prefix := range prefixes {
		at := bytes.Index(log, append([]byte(bucketName+"\x00"), prefix...))
		if at < 0 {
			h.tb.Fatalf("got no value of %q in the log, want one", prefix)
		}

		log[at+1000] ^= 1
	}

	h.must(os.WriteFile(path, log, 0o600))
	h.restart()
}

// readAll asks for everything of a height, and fails the test on an error or a wrong answer.
func readAll(t *testing.T, s *Store, h *sample) {
	t.Helper()

	_, err := s.Round(h.height)
	check(t, err)
	check(t, s.WalletIntents(sampleWallet(0), h.height, math.MaxUint32, func(uint32, intent.ID) bool { return true }))

	for _, id := range h.ids {
		if o, ok, err := s.Outcome(id); err != nil || (ok && o.Height != h.height) {
			t.Fatalf("height %d: got an outcome of %d, %v; want its own or none", h.height, o.Height, err)
		}
	}

	for _, row := range h.balances {
		b, err := s.Balance(row.Mint, row.Entry, h.height, 0)
		if _, gap := errors.AsType[*GapError](err); !gap && (err != nil || b.Opening != row.Opening) {
			t.Fatalf("height %d: got %+v, %v; want %+v or a gap", h.height, b, err, row)
		}
	}
}

func TestADamagedHeightBecomesAGap(t *testing.T) {
	t.Parallel()

	body := heightKey(roundBodyPrefix, 2)
	page := func(kind tableKind) []byte { return pageID{2, kind, 0}.key() }

	for name, c := range map[string]struct {
		as   layout
		keys [][]byte
	}{
		"outcomes":                  {(*sample).asTables, [][]byte{page(outcomeTable)}},
		"wallets":                   {(*sample).asTables, [][]byte{page(walletTable)}},
		"balances":                  {(*sample).asTables, [][]byte{page(balanceTable)}},
		"round":                     {(*sample).asTables, [][]byte{body}},
		"outcomes and round":        {(*sample).asTables, [][]byte{page(outcomeTable), body}},
		"round of an older release": {(*sample).asKeys, [][]byte{heightKey(roundPrefix, 2)}},
	} {
		list := samples(1, 4, sized(1300))

		for finder, find := range map[string]func(*testing.T, *home){
			"a read": func(t *testing.T, h *home) { readAll(t, h.Store, list[1]) },
			"Verify": func(t *testing.T, h *home) { check(t, h.Verify(t.Context())) },
		} {
			t.Run(name+" by "+finder, func(t *testing.T) {
				t.Parallel()

				h := openHome(t, t.TempDir())
				h.index.runRows = runRows // no run covers the height, so the start has to index it
				h.settle(c.as, list[:3]...)
				h.flipIn(c.keys...)
				find(t, h)
				h.settle((*sample).asTables, list[3])
				h.restart()
				wantGaps(t, "after the damage", h.Store, Gap{2, 2})

				for _, i := range []int{0, 2, 3} {
					wantWhole(t, h.Store, list[i])
				}

				check(t, errors.Join(list[0].prune(h.Store), list[1].prune(h.Store)))

				if got, err := h.Damaged(); err != nil || got != nil || h.keys(damagedPrefix) != 0 {
					t.Errorf("after pruning: got %v, %v and %d marks; want none", got, err, h.keys(damagedPrefix))
				}
			})
		}
	}
}

func TestVerifyFindsNothingInAnIntactHistory(t *testing.T) {
	t.Parallel()

	h := openHome(t, t.TempDir())
	list := samples(1, 6, func(height uint64) int { return int(height-1) * 150 })
	h.settle((*sample).asKeys, list[:3]...)
	h.settle((*sample).asTables, list[3:]...)
	check(t, errors.Join(list[0].prune(h.Store), h.FinishImport(nil, certificateOf(9), "state")))
	h.settle((*sample).asTables, newSample(10, 500))

	check(t, h.Verify(t.Context()))
	wantGaps(t, "after a check", h.Store, Gap{1, 1}, Gap{7, 9})
}

func TestAnUnsettledRoundThatIsDamagedIsStoredAgain(t *testing.T) {
	t.Parallel()

	h := openHome(t, t.TempDir())
	height := newSample(1, 1300)
	check(t, h.PutRound(1, height.round(false)))
	h.flipIn(heightKey(roundBodyPrefix, 1))

	if r, err := h.Round(1); r != nil || err != nil {
		t.Errorf("got a round: %v, and %v; want neither", r != nil, err)
	}

	h.settle((*sample).asTables, height)
	wantWhole(t, h.Store, height)
	wantGaps(t, "once it is settled", h.Store)
}

// A start deletes a value that it cannot read, and leaves the round that names it.
func TestAJumpSkipsAnUnsettledRoundWithoutItsBody(t *testing.T) {
	s := open(t)
	settleHeights(t, s, 1, 3)
	check(t, s.PutRound(4, &Round{Certificate: *certificateOf(4)}))

	digest := sha256.Sum256(certificateOf(4).Body)
	check(t, s.bucket.Delete(append(heightKey(roundBodyPrefix, 4), digest[:]...), storage.Buffered))

	check(t, s.FinishImport(nil, certificateOf(6), "state"))
	wantGaps(t, "after a jump", s, Gap{4, 6})
}
