package settlementbench

import (
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// largePages hold about 100,000 wallets.
	largePages = 98
	// largeAmount takes four bytes of a chunk.
	largeAmount = 5_000_000
	// mostTransactions is what the docs state for the largest height on those pages.
	mostTransactions = 84
)

// largestHeight returns the chunks of a height that changes as many balances as any can, and the change of each entry.
func largestHeight(mint intent.Key) (chunks [][]byte, changes map[uint32]int64) {
	const half = network.MaxWalletsLimit / 2

	drawn := rand.New(rand.NewPCG(1, 2)).Perm(largePages * vault.PageEntries)
	changes = map[uint32]int64{}

	for side, kind := range []uint8{vault.ChunkDebits, vault.ChunkCredits} {
		var pairs []vault.Pair

		for _, entry := range slices.Sorted(slices.Values(drawn[side*half:][:half])) {
			pairs = append(pairs, vault.Pair{Entry: uint32(entry), Amount: largeAmount})
			changes[uint32(entry)] = int64(2*side-1) * largeAmount
		}

		chunks = appendChunks(chunks, kind, mint, pairs)
	}

	return chunks, changes
}

// balances returns what the entries of the large pages hold, by their numbers.
func (l *lab) balances(t *testing.T) (all []uint64) {
	t.Helper()

	if l.err != nil {
		t.Fatal(l.err)
	}

	purse, _ := l.Purse(l.mint)

	for index := range uint32(largePages) {
		key, _ := l.Page(purse, index)

		out, err := l.s.Execute(l.ctx, nil, key)
		if err != nil {
			t.Fatal(err)
		}

		page, err := vault.DecodePage(out.Accounts[0].Data)
		if err != nil {
			t.Fatal(err)
		}

		for _, e := range page.Entries {
			all = append(all, e.Available)
		}
	}

	return all
}

// abandon applies all chunks of a height but the last, drops it, and takes them back.
func (l *lab) abandon(h *height) {
	applied := h.chunks[:len(h.chunks)-1]
	accumulators := []intent.Hash{{}}

	l.decide(h)

	for i, chunk := range applied {
		l.do(l.chunk(l.Apply, chunk, h.heads[i+1]))
		accumulators = append(accumulators, vault.Accumulate(accumulators[i], chunk))
	}

	l.pass(2 * delay)
	l.do(l.Drop())

	for i, chunk := range slices.Backward(applied) {
		l.do(l.chunk(l.Unapply, chunk, accumulators[i]))
	}
}

// startLab starts a machine with a program of the folder program, and founds a vault with the large pages.
func startLab(t *testing.T, file string) *lab {
	t.Helper()
	needs.SVM(t)

	so, err := filepath.Abs(filepath.Join("../../../program", file))
	if err != nil {
		t.Fatal(err)
	}

	program := newKey("program").PublicKey()
	cfg := svm.Config{Dir: "../../../program/svm", Programs: map[solana.PublicKey]string{program: so}, Control: true}

	s, err := svm.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})

	l := newLab(t.Context(), s, program, "the largest height", 7)
	l.fill(largePages)

	return l
}

func TestBothProgramsTakeBackAndSettleTheLargestHeight(t *testing.T) {
	for _, file := range []string{"vault.so", "released/vault-1.so"} {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()

			l := startLab(t, file)
			chunks, changes := largestHeight(l.mint)
			before := l.balances(t)

			l.abandon(l.next(chunks...))

			if !slices.Equal(l.balances(t), before) {
				t.Fatal("after the drop: got other balances, want those from before the height")
			}

			sent := l.settle(l.next(chunks...))

			for entry, got := range l.balances(t) {
				if want := uint64(int64(before[entry]) + changes[uint32(entry)]); got != want {
					t.Fatalf("entry %d: got %d, want %d", entry, got, want)
				}
			}

			if v := l.vaultNow(); v.Height != 1 || v.Generation != 1 || len(sent) > mostTransactions {
				t.Errorf("got height %d of generation %d in %d transactions, want 1 of 1 in at most %d",
					v.Height, v.Generation, len(sent), mostTransactions)
			}
		})
	}
}
