package faucet

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/network"
)

func newWorldWithVault(t *testing.T) *world {
	t.Helper()

	w := newWorld(t)
	w.file.Members = []network.Member{{Key: walletOf('k'), Weight: 1}}
	w.file.FeeOwner = walletOf('k')
	w.file.WithdrawDelay = 60
	w.file.DropTime = 60
	w.file.Gap = 2
	w.chain = wallet.New(wallet.Config{RPC: w.pool, Addresses: chain.Addresses(w.file)})
	w.good(w.chain.CreateVaultBy(t.Context(), seeded('k'), chain.Founding(w.file)))
	w.good(w.chain.AddPurseBy(t.Context(), seeded('k'), walletOf('m')))

	return w
}

func TestARetryAtALaggingEndpointOpensNoSecondEntry(t *testing.T) {
	w := newWorldWithVault(t)
	f := w.open()

	t.Cleanup(func() { w.good(f.Close()) })

	attempts := make(chan context.CancelFunc, 1)

	w.proxy.Set(rpctest.Behind(func() { (<-attempts)() }))

	for range 2 {
		ctx, cancel := context.WithCancel(t.Context())
		attempts <- cancel

		if err := f.payIntoVault(ctx, &record{Wallet: walletOf('a')}, 0, walletOf('m')); err == nil {
			t.Fatal("got a gift, want an error")
		}
	}

	w.proxy.Set(rpctest.Faults{})

	if all, err := w.chain.Entries(t.Context(), walletOf('m')); err != nil || len(all) != 2 {
		t.Errorf("got %d entries, %v, want that of the fees and one more", len(all), err)
	}
}

func TestAGiftIsDepositedOnceOnRequest(t *testing.T) {
	w := newWorldWithVault(t)

	for _, step := range []struct {
		who              byte
		asked, deposited string
		status           int
		inside, outside  uint64
	}{
		{'a', "ALIEN", "", http.StatusBadRequest, 0, 0},
		{'n', "TUSD", "", http.StatusBadRequest, 0, 0}, // a mint
		{'a', "TUSD", "TUSD", http.StatusOK, hundred, 0},
		{'a', "TUSD", "TUSD", http.StatusOK, hundred, 0},
		{'a', "", "TUSD", http.StatusOK, hundred, 0},
		{'b', "", "", http.StatusOK, 0, hundred},
		{'b', "TUSD", "", http.StatusOK, 0, hundred},
	} {
		body := fmt.Sprintf(`{"wallet":"%s","request":"first","deposit":%q}`, walletOf(step.who), step.asked)
		answer := httptest.NewRecorder()
		f := w.open() // Each request comes after a restart.
		f.Handler(t.Context()).ServeHTTP(answer, httptest.NewRequest(http.MethodPost, "/", strings.NewReader(body)))
		w.good(f.Close())

		var gift Gift
		w.good(json.Unmarshal(answer.Body.Bytes(), &gift))

		if answer.Code != step.status || gift.Deposited != step.deposited {
			t.Errorf("got %d %s, want %+v", answer.Code, answer.Body, step)
		}

		got, err := w.chain.Account(t.Context(), walletOf(step.who), walletOf('m'))
		w.good(err)

		if got.Entry.Available != step.inside || got.Tokens != step.outside || got.Open != (step.inside > 0) {
			t.Errorf("got the account %+v, want %+v", got, step)
		}
	}
}
