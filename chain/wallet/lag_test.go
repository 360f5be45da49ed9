package wallet_test

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/localnet"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// A lagging is a world whose client reaches the cluster through a proxy.
type lagging struct {
	*world

	t       *testing.T
	cluster *localnet.Server
	proxy   *rpctest.Proxy
	through *rpc.Client
	direct  *wallet.Client // direct bypasses the proxy.
}

func addressesOf(f *vault.Founding) vault.Addresses {
	program := localnet.DefaultVaultProgram()

	return vault.NewAddresses(intent.Key(program), f.Hash(program))
}

func newLagging(t *testing.T) *lagging {
	t.Helper()
	t.Parallel()

	cluster, client := start(t)
	proxy, err := rpctest.Start(cluster.URL())
	must(t, err)

	l := &lagging{world: newWorldAt(t, client), t: t, cluster: cluster, proxy: proxy, through: rpc.New(proxy.URL())}

	t.Cleanup(func() { must(t, errors.Join(l.through.Close(), proxy.Close())) })

	l.direct = l.client
	l.client = l.over(l.through)

	return l
}

// over returns a new client that soon gives up on an endpoint that stays behind.
func (l *lagging) over(endpoint chain.Client) *wallet.Client {
	return wallet.New(wallet.Config{RPC: endpoint, Addresses: l.at, MaxLag: 200 * time.Millisecond})
}

func strangers(n uint64) (owners []intent.Key) {
	for i := range n {
		owners = append(owners, intent.Key(key(1000+i).PublicKey()))
	}

	return owners
}

// wantOpened checks the number of entries besides that of the fees.
func (l *lagging) wantOpened(want int) {
	l.t.Helper()
	l.cluster.SetFaults(localnet.Faults{})
	must(l.t, l.cluster.Advance(2))

	if all, err := l.direct.Entries(l.t.Context(), l.mint); err != nil || len(all)-1 != want {
		l.t.Errorf("got %d entries, %v, want %d", len(all)-1, err, want)
	}
}

func TestEntriesAreOpenedOnceWhileAccountsLag(t *testing.T) {
	l := newLagging(t)
	l.cluster.SetFaults(localnet.Faults{StaleAccounts: 100})

	if of, err := l.direct.OpenEntriesBy(t.Context(), l.owner, l.mint, strangers(10)); err != nil || len(of) != 10 {
		t.Errorf("got %d numbers, %v, want 10", len(of), err)
	}

	l.wantOpened(10)
}

func TestNoLagIsLongEnoughForASecondOpening(t *testing.T) {
	l := newLagging(t)
	notes := t.TempDir()
	slot := regexp.MustCompile(`"result":\d+`)

	// The server of the accounts also names the slot, so only the notes know of the first opening.
	l.proxy.Set(rpctest.Faults{AccountLag: time.Hour, Rewrite: func(method string, answer []byte) []byte {
		if method == "getSlot" {
			return slot.ReplaceAll(answer, []byte(`"result":1`))
		}

		return answer
	}})

	for _, want := range []error{wallet.ErrOpenedUnseen, wallet.ErrStale} {
		_, err := l.over(l.through).Remembering(notes).OpenEntriesBy(t.Context(), l.owner, l.mint, strangers(3))
		if !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}

	l.wantOpened(3)
}

func TestAnOpeningIsNotRepeatedForAnEndpointThatMisdatesItsAccounts(t *testing.T) {
	l := newLagging(t)
	slot := regexp.MustCompile(`"slot":\d+`)

	l.proxy.Set(rpctest.Faults{AccountLag: time.Hour, Rewrite: func(method string, answer []byte) []byte {
		if method == "getMultipleAccounts" {
			return slot.ReplaceAll(answer, []byte(`"slot":1000000000`))
		}

		return answer
	}})

	_, err := l.client.OpenEntriesBy(t.Context(), l.owner, l.mint, strangers(3))
	if !errors.Is(err, wallet.ErrOpenedUnseen) {
		t.Errorf("got %v, want %v", err, wallet.ErrOpenedUnseen)
	}

	l.wantOpened(3)
}

func TestAnOpeningThatOnlyTheSecondEndpointShowsIsNotRepeated(t *testing.T) {
	l := newLagging(t)
	l.proxy.Set(rpctest.Faults{Stale: true})

	pool, err := endpoints.New(t.Context(), endpoints.Config{Endpoints: []string{l.proxy.URL(), l.cluster.URL()}})
	must(t, err)

	defer pool.Close()

	client := wallet.New(wallet.Config{RPC: pool, Addresses: l.at})
	ctx, err := client.Current(t.Context()) // The first endpoint keeps these answers.
	must(t, err)
	_, err = client.Entries(ctx, l.mint)
	must(t, err)

	for _, c := range []*wallet.Client{l.direct, client} {
		_, err := c.OpenEntriesBy(t.Context(), l.owner, l.mint, strangers(3))
		must(t, err)
	}

	l.wantOpened(3)
}

