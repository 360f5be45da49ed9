package wallet_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
)

// forget answers as an endpoint does that has restarted from a snapshot.
func (m *moody) forget(method string, _ func()) string {
	if method == "getSignatureStatuses" {
		return noStatus(m.cluster.Slot())
	}
	return ""
}

// withSecond returns a client that prefers the moody endpoint, and its second endpoint.
func (m *moody) withSecond() (*wallet.Client, *rpctest.Proxy) {
	first := httptest.NewServer(m)
	second, err := rpctest.Start(m.cluster.URL())
	must(m.t, err)
	pool, err := endpoints.New(m.t.Context(), endpoints.Config{Endpoints: []string{first.URL, second.URL()}})
	must(m.t, err)
	m.t.Cleanup(func() {
		must(m.t, errors.Join(pool.Close(), second.Close()))
		first.Close()
	})
	return wallet.New(wallet.Config{RPC: pool, Addresses: m.at, SignAgain: true}), second
}

func TestOneEndpointOfTwoCannotDenyADeposit(t *testing.T) {
	for name, status := range map[string]func(*moody) string{
		"it has no status": func(m *moody) string { return noStatus(m.cluster.Slot()) },
		"it shows a failure": func(*moody) string {
			return `"result":{"context":{"slot":1},"value":[{"err":"AccountInUse","confirmationStatus":"finalized"}]}`
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMoody(t)
			client, _ := m.withSecond()
			m.set(100, func(method string, _ func()) string {
				if method == "getSignatureStatuses" {
					return status(m)
				}
				return ""
			})

			draft, err := client.Unsigned(t.Context(), m.move())
			must(t, err)
			sig, err := client.Relay(t.Context(), signed(t, m.owner, draft.Bytes))
			must(t, err)
			must(t, client.Deposit(t.Context(), nil, m.mint, m.ten()))
			m.holds(20)

			if state, err := client.TransactionState(t.Context(), sig); state != rpc.ConfirmationStatusFinalized {
				t.Errorf("the relayed deposit: got the state %q, %v, want it finalised", state, err)
			}
			if status, err := client.TransactionStatus(t.Context(), sig); status != wallet.Landed {
				t.Errorf("the relayed deposit: got the status %d, %v, want it landed", status, err)
			}
		})
	}
}

func TestNothingExpiresWhileAnEndpointIsSilent(t *testing.T) {
	m := newMoody(t)
	client, second := m.withSecond()
	second.Set(rpctest.Faults{Cut: 1})
	m.set(100, m.forget)

	if err := client.Deposit(t.Context(), nil, m.mint, m.ten()); !errors.Is(err, wallet.ErrUncertain) {
		t.Errorf("got %v, want %v", err, wallet.ErrUncertain)
	}
	m.holds(10)
}

func TestATransactionThatNoEndpointShowsExpires(t *testing.T) {
	m := newMoody(t)
	client, _ := m.withSecond()
	m.loseFirstSend()
	must(t, client.Deposit(t.Context(), nil, m.mint, m.ten()))
	m.holds(10)
}

func TestOneEndpointOfTwoCannotEndReceiveOnly(t *testing.T) {
	m := newMoody(t)
	client, _ := m.withSecond()
	must(t, client.Deposit(t.Context(), nil, m.mint, m.ten()))

	purse, _ := m.at.Purse(m.mint)
	page, _ := m.at.Page(purse, 0)
	confirmed := &rpc.GetMultipleAccountsOpts{Commitment: rpc.CommitmentConfirmed}
	before, err := m.direct.GetMultipleAccountsWithOpts(t.Context(), []solana.PublicKey{page}, confirmed)
	must(t, err)
	stale, err := json.Marshal(before)
	must(t, err)
	must(t, client.Request(t.Context(), nil, m.mint, []wallet.EntryAmount{
		{Owner: m.owner, Entry: m.entry, Amount: vault.ReceiveOnly},
	}))

	m.set(2, func(method string, _ func()) string {
		return map[string]string{"getMultipleAccounts": `"result":` + string(stale)}[method]
	})
	_ = client.Withdraw(t.Context(), nil, m.mint, m.owner, m.entry) // It is too early for that.
	ixs := m.sent()[0].Message.Instructions
	if got := vault.Tag(ixs[len(ixs)-1].Data[0]); got != vault.TagRequest {
		t.Errorf("the withdrawal ends with %s, want a new request", got)
	}
}

// The endpoint understates how long a blockhash is valid, and holds the transaction back.
func TestOneEndpointOfTwoCannotShortenABlockhashsLife(t *testing.T) {
	m := newMoody(t)
	client, _ := m.withSecond()
	must(t, m.cluster.Advance(2*finality))
	hash, err := m.direct.GetLatestBlockhash(t.Context(), rpc.CommitmentConfirmed)
	must(t, err)

	short := fmt.Sprintf(`"result":{"context":{"slot":1},"value":{"blockhash":%q,"lastValidBlockHeight":1}}`,
		hash.Value.Blockhash)
	m.set(0, func(method string, _ func()) string { return map[string]string{"getLatestBlockhash": short}[method] })
	draft, err := client.Unsigned(t.Context(), m.move())
	must(t, err)

	m.loseFirstSend()
	sig, err := client.Relay(t.Context(), signed(t, m.owner, draft.Bytes))
	must(t, err)
	m.set(0, nil)
	if state, err := client.TransactionState(t.Context(), sig); state != "" || err != nil {
		t.Errorf("got %q, %v, want it unseen while it can still land", state, err)
	}
}

