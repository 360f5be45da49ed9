package cli

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/node/keys"
)

// TestVaultDeploy deploys the program on a cluster that lacks it, and finds it again.
func TestVaultDeploy(t *testing.T) {
	needs.SVM(t)
	t.Parallel()

	s := newShell(t)
	machine, err := svm.Start(context.WithoutCancel(t.Context()), svm.Config{Dir: "../program/svm", SlotTime: 10 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	defer machine.Close()

	payer, file := seeded('d'), filepath.Join(t.TempDir(), "payer.json")
	if err := keys.WriteSolana(file, []byte(payer)); err != nil {
		t.Fatal(err)
	}
	deploy := func(code int, says string, more ...string) string {
		t.Helper()
		return s.expect(code, says, append([]string{"vault", "deploy", "--key", file, "--rpc", machine.URL()}, more...)...)
	}

	deploy(exitFailed, "has 0 SOL and needs", "--yes")
	_, _, said := s.run("vault", "deploy", "--key", file, "--rpc", machine.URL(), "--yes")
	client := rpc.New(machine.URL())
	defer client.Close()
	faucet := wallet.New(wallet.Config{RPC: client})
	if err := faucet.Airdrop(t.Context(), namedSOL(t, said), payer.PublicKey()); err != nil {
		t.Fatal(err)
	}

	// The endpoint fails once the buffer is open.
	var hasLanded atomic.Bool

	failing := proxyOf(t, machine.URL(), rpctest.Faults{Rewrite: func(method string, answer []byte) []byte {
		if method == "sendTransaction" && hasLanded.Load() {
			return []byte(`{"jsonrpc":"2.0","id":1,"error":{"code":-32602,"message":"not now"}}`)
		}

		if method == "getSignatureStatuses" && strings.Contains(string(answer), `"confirmationStatus"`) {
			hasLanded.Store(true)
		}

		return answer
	}})
	s.expect(exitFailed, "already landed: transaction", "vault", "deploy", "--key", file, "--rpc", failing.URL(), "--yes")

	first := deploy(0, `"code_hash"`, "--yes", "--json")
	if again := deploy(0, `"program"`, "--json"); again != first {
		t.Errorf("deployed twice: got %s, want %s, as before", again, first)
	}
}

// Ctrl-C is not told as a timeout.
func TestAnInterruptedDeploymentDidNotGiveUp(t *testing.T) {
	s := newShell(t)
	ctx, interrupt := context.WithCancel(t.Context())
	s.ctx = ctx
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if strings.Contains(string(body), "getGenesisHash") {
			fmt.Fprintf(w, `{"jsonrpc":"2.0","id":1,"result":%q}`, solana.Hash{1})
			return
		}
		interrupt()
		<-r.Context().Done()
	}))
	defer endpoint.Close()

	file := filepath.Join(t.TempDir(), "payer.json")
	if err := keys.WriteSolana(file, []byte(seeded('d'))); err != nil {
		t.Fatal(err)
	}
	code, out, err := s.run("vault", "deploy", "--key", file, "--rpc", endpoint.URL, "--yes")
	if code == 0 || strings.Contains(out+err, "gave up") {
		t.Errorf("got exit %d and %q, want an error that does not speak of a timeout", code, out+err)
	}
}