// withSecond returns a client that has the proxy and another one, in this order or the reverse.
func (l *lagging) withSecond(isPreferred bool) (*wallet.Client, *rpctest.Proxy) {
	second, err := rpctest.Start(l.cluster.URL())
	must(l.t, err)

	urls := []string{l.proxy.URL(), second.URL()}
	if isPreferred {
		slices.Reverse(urls)
	}

	pool, err := endpoints.New(l.t.Context(), endpoints.Config{Endpoints: urls})
	must(l.t, err)
	l.t.Cleanup(func() { must(l.t, errors.Join(pool.Close(), second.Close())) })

	return wallet.New(wallet.Config{RPC: pool, Addresses: l.at, MaxLag: 3 * time.Second}), second
}

func TestASquadThatOnlyTheSecondEndpointShowsIsRefused(t *testing.T) {
	l := newLagging(t)
	settings, _, accounts := rpctest.Squad()
	address := intent.Key(settings)
	client, second := l.withSecond(false)

	l.proxy.Set(rpctest.Faults{AccountLag: time.Hour})

	_, err := client.CheckSigners(t.Context(), []intent.Key{address}) // The first endpoint keeps this answer.
	must(t, err)
	must(t, l.cluster.Advance(2))
	second.Set(rpctest.Faults{Accounts: accounts})

	unfit, err := client.CheckSigners(t.Context(), []intent.Key{address})
	if err != nil || !wallet.LosesFunds(unfit[address]) {
		t.Errorf("got %v, %v, want the refusal of a Squad", unfit, err)
	}
}

func TestAStaleSecondEndpointDoesNotRenewReceiveOnly(t *testing.T) {
	l := newLagging(t)
	me := intent.Key(l.owner.PublicKey())
	client, _ := l.withSecond(true)

	of, err := client.OpenEntriesBy(t.Context(), l.owner, l.mint, []intent.Key{me})
	must(t, err)

	ctx := wallet.Begin(t.Context())
	must(t, client.RequestBy(ctx, nil, l.mint, l.owner, of[me], vault.ReceiveOnly))
	l.proxy.Set(rpctest.Faults{AccountLag: time.Hour})

	// The lagging endpoint keeps these answers, in each form of the request.
	for _, ctx := range []context.Context{ctx, t.Context()} {
		_, err = l.client.EntryAt(ctx, l.mint, of[me])
		must(t, err)
		_, err = l.client.Entries(ctx, l.mint)
		must(t, err)
	}

	must(t, l.cluster.Advance(2))
	must(t, client.CancelBy(ctx, nil, l.mint, l.owner, of[me]))

	if got, err := client.RenewalOf(ctx, l.mint, of[me]); !errors.Is(err, wallet.ErrStale) {
		t.Errorf("while it lags: got a renewal of %d, %v, want %v", got, err, wallet.ErrStale)
	}

	l.proxy.Set(rpctest.Faults{})

	if got, err := client.RenewalOf(ctx, l.mint, of[me]); got != 0 || err != nil {
		t.Errorf("once it has caught up: got a renewal of %d, %v, want none", got, err)
	}
}

// A rejecting endpoint answers some sends itself, with the error that reject returns.
type rejecting struct {
	chain.Client

	sends  atomic.Int32
	reject func(send int32, o rpc.TransactionOpts) error
}

func (r *rejecting) SendRawTransactionWithOpts(
	ctx context.Context, raw []byte, o rpc.TransactionOpts,
) (solana.Signature, error) {
	if err := r.reject(r.sends.Add(1), o); err != nil {
		return solana.Signature{}, err
	}

	return r.Client.SendRawTransactionWithOpts(ctx, raw, o)
}

func failedSimulation(code vault.Code) error {
	data := map[string]any{"InstructionError": []any{0.0, map[string]any{"Custom": float64(code)}}}

	return &jsonrpc.RPCError{Code: -32002, Message: "Transaction simulation failed", Data: data}
}

func TestARefusedOpeningDoesNotRepeatThoseBesideIt(t *testing.T) {
	l := newLagging(t)
	l.cluster.SetFaults(localnet.Faults{Stale: 40}) // The others are not confirmed when the refusal arrives.

	endpoint := &rejecting{Client: l.through, reject: func(send int32, _ rpc.TransactionOpts) error {
		if send == 2 {
			return failedSimulation(vault.BadPage)
		}

		return nil
	}}

	must(t, l.cluster.Advance(50))

	client := wallet.New(wallet.Config{RPC: endpoint, Addresses: l.at})
	_, err := client.OpenEntriesBy(t.Context(), l.owner, l.mint, strangers(70))
	must(t, err)
	l.wantOpened(70)
}

