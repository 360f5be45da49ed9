package wallet_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/gagliardetto/solana-go/rpc"

	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/txform/future"
	"github.com/phantom-paradox/paradox/chain/wallet"
)

// without returns the address of an endpoint that refuses some commitments, and passes other requests on.
func without(t *testing.T, next http.Handler, levels ...string) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)

		for _, level := range levels {
			if bytes.Contains(body, []byte(`"`+level+`"`)) {
				json.NewEncoder(w).Encode(map[string]any{"error": future.UnknownCommitment(level)})

				return
			}
		}

		r.Body = io.NopCloser(bytes.NewReader(body))
		next.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)

	return server.URL
}

func (m *moody) clientOf(addresses ...string) *wallet.Client {
	pool, err := endpoints.New(m.t.Context(), endpoints.Config{Endpoints: addresses})
	must(m.t, err)
	m.t.Cleanup(func() { must(m.t, pool.Close()) })

	return wallet.New(wallet.Config{RPC: pool, Addresses: m.at, SignAgain: true})
}

func TestAWalletWorksWithoutConfirmed(t *testing.T) {
	m := newMoody(t)
	must(t, m.cluster.Advance(2*finality))
	m.set(finality/2, nil)

	client := m.clientOf(without(t, m, "confirmed"))
	must(t, client.Deposit(t.Context(), nil, m.mint, m.ten()))

	if e, err := client.EntryAt(t.Context(), m.mint, m.entry); err != nil || e.Available != 10 {
		t.Errorf("got %+v and %v, want the entry with the deposit of 10", e, err)
	}

	if _, err := client.Items(t.Context(), m.me(), nil); err != nil {
		t.Errorf("got %v, want the list of items", err)
	}
}

// The endpoints name a blockhash that is not finalised yet, and understate how long it is valid.
func TestABlockhashThatLooksInvalidAtFinalizedHasNotExpired(t *testing.T) {
	m := newMoody(t)
	must(t, m.cluster.Advance(2*finality))

	client := m.clientOf(without(t, m), without(t, m, "processed", "confirmed"))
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

	// The first endpoint lies. The second tells the truth about its finalised blocks, which keep coming.
	slot := 0

	m.set(0, func(method string, _ func()) string {
		slot += finality
		invalid := fmt.Sprintf(`"result":{"context":{"slot":%d},"value":false}`, slot)

		return map[string]string{"isBlockhashValid": invalid}[method]
	})

	if state, err := client.TransactionState(t.Context(), sig); state != "" || errors.Is(err, wallet.ErrExpired) {
		t.Errorf("got %q and %v, want it unseen while it can still land", state, err)
	}
}
