package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

func TestADepositChecksItsOwnerOnlyOnRequest(t *testing.T) {
	w := onLocalnet(t, 1, true)
	w.start(0)
	w.seenChain()
	ctx, cl, me := t.Context(), w.dial(0), w.people[0]
	w.must(w.client.Airdrop(ctx, solana.LAMPORTS_PER_SOL, solana.PublicKey(me.Public)))
	w.must(w.client.Mint(ctx, w.payer, w.mint, []wallet.Grant{{Owner: solana.PublicKey(me.Public), Amount: 5}}))

	extended, err := cl.DraftMove(ctx, client.VaultMove{Move: "deposit", Wallet: me.Public, Mint: w.mint, Amount: 5})
	w.must(err)
	m := wallet.Move{Tag: vault.TagDeposit, Wallet: me.Public, Mint: w.mint, Entry: *extended.Entry, Amount: 5}
	strict := m
	strict.Extended = true
	w.must(wallet.CheckMove(w.addr, strict, extended.Transaction))

	plain := w.plainDeposit(cl, me.Public)
	w.must(wallet.CheckMove(w.addr, m, plain.Transaction))
	if err := wallet.CheckMove(w.addr, strict, plain.Transaction); !errors.Is(err, wallet.ErrOtherMove) {
		t.Errorf("got %v for a draft that was not asked to be extended, want it without the check", err)
	}

	// On revision 1 the check is a delegation to the wallet's own key, which no history shows.
	for _, k := range []intent.Key{me.Public, w.people[1].Public} {
		w.must(w.client.DelegateBy(ctx, w.payer, w.mint, solana.PrivateKey(me.Key), m.Entry, ledger.Delegation{Key: k}))
	}
	w.seenChain()
	h, err := cl.History(ctx, me.Public, url.Values{"kind": {"delegate"}}, 10, "")
	if err != nil || len(h.History) != 1 || *h.History[0].Counterparty != w.people[1].Public {
		t.Errorf("got the delegations %+v, %v, want only that to another key", h, err)
	}
}

// plainDeposit asks for a deposit of 5 units without the parameter extended.
func (w *onChain) plainDeposit(cl *client.Client, owner intent.Key) (draft client.VaultDraft) {
	w.t.Helper()
	body := strings.NewReader(fmt.Sprintf(`{"move":"deposit","wallet":%q,"mint":%q,"amount":"5"}`, owner, w.mint))
	req, err := http.NewRequestWithContext(w.t.Context(), http.MethodPost, cl.Address()+"/api/vault/drafts", body)
	w.must(err)
	req.Header.Set("Content-Type", "application/json")
	req.Close = true

	answer, err := http.DefaultClient.Do(req)
	w.must(err)
	defer answer.Body.Close()
	w.must(json.NewDecoder(answer.Body).Decode(&draft))
	return draft
}
