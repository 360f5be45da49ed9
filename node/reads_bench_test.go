//go:build !race

package node

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"flag"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/test/meter"
	"github.com/phantom-paradox/paradox/wire"
)

var (
	oldSize      = flag.Int("old", 2000, "the wallets, and the heights, of the old home of BenchmarkOldHome")
	payingBinary = flag.String("paradox", "", "the binary whose payout BenchmarkOldHome measures too")
)

// A benchHome is a readHome with a model of Solana.
type benchHome struct {
	*readHome

	chain *localnet.Server
	// commands is the processor time of the commands that have ended.
	commands time.Duration
}

func newBenchHome(b *testing.B, wallets, heights int) *benchHome {
	b.Helper()

	server, err := localnet.Start(context.WithoutCancel(b.Context()), localnet.Config{SlotTime: 100 * time.Millisecond})
	if err != nil {
		b.Fatal(err)
	}

	b.Cleanup(func() { _ = server.Close() })

	empty := newOldHome(b, intent.Hash(server.GenesisHash()))

	return &benchHome{readHome: newReadHome(empty, wallets, heights, 0), chain: server}
}

// BenchmarkOldHome compares reads from an old home with those from one of 1,000 wallets and 100 heights, in turns.
// The times are those of the processor, for node, chain and client together. Run it with -benchtime 1x.
func BenchmarkOldHome(b *testing.B) {
	defer http.DefaultClient.CloseIdleConnections()

	young := newBenchHome(b, 1000, 100)
	old := newBenchHome(b, *oldSize, *oldSize)
	m := meter.Start(b)

	old.reportMigration(b, m)
	young.run(func(*Node) {})
	young.awaitIndexed(young.vault.Cut().Number)

	compare := func(name string, repeats int, readYoung, readOld func()) {
		const turns = 21

		used := func() time.Duration { return m.Used(b) + young.commands + old.commands }
		milliseconds := func(read func()) float64 {
			before := used()

			for range repeats {
				read()
			}

			return 1000 * (used() - before).Seconds() / float64(repeats)
		}

		var ratios, times []float64

		for turn := range turns {
			times = append(times, milliseconds(readOld))
			ratios = append(ratios, times[turn]/milliseconds(readYoung))
		}

		b.ReportMetric(slices.Sorted(slices.Values(ratios))[turns/2], name+"-ratio")
		b.ReportMetric(slices.Sorted(slices.Values(times))[turns/2], name+"-cpu-ms")
	}

	compare("history", 50, young.historyReader(), old.historyReader())
	compare("search", 50, young.orderSearcher(), old.orderSearcher())

	if *payingBinary != "" {
		compare("payout", 1, young.payoutPlanner(), old.payoutPlanner())
	}
}

// openOnChain founds the vault on the model, with the entries of the home.
func (h *benchHome) openOnChain() {
	ctx := h.t.Context()
	payer := solana.PrivateKey(seedKey("bank", 0))

	endpoint := rpc.New(h.chain.URL())
	defer endpoint.Close()

	w := wallet.New(wallet.Config{RPC: endpoint, Addresses: chain.Addresses(h.file), SignAgain: true})
	h.must(w.Airdrop(ctx, 1000*solana.LAMPORTS_PER_SOL, payer.PublicKey()))
	h.must(w.CreateMintBy(ctx, payer, solana.PrivateKey(seedKey("mint", 0)), h.file.Mints[0].Decimals))
	h.must(w.CreateVaultBy(ctx, payer, chain.Founding(h.file)), w.AddPurseBy(ctx, payer, h.mint))

	var owners []intent.Key

	h.must(h.nodes[1].status.Status().State.AllEntries(func(e ledger.Entry) bool {
		owners = append(owners, e.Owner)

		return true
	}))

	for _, some := range [][]intent.Key{{h.shop}, {publicOf(seedKey("wallet", 1))}, owners} { // Two keep their numbers.
		_, err := w.OpenEntriesBy(ctx, payer, h.mint, some)
		h.must(err)
	}
}

// payoutPlanner returns a function with which the shop plans a payout of one row, each time in a new home. The home's
// node decides no heights, so that is a dry run.
func (h *benchHome) payoutPlanner() func() {
	h.openOnChain()

	dir := h.t.TempDir()
	key, err := json.Marshal([ed25519.PrivateKeySize]byte(seedKey("wallet", 0)))
	h.must(err)

	for name, content := range map[string][]byte{
		"key.json": key, "network.json": h.file.JSON(),
		"one.csv": []byte(h.names.Replace("address,amount,reference\n{collector},0.001,INV-1\n")),
	} {
		h.must(os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}

	return func() {
		cmd := exec.CommandContext(h.t.Context(), *payingBinary, "payout", "one.csv", "--dry-run", "--key=key.json",
			"--network=network.json", "--rpc="+h.chain.URL(), "--node=http://"+h.nodes[1].api.Addr().String())
		cmd.Dir = dir
		cmd.Env = []string{"HOME=" + dir, "PARADOX_HOME=" + h.t.TempDir()}

		if out, err := cmd.CombinedOutput(); err != nil {
			h.t.Fatalf("got %v, want a plan:\n%s", err, out)
		}

		h.commands += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
}

// reportMigration starts the node, and measures that and the filling of its indexes. The second time includes the
// check of all heights that follows every start.
func (h *readHome) reportMigration(b *testing.B, m *meter.Meter) {
	b.Helper()

	h.longWait = 20 * time.Minute
	before := m.Used(b)
	n := h.run(func(*Node) {})
	started := m.Used(b)

	h.awaitIndexed(h.vault.Cut().Number)
	h.must(n.records.MergeIndex(b.Context()))
	b.ReportMetric((started - before).Seconds(), "start-cpu-s")
	b.ReportMetric((m.Used(b) - started).Seconds(), "migration-cpu-s")
	h.must(n.records.Verify(b.Context())) // The node's own check began earlier, and is over after this one.

	size := func(bucket, prefix string) (bytes float64) {
		h.must(n.store.Peek(func(r storage.Reader) error {
			return r.Scan(bucket, storage.Range{Prefix: []byte(prefix)}, func(key, value []byte) bool {
				bytes += float64(len(key) + len(value))

				return true
			})
		}))

		return bytes
	}

	b.ReportMetric(size("book", "N")/float64(*oldSize), "B/payment")
	b.ReportMetric(size("eventindex", "")/float64(h.vault.Cut().Number), "B/event")
}

// historyReader returns a function that reads the shop's whole history in one request.
func (h *readHome) historyReader() func() {
	return func() {
		var page wire.History

		_, body := h.get("/api/wallets/{key}/history")
		if err := json.Unmarshal(body, &page); err != nil || len(page.History) != 3 || page.Next != "" {
			h.t.Fatalf("got %s, %v, want three rows and no cursor", body, err)
		}
	}
}

// orderSearcher returns a function that finds and verifies the payment of the shop's order.
func (h *readHome) orderSearcher() func() {
	c := h.dial(1)

	return func() {
		found := 0

		for _, err := range c.Payments(h.t.Context(), h.file, h.shop, "order") {
			h.must(err)

			found++
		}

		if found != 1 {
			h.t.Fatalf("got %d payments, want 1", found)
		}
	}
}