func TestASimulationThatLacksTheLastTransactionRejectsNothing(t *testing.T) {
	l := newLagging(t)
	me := intent.Key(l.owner.PublicKey())

	client := l.over(&rejecting{Client: l.through, reject: func(send int32, o rpc.TransactionOpts) error {
		switch {
		case send == 1 || send > 3:
			return nil
		case o.MinContextSlot != nil:
			return &jsonrpc.RPCError{Code: -32016, Message: "Minimum context slot has not been reached"}
		default:
			return failedSimulation(vault.BadPage)
		}
	}})

	of, err := client.OpenEntriesBy(t.Context(), l.owner, l.mint, []intent.Key{me})
	must(t, err)
	must(t, client.DepositBy(t.Context(), nil, l.mint, l.owner, of[me], 10))

	if a, err := client.Account(t.Context(), me, l.mint); err != nil || a.Entry.Available != 10 {
		t.Errorf("got %+v, %v, want 10 in the entry", a, err)
	}
}

func TestTheWaitForASlotBelongsToOneOperation(t *testing.T) {
	l := newLagging(t)
	l.proxy.Set(rpctest.Faults{AccountLag: time.Hour})

	_, _, err := l.client.Vault(t.Context())
	must(t, err)

	ctx := wallet.Begin(t.Context())
	must(t, l.client.Airdrop(ctx, solana.LAMPORTS_PER_SOL, key(9).PublicKey()))

	_, _, err = l.client.Vault(ctx)
	if err = wallet.WithLanded(ctx, err); !errors.Is(err, wallet.ErrStale) ||
		!strings.Contains(err.Error(), wallet.LastLanded(ctx).String()) {
		t.Errorf("the operation that has sent: got %v, want %v with its transaction", err, wallet.ErrStale)
	}

	if _, _, err := l.client.Vault(t.Context()); err != nil {
		t.Errorf("another call: got %v, want no error", err)
	}
}

func TestARequestSeemsToStandOnlyAfterASecondRead(t *testing.T) {
	l := newLagging(t)
	me := intent.Key(l.owner.PublicKey())

	of, err := l.direct.OpenEntriesBy(t.Context(), l.owner, l.mint, []intent.Key{me})
	must(t, err)
	must(t, l.direct.RequestBy(t.Context(), nil, l.mint, l.owner, of[me], 5))

	old, err := l.direct.EntryAt(t.Context(), l.mint, of[me])
	must(t, err)
	must(t, l.direct.CancelBy(t.Context(), nil, l.mint, l.owner, of[me]))
	l.cluster.SetFaults(localnet.Faults{Stale: 100}) // The endpoint's own slot lags too.

	if e, err := l.client.EntryToRequest(t.Context(), l.mint, old, 5); err != nil || e.Requested != 0 {
		t.Errorf("got %+v, %v, want the entry without its request", e, err)
	}

	l.proxy.Set(rpctest.Faults{Stale: true}) // It keeps its next answers, for the entry and for its page.
	_, err = l.client.EntryAt(t.Context(), l.mint, of[me])
	must(t, err)
	_, err = l.client.Entries(t.Context(), l.mint)
	must(t, err)

	if _, err := l.client.EntryToRequest(t.Context(), l.mint, old, 5); !errors.Is(err, wallet.ErrStale) {
		t.Errorf("at a halted endpoint: got %v, want %v", err, wallet.ErrStale)
	}
}

func TestAnotherPayerOfTheSameHomeDoesNotRepeatAnOpening(t *testing.T) {
	l := newLagging(t)
	notes := t.TempDir()
	must(t, l.direct.Airdrop(t.Context(), solana.LAMPORTS_PER_SOL, key(9).PublicKey()))

	slot := regexp.MustCompile(`"result":\d+`)

	l.proxy.Set(rpctest.Faults{AccountLag: time.Hour, Rewrite: func(method string, answer []byte) []byte {
		if method == "getSlot" {
			return slot.ReplaceAll(answer, []byte(`"result":1`))
		}

		return answer
	}})

	for _, payer := range []solana.PrivateKey{l.owner, key(9)} {
		_, err := l.over(l.through).Remembering(notes).OpenEntriesBy(t.Context(), payer, l.mint, strangers(3))
		if !errors.Is(err, wallet.ErrStale) {
			t.Errorf("got %v, want %v", err, wallet.ErrStale)
		}
	}

	l.wantOpened(3)
}
