package cli

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// refound founds the counter's vault with a changed network file.
func (c *counter) refound() {
	c.t.Helper()
	c.write("network.json", string(c.file.JSON()), 0o600)
	c.client = wallet.New(wallet.Config{RPC: rpc.New(c.net.URL()), Addresses: chain.Addresses(c.file)})
	c.found()
	c.lamports()
}

func TestPlainSOLIsDepositedAndWithdrawn(t *testing.T) {
	t.Parallel()

	c := newCounter(t)
	sol := intent.Key(solana.WrappedSol)
	c.file.Mints = []intent.Mint{{Mint: sol, Symbol: "SOL", Decimals: 9}}
	c.refound()
	has := func(step string, least, wrapped uint64) {
		t.Helper()
		lamports, err := c.client.Lamports(t.Context(), solana.PublicKey(c.me))
		c.good(err)
		tokens, err := c.client.TokenBalance(t.Context(), solana.PublicKey(c.me), sol)
		c.good(err)
		if lamports < least || lamports > least+10_000_000 || tokens != wrapped {
			t.Errorf("%s: got %d lamports and %d wrapped, want a little over %d and %d", step, lamports, tokens, least, wrapped)
		}
	}

	c.wallet(1, "has 1 SOL, and the deposit needs 1.00", "deposit", "1", "SOL", "-y")
	c.wallet(0, "wraps    0.5 SOL", "deposit", "0.5", "SOL", "-y")
	has("after the deposit", 490_000_000, 0)

	c.wallet(0, "", "request", "0.1", "SOL", "-y")
	c.wallet(0, "withdrew 0.1 SOL to token account", "withdraw", "SOL", "--wait", "-y", "--keep-wrapped")
	has("with --keep-wrapped", 490_000_000, 100_000_000)

	c.wallet(0, "", "request", "0.2", "SOL", "-y")
	c.wallet(0, "withdrew 0.2 SOL to the wallet as SOL", "withdraw", "SOL", "--wait", "-y")
	has("after the withdrawal", 790_000_000, 0)

	c.wallet(0, "closed entry", "close", "SOL", "--wait", "-y")
	has("after the closing", 990_000_000, 0)
}

func TestARequestShowsItsWaitAndTheCapOnItsFee(t *testing.T) {
	c := newCounter(t)
	c.file.WithdrawDelay, c.file.Params.MaxWait = 3600, 600_000
	c.refound()
	c.tokens(5_000_000)
	c.wallet(0, "up to 0.0001 SOL for priority", "deposit", "5", "TUSD", "-y")
	c.wallet(2, "give it in SOL", "request", "1", "TUSD", "-y", "--max-priority-fee", "5000")
	c.wallet(0, "up to 0.002 SOL for priority", "request", "1", "TUSD", "-y", "--max-priority-fee", "0.002")
	c.wallet(1, "while the network runs", "withdraw", "TUSD", "-y")

	var got transferView
	said := c.wallet(0, "", "request", "1", "TUSD", "-y", "--json", "--max-priority-fee", "0")
	c.good(json.Unmarshal([]byte(said), &got))
	if wait := 3600 - (got.Time - got.Expected); wait != 604 {
		t.Errorf("got a wait of %d s, want 604: max_wait_ms, a view, the gap and the cut margin", wait)
	}
}

func TestADepositThatNoEndpointTookIsNotCalledSent(t *testing.T) {
	c := newCounter(t)
	c.refound()
	c.tokens(5_000_000)
	c.wallet(0, "", "deposit", "1", "TUSD", "-y")
	proxy, err := rpctest.Start(c.net.URL())
	c.good(err)
	defer proxy.Close()

	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	proxy.Set(rpctest.Faults{Rewrite: func(method string, answer []byte) []byte {
		if method == "getSignatureStatuses" {
			giveUp()
		}
		return answer
	}, Methods: []string{"sendTransaction"}, Refuse: 1, Refusal: rpctest.PublicLimit(), RetryAfter: time.Minute})

	c.ctx = ctx
	said := c.wallet(3, "was not sent", "deposit", "1", "TUSD", "-y", "--rpc", proxy.URL())
	if strings.Contains(said, "may still arrive") {
		t.Errorf("got %q, want no word of a transaction that may arrive", said)
	}
}