// The endpoint passes the deposit on, and says that its simulation failed.
func TestOneEndpointOfTwoCannotRejectADepositThatLands(t *testing.T) {
	m := newMoody(t)
	client, _ := m.withSecond()
	m.set(2, func(method string, pass func()) string {
		if method != "sendTransaction" {
			return ""
		}
		pass()
		return `"error":{"code":-32002,"message":"Transaction simulation failed","data":{"err":"AccountInUse"}}`
	})
	must(t, client.Deposit(t.Context(), nil, m.mint, m.ten()))
	m.holds(10)

	m.set(2, nil)
	err := client.Withdraw(t.Context(), nil, m.mint, m.owner, m.entry)
	if failed, ok := errors.AsType[*wallet.FailedError](err); !ok || failed.Code != vault.NoRequest {
		t.Errorf("what both reject: got %v, want %v", err, vault.NoRequest)
	}
}

func TestARejectionIsNotFinalWhileTheOtherEndpointIsSilent(t *testing.T) {
	m := newMoody(t)
	client, second := m.withSecond()
	tooMuch := []wallet.EntryAmount{{Owner: m.owner, Entry: m.entry, Amount: 1 << 60}}
	err := client.Deposit(t.Context(), nil, m.mint, tooMuch)
	if failed, ok := errors.AsType[*wallet.FailedError](err); !ok || failed.Expired {
		t.Errorf("a deposit that both reject: got %v, want it failed", err)
	}

	second.Set(rpctest.Faults{Cut: 1})
	err = client.Withdraw(t.Context(), nil, m.mint, m.owner, m.entry)
	if failed, ok := errors.AsType[*wallet.FailedError](err); !ok || failed.Code != vault.NoRequest {
		t.Errorf("what is safe to repeat: got %v, want %v", err, vault.NoRequest)
	}

	m.set(100, func(method string, pass func()) string {
		if method != "sendTransaction" {
			return m.forget(method, pass)
		}
		pass()
		return `"error":{"code":-32002,"message":"Transaction simulation failed","data":{"err":"AccountInUse"}}`
	})
	err = client.Deposit(t.Context(), nil, m.mint, m.ten())
	if !errors.Is(err, wallet.ErrUncertain) || !strings.Contains(err.Error(), "AccountInUse") {
		t.Errorf("got %v, want %v with the reason of the rejection", err, wallet.ErrUncertain)
	}
	m.holds(10)
}

func TestADepositDoesNotFailWhileTheOtherEndpointIsSilent(t *testing.T) {
	m := newMoody(t)
	client, second := m.withSecond()
	second.Set(rpctest.Faults{Cut: 1})
	m.set(200, func(method string, _ func()) string {
		if method != "getSignatureStatuses" {
			return ""
		}
		return fmt.Sprintf(`"result":{"context":{"slot":%d},`+
			`"value":[{"err":"AccountInUse","confirmationStatus":"finalized"}]}`, m.cluster.Slot())
	})

	if err := client.Deposit(t.Context(), nil, m.mint, m.ten()); !errors.Is(err, wallet.ErrUncertain) {
		t.Errorf("got %v, want %v", err, wallet.ErrUncertain)
	}
	m.holds(10)
}

// The endpoint names a blockhash that is too new for the other, and understates how long it is valid.
func TestABlockhashThatAnEndpointDoesNotKnowYetHasNotExpired(t *testing.T) {
	m := newMoody(t)
	client, _ := m.withSecond()
	must(t, m.cluster.Advance(2*finality))

	early := fmt.Sprintf(`"result":{"context":{"slot":1},"value":{"blockhash":%q,"lastValidBlockHeight":1}}`,
		solana.Hash{1})
	m.set(0, func(method string, _ func()) string { return map[string]string{"getLatestBlockhash": early}[method] })
	draft, err := client.Unsigned(t.Context(), m.move())
	must(t, err)

	m.loseFirstSend()
	sig, err := client.Relay(t.Context(), signed(t, m.owner, draft.Bytes))
	must(t, err)
	m.set(0, nil)
	if state, err := client.TransactionState(t.Context(), sig); state != "" || err != nil {
		t.Errorf("got %q, %v, want it unseen while it can still land", state, err)
	}
}

// A faucet gives again after a failure.
func TestNoStatusIsAFailureWhileAnEndpointIsSilent(t *testing.T) {
	const failure = `"result":{"context":{"slot":1},"value":[{"err":"AccountInUse","confirmationStatus":"finalized"}]}`

	m := newMoody(t)
	client, second := m.withSecond()
	second.Set(rpctest.Faults{Cut: 1})
	m.set(0, func(method string, _ func()) string {
		return map[string]string{"getSignatureStatuses": failure}[method]
	})

	if got, err := client.TransactionStatus(t.Context(), solana.Signature{1}); got != wallet.Unseen || err != nil {
		t.Errorf("got the status %d, %v, want %d", got, err, wallet.Unseen)
	}
}
