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
	"github.com/phantom-paradox/paradox/ledger"
)

// spread moves an amount of 4 bytes between wallets that are drawn from 98 full pages.
func spread(mint intent.Key, wallets int) (chunks [][]byte) {
	drawn := rand.New(rand.NewPCG(1, 2)).Perm(98 * vault.PageEntries)[:wallets]
	for half, kind := range []uint8{vault.ChunkDebits, vault.ChunkCredits} {
		c, size := &vault.Chunk{Kind: kind, Mint: mint}, 36
		for _, n := range slices.Sorted(slices.Values(drawn[half*wallets/2 : (half+1)*wallets/2])) {
			pair := vault.Pair{Entry: uint32(n), Amount: 5_000_000}
			c.Pairs = append(c.Pairs, pair)
			size += 5
			if k := len(c.Pairs); k > 1 && pair.Entry-c.Pairs[k-2].Entry > 127 {
				size++
			}
			if pages := len(c.Pages()); pages > ledger.MaxPages || size > maxChunk(pages, len(chunks) == 0) {
				c.Pairs = c.Pairs[:len(c.Pairs)-1]
				chunks = append(chunks, c.Encode())
				c, size = &vault.Chunk{Kind: kind, Mint: mint, Pairs: []vault.Pair{pair}}, 41
			}
		}
		chunks = append(chunks, c.Encode())
	}
	return chunks
}

// Both released programs settle, and take back, heights far above 3,000 balances.
func TestRoomyHeights(t *testing.T) {
	for _, file := range []string{"vault.so", "released/vault-1.so"} {
		so, _ := filepath.Abs("../../../program/" + file)
		program := newKey("program").PublicKey()
		s, err := svm.Start(t.Context(), svm.Config{Dir: "../../../program/svm", Programs: map[solana.PublicKey]string{program: so}, Control: true})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()

		l := newLab(t.Context(), s, program, "roomy", 7)
		l.fill(98)
		for _, wallets := range []int{3000, 12_000, 20_000, 60_000} {
			h := l.next(spread(l.mint, wallets)...)
			var units, fees uint64
			all := l.settle(h)
			for _, x := range all {
				units, fees = units+x.units, fees+x.fee
			}
			if got := l.vaultNow().Height; l.err != nil || got != h.Height {
				t.Fatalf("%d wallets: got height %d, %v, want %d", wallets, got, l.err, h.Height)
			}
			t.Logf("%s, %d wallets: %d chunks, %d transactions, %d units, %d lamports", file, wallets, len(h.chunks), len(all), units, fees)
		}

		h := l.next(spread(l.mint, 60_000)...)
		l.decide(h)
		accs, applied := []intent.Hash{{}}, h.chunks[:len(h.chunks)-1]
		for i, c := range applied {
			l.do(l.chunk(l.Apply, c, h.heads[i+1]))
			accs = append(accs, vault.Accumulate(accs[i], c))
		}
		l.pass(2 * delay)
		l.do(l.Drop())
		for i, c := range slices.Backward(applied) {
			l.do(l.chunk(l.Unapply, c, accs[i]))
		}
		if v := l.vaultNow(); l.err != nil || v.Pending != nil || v.Generation != 1 {
			t.Fatalf("after undoing: got %+v, %v, want generation 1", v, l.err)
		}
		t.Logf("%s: %d chunks were taken back", file, len(applied))
	}
}
