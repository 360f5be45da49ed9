package cli

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
)

// downloads has the size of the answer to each different request, so that the number of polls does not count.
type downloads struct {
	mu    sync.Mutex
	sizes map[string]int
}

// proxy returns the address of a proxy that notes the answers of a node or of an RPC endpoint.
func (d *downloads) proxy(t *testing.T, address string) string {
	t.Helper()

	target, _ := url.Parse(address)
	forward := httputil.NewSingleHostReverseProxy(target)

	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var call struct{ Method, Params any }

		body, _ := io.ReadAll(r.Body)
		_ = json.Unmarshal(body, &call)
		r.Body = io.NopCloser(bytes.NewReader(body))
		r.Header.Del("Accept-Encoding")

		answer := httptest.NewRecorder()
		forward.ServeHTTP(answer, r)

		if !strings.Contains("sendTransaction getSignatureStatuses", fmt.Sprint(call.Method)) { // A race sends copies.
			d.mu.Lock()
			d.sizes[fmt.Sprint(r.URL, call)] = answer.Body.Len()
			d.mu.Unlock()
		}

		maps.Copy(w.Header(), answer.Header())
		w.WriteHeader(answer.Code)

		_, _ = answer.Body.WriteTo(w)
	}))
	t.Cleanup(s.Close)

	return s.URL
}

type downloadCost struct{ requests, bytes int }

// take returns the cost since the last call.
func (d *downloads) take() (cost downloadCost) {
	d.mu.Lock()
	defer d.mu.Unlock()

	for _, size := range d.sizes {
		cost.requests++
		cost.bytes += size
	}

	clear(d.sizes)

	return cost
}

// openStrangers opens entries until so many strangers have one.
func (n *payingNetwork) openStrangers(count int) {
	endpoint := rpc.New(n.file.RPC[0])
	defer endpoint.Close()

	owners := make([]intent.Key, count)
	for i := range owners {
		owners[i] = publicOf(keyOfName(fmt.Sprint("stranger ", i)))
	}

	payer := solana.PrivateKey(keyOfName("opener"))
	w := wallet.New(wallet.Config{RPC: endpoint, Addresses: chain.Addresses(n.file)})
	n.good(w.Airdrop(n.t.Context(), 10*solana.LAMPORTS_PER_SOL, payer.PublicKey()))

	_, err := w.OpenEntriesBy(n.t.Context(), payer, n.file.Mints[0].Mint, owners)
	n.good(err)
}

// issueInHeights has a wallet issue ten items to itself in each of some heights.
func (n *payingNetwork) issueInHeights(key ed25519.PrivateKey, heights int) {
	owner := publicOf(key)
	net := n.file.Intents()
	floor := func() uint64 {
		nonces, err := n.node.Nonce(n.t.Context(), owner, owner)
		n.good(err)

		return nonces.Floor
	}

	n.await("the issuer has an entry", func() bool {
		w, err := n.node.Wallet(n.t.Context(), owner)

		return err == nil && len(w.Entries) > 0
	})

	for range heights {
		var list []*intent.Signed

		nonce := floor()
		now := time.Now().Unix()

		for range 10 {
			nonce++

			signed, err := intent.Sign(key, net, intent.Intent{
				Network: net.Hash, Kind: intent.Issue, From: owner, To: &owner, Item: fmt.Sprintf("%s/i%d", owner, nonce),
				Nonce: nonce, Created: now, Expires: now + 600,
			})
			n.good(err)

			list = append(list, signed)
		}

		_, err := n.node.Submit(n.t.Context(), list)
		n.good(err)
		n.await("the items are issued", func() bool { return floor() == nonce })
	}
}

// unmeasuredCommands has the fields of walletCmd whose cost may grow or is that of another, each with the reason.
func unmeasuredCommands() map[string]string {
	return map[string]string{
		"New":         "it reads nothing",
		"Address":     "it reads nothing",
		"Fund":        "it asks a faucet",
		"Move":        "it reads as balance, withdraw and deposit do, and asks Solana for the wallet's own items",
		"Close":       "it reads as withdraw does",
		"ReceiveOnly": "it reads as request does",
		"Delegate":    "it reads as balance does",
	}
}

// A home's first command after strangers have come reads their entries or transactions once, and is not measured.
func TestACommandCostsWhatItShows(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	n := newPayingNetwork(t)
	n.must("testnet", "fund", n.treasury.String(), "--home", filepath.Dir(n.home))

	d := &downloads{sizes: map[string]int{}}
	endpoint := "--rpc=" + d.proxy(t, n.file.RPC[0])
	node := "--node=" + d.proxy(t, n.node.Address())
	payee := publicOf(keyOfName("stranger 0")).String()
	collector := keyOfName("stranger 1")
	costs := map[string][]downloadCost{}

	for _, size := range []int{50, 500} {
		n.openStrangers(size)
		n.issueInHeights(collector, size/20)
		n.must("wallet", "balance", endpoint)
		n.must("wallet", "history", endpoint)
		d.take()

		var rows []string
		for i := range 12 {
			rows = append(rows, fmt.Sprintf("%s,0.0%d1,M-%[2]d-%d", publicOf(keyOfName(fmt.Sprint("stranger ", 2+i))), size, i))
		}

		for _, args := range [][]string{
			{"wallet", "history", endpoint},
			{"wallet", "balance", endpoint},
			{"wallet", "deposit", "1", "TUSD", "--yes", endpoint},
			{"wallet", "request", "1", "TUSD", "--yes", endpoint},
			{"wallet", "cancel", "TUSD", "--yes", endpoint},
			{"wallet", "withdraw", "1", "TUSD", "--wait", "--yes", endpoint},
			{"wallet", "open", payeeOf(fmt.Sprint("new ", size)).String(), "TUSD", "--yes", endpoint},
			{"payout", "--dry-run", n.sheet("many.csv", rows...), endpoint, node},
			{"payout", "--yes", n.sheet("one.csv", fmt.Sprintf("%s,0.0%d1,P-%[2]d", payee, size)), endpoint, node},
			{"intent", "pay", "2", "TUSD", payee, "--yes", fmt.Sprint("--reference=INV-", size), node},
		} {
			n.must(args...)

			name := strings.Join(args[:2], " ")
			costs[name] = append(costs[name], d.take())
		}
	}

	for name, c := range costs {
		t.Logf("%s: %v", name, c)

		// The margins allow for a height that settles meanwhile. The 450 more entries have 65 kB.
		if c[1].requests > c[0].requests+20 || c[1].bytes > c[0].bytes+30_000 {
			t.Errorf("%s: got %+v at ten times the wallets, heights and items, want about %+v", name, c[1], c[0])
		}
	}

	for field := range reflect.TypeFor[walletCmd]().Fields() {
		if costs["wallet "+strings.ToLower(field.Name)] == nil && unmeasuredCommands()[field.Name] == "" {
			t.Errorf("wallet %s: got no measurement, want one or a reason", field.Name)
		}
	}
}
