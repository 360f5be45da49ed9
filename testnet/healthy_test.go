package testnet

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/memnet"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/node"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/setup"
	"github.com/phantom-paradox/paradox/wire"
)

// wholeDay is set by make testnet-day.
var wholeDay = flag.Bool("whole-day", false, "run each kind of testnet for a day, instead of one for half an hour")

// healthyMinutes returns how long a testnet runs. The slowest check needs 25 minutes for its first finding.
func healthyMinutes() int {
	if *wholeDay {
		return 24 * 60
	}

	return 30
}

// TestEachKindOfTestnetStaysHealthy founds testnets of one member, and runs the node and the model of Solana on a fake
// clock. It pays every ten minutes, and reads the node's health every minute.
func TestEachKindOfTestnetStaysHealthy(t *testing.T) {
	needs.Time(t)

	for name, o := range map[string]Options{
		"plain":           {},
		"window":          {Window: 5 * time.Second},
		"long window":     {Window: 90 * time.Second, PromptSessions: true},
		"solana":          {Pace: Solana},
		"public":          {Pace: Alpenglow, Window: 10 * time.Second, PromptSessions: true},
		"towerbft":        {Pace: TowerBFT},
		"founding":        {Pace: Solana, FoundingParams: true},
		"founding window": {Pace: TowerBFT, FoundingParams: true, Window: 5 * time.Second},
	} {
		if !*wholeDay && name != "window" {
			continue
		}

		t.Run(name, func(t *testing.T) {
			o.Members, o.Now, o.Out = 1, time.Now, io.Discard

			r := &running{home: t.TempDir(), o: o, screen: newScreen(&o)}
			must(t, r.plan(t.Context()))
			synctest.Test(t, func(t *testing.T) { staysHealthy(t, r) })
		})
	}
}

func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

func staysHealthy(t *testing.T, r *running) {
	t.Helper()

	ctx := memnet.With(t.Context(), &memnet.Network{})
	foundInMemory(ctx, t, r)
	ask := runMemberInMemory(ctx, t, r)

	var payments uint64

	for minute := 1; minute <= healthyMinutes(); minute++ {
		time.Sleep(time.Minute)

		var health wire.Health

		ask("/health", nil, &health)

		for _, c := range health.Checks {
			if c.Status != wire.Healthy && c.Name != "disk" { // The free space is this machine's.
				t.Fatalf("after %d minutes: got %+v, want every check healthy", minute, c)
			}
		}

		if minute%10 == 1 {
			payments++
			ask("/api/intents", paymentOf(t, r, payments), new(any))
		}
	}

	var activity wire.Activity
	if ask("/api/activity", nil, &activity); activity.Intents != payments {
		t.Errorf("got %d settled intents, want %d", activity.Intents, payments)
	}
}

// foundInMemory is running.found for a chain whose connections are in memory.
func foundInMemory(ctx context.Context, t *testing.T, r *running) {
	t.Helper()

	var err error

	r.chain, err = r.startChain(context.WithoutCancel(ctx))
	must(t, err)
	t.Cleanup(func() { must(t, r.chain.Close()) })

	r.settings.RPC = strings.TrimPrefix(r.chain.URL(), "http://")
	members, wallets, err := makeKeys(r.home, r.settings)
	must(t, err)
	g, err := r.ground(ctx, nil)
	must(t, err)
	r.file, err = makeNetwork(r.home, r.settings, members, wallets, g, time.Now())
	must(t, err)
	must(t, setup.InitVoteLog(r.nodeHome(&r.settings.Nodes[0]), members[0].Key))

	pool, err := endpoints.New(ctx, endpoints.Config{Endpoints: r.file.RPC, Genesis: r.chain.GenesisHash()})
	must(t, err)
	payers, err := feePayers(r)
	must(t, err)

	r.bank = newBank(r.file, wallets, r.settings.wallets())
	r.bank.client = wallet.New(wallet.Config{RPC: pool, Addresses: chain.Addresses(r.file), SignAgain: true})
	err = r.bank.found(ctx, r.settings.wallets(), []solana.PublicKey{solana.PublicKey(payers[0])}, r.screen.say)
	must(t, errors.Join(err, pool.Close()))
}

// runMemberInMemory starts the member with its own settings. It returns a function that asks its API.
func runMemberInMemory(ctx context.Context, t *testing.T, r *running) func(path string, body []byte, answer any) {
	t.Helper()

	c, err := config.Load(config.Sources{Flags: map[string]any{"home": r.nodeHome(&r.settings.Nodes[0])}})
	must(t, err)

	c.P2P.Listen, c.Admin.Listen = nil, ""
	parts, err := setup.NodeConfig(&c.Config, "test", io.Discard, nil)
	must(t, err)

	// Ports in memory are numbered in their order, so the API gets the one after this.
	last, err := memnet.From(ctx).Listen(ctx, "")
	must(t, err)

	address := fmt.Sprint("http://127.0.0.1:", last.Addr().(*net.TCPAddr).Port+1)
	n, err := node.New(ctx, parts)
	must(t, err)

	done := make(chan error)
	go func() { done <- n.Run(ctx) }()

	t.Cleanup(func() { must(t, errors.Join(<-done, n.Close())) })

	client := http.Client{Transport: &http.Transport{DialContext: memnet.From(ctx).Dialer(0), DisableKeepAlives: true}}

	return func(path string, body []byte, answer any) {
		method := http.MethodGet
		if body != nil {
			method = http.MethodPost
		}

		request, err := http.NewRequestWithContext(ctx, method, address+path, bytes.NewReader(body))
		must(t, err)
		request.Header.Set("Content-Type", "application/json")
		response, err := client.Do(request)
		must(t, err)
		must(t, errors.Join(json.NewDecoder(response.Body).Decode(answer), response.Body.Close()))
	}
}

// paymentOf returns the JSON of a payment between two of the testnet's traders.
func paymentOf(t *testing.T, r *running, nonce uint64) []byte {
	t.Helper()

	traders, now := r.settings.wallets().Funded(), time.Now().Unix()
	signed, err := intent.Sign(traders[0].Key, r.file.Intents(), intent.Intent{
		Kind: intent.Pay, From: traders[0].Public(), To: new(traders[1].Public()), Mint: &r.file.Mints[0].Mint,
		Amount: 10_000, Fee: feeBps, Nonce: nonce, Created: now, Expires: now + 600,
	})
	must(t, err)

	text, err := signed.JSON(r.file.Intents())
	must(t, err)

	return text
}
