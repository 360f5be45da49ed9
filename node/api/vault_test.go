package api

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

func (f *fake) VaultWallet(_ context.Context, key intent.Key, _ *intent.Key) (*wire.VaultWallet, error) {
	return answerOf(f, &wire.VaultWallet{Wallet: key, Lamports: 2_000_000, Mints: []wire.VaultFunds{
		{Mint: testMint, Symbol: "USDC", Decimals: 6, Tokens: 5_000_000,
			Entry: &wire.VaultEntry{Number: 4, Holds: 7, Payer: key, Rent: 751_680}, Withdrawal: &wire.Withdrawal{Amount: 7,
				Ready: true, Time: 99, Now: 100}}}})
}

func (f *fake) VaultItems(_ context.Context, key intent.Key) (*wire.VaultItems, error) {
	return answerOf(f, &wire.VaultItems{Wallet: key,
		Items: []wire.VaultItem{{Mint: testMint, Item: "11111111111111111111111111111111/" + testMint.String(),
			InVault: true}}})
}

func (f *fake) DraftMove(_ context.Context, m *wire.VaultMove) (*wire.VaultDraft, error) {
	entry := uint32(4)
	return answerOf(f, &wire.VaultDraft{Move: m.Move, Transaction: []byte{1, 2, 3}, Entry: &entry, Cost: 10_000})
}

func (f *fake) RelayMove(_ context.Context, transaction []byte) (*wire.VaultSent, error) {
	if len(transaction) == 0 {
		return nil, fmt.Errorf("%w: it is no transaction", wire.ErrRefused)
	}
	return answerOf(f, &wire.VaultSent{Signature: "5sig", State: "unseen"})
}

func (f *fake) MoveState(_ context.Context, signature string) (*wire.VaultSent, error) {
	return answerOf(f, &wire.VaultSent{Signature: signature, State: "finalized"})
}

func (f *fake) VaultEvents(_ context.Context, p wire.Page) (*wire.VaultEvents, error) {
	f.mu.Lock()
	f.pages = append(f.pages, p)
	f.mu.Unlock()
	return answerOf(f, &wire.VaultEvents{Next: "2", Events: []wire.VaultEvent{
		{Number: 1, Kind: "open", Slot: 8, Event: wire.Hex{1, 8}, Transactions: []string{testSignature}},
		{Number: 2, Kind: "settled", Slot: 9, Event: wire.Hex{6, 9}, Transactions: []string{}}}})
}

func postJSON(t *testing.T, url, text string) (int, string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", typeJSON)
	r, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Body.Close()

	var b bytes.Buffer
	if _, err := b.ReadFrom(r.Body); err != nil {
		t.Fatal(err)
	}
	return r.StatusCode, b.String()
}

func TestAMoveIsDraftedAndPassedOn(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	_, key := testWallet(1)
	move := fmt.Sprintf(`{"move":"deposit","wallet":%q,"mint":%q,"amount":"5"}`, key, testMint)
	status, body := postJSON(t, h.URL+"/api/vault/drafts", move)
	var draft wire.VaultDraft
	if err := json.Unmarshal([]byte(body), &draft); status != http.StatusOK || err != nil ||
		draft.Move != wire.MoveDeposit || string(draft.Transaction) != "\x01\x02\x03" {
		t.Errorf("a draft: got %d, %s, %v; want the deposit", status, body, err)
	}

	for name, c := range map[string]struct {
		path, body string
		want       int
	}{
		"an entry for another":    {"drafts", fmt.Sprintf(`{"move":"open","wallet":%q,"mint":%q,"owner":%q}`, key, testMint, testMint), http.StatusOK},
		"an item":                 {"drafts", fmt.Sprintf(`{"move":"withdraw","wallet":%q,"mint":%q,"item":true}`, key, testMint), http.StatusOK},
		"an owner that is no key": {"drafts", fmt.Sprintf(`{"move":"open","wallet":%q,"mint":%q,"owner":"bob"}`, key, testMint), http.StatusUnprocessableEntity},
		"a fee payer":             {"drafts?fee_payer=" + testMint.String(), move, http.StatusOK},
		"a fee payer of no key":   {"drafts?fee_payer=bob", move, http.StatusBadRequest},
		"no move of wallets":      {"drafts", strings.Replace(move, "deposit", "apply", 1), http.StatusUnprocessableEntity},
		"no key":                  {"drafts", `{"move":"deposit","wallet":"x","mint":"x"}`, http.StatusUnprocessableEntity},
		"no JSON":                 {"drafts", `{`, http.StatusBadRequest},
		"too long":                {"transactions", `{"transaction":"` + strings.Repeat("A", maxMove) + `"}`, http.StatusRequestEntityTooLarge},
		"an empty transaction":    {"transactions", `{"transaction":""}`, http.StatusUnprocessableEntity},
		"a transaction":           {"transactions", `{"transaction":"AQID"}`, http.StatusOK},
	} {
		if status, body := postJSON(t, h.URL+"/api/vault/"+c.path, c.body); status != c.want {
			t.Errorf("%s: got %d %s, want %d", name, status, body, c.want)
		}
	}
}

// One address cannot use up the calls that the node's RPC endpoints take.
func TestCallsToTheChainAreLimited(t *testing.T) {
	l := newLimits(DefaultRate, testClock)
	call := func(address string) bool {
		return l.chainCall(&http.Request{RemoteAddr: address}) == 0
	}

	got := 0
	for range 10 * chainCallBurst {
		if call("203.0.113.7:1") {
			got++
		}
	}
	if got != chainCallBurst/2 {
		t.Errorf("one address: got %d calls at once, want %d", got, chainCallBurst/2)
	}
	if !call("203.0.113.8:1") {
		t.Error("another address: got none, want one")
	}
}
