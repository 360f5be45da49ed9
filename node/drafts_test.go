package node

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Clients of earlier releases refuse a deposit with the check of its owner, and do not ask for it.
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
		w.must(w.client.Delegate(ctx, w.payer, w.mint, solana.PrivateKey(me.Key), m.Entry, ledger.Delegation{Key: k}))
	}
	w.seenChain()
	h, err := cl.History(ctx, me.Public, url.Values{"kind": {"delegate"}}, 10, "")
	if err != nil || len(h.History) != 1 || *h.History[0].Counterparty != w.people[1].Public {
		t.Errorf("got the delegations %+v, %v, want only that to another key", h, err)
	}
}

// plainDeposit asks for a deposit of 5 units as clients of earlier releases do.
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

// The endpoint shows a newcomer's key in another's entry. The newcomer's own entry is opened only
// after the node has read that.
func TestAPlainDepositRestsOnNoEndpointsWord(t *testing.T) {
	w := onLocalnet(t, 1, true)
	ctx, me, thief := t.Context(), publicOf(seedKey("newcomer", 0)), w.people[0].Public
	w.must(w.client.Airdrop(ctx, solana.LAMPORTS_PER_SOL, solana.PublicKey(me)))
	w.must(w.client.Mint(ctx, w.payer, w.mint, []wallet.Grant{{Owner: solana.PublicKey(me), Amount: 5}}))
	proxy, err := rpctest.Start(w.rpc)
	w.must(err)
	defer proxy.Close()
	w.rpc = proxy.URL()
	w.start(0)
	w.seenChain()

	open := sync.OnceFunc(func() {
		if _, err := w.client.OpenEntries(ctx, w.payer, w.mint, []intent.Key{me}); err != nil {
			t.Error(err)
		}
	})

	encoded := regexp.MustCompile(`[A-Za-z0-9+/]{200,}=*`)
	proxy.Set(rpctest.Faults{Rewrite: func(_ string, answer []byte) []byte {
		return encoded.ReplaceAllFunc(answer, func(text []byte) []byte {
			page, _ := base64.StdEncoding.DecodeString(string(text))
			if _, err := vault.DecodePage(page); err != nil {
				return text
			}
			open()
			return base64.StdEncoding.AppendEncode(nil, bytes.ReplaceAll(page, thief[:], me[:]))
		})
	}})

	if got := w.plainDeposit(w.dial(0), me).Entry; got == nil {
		t.Error("got no draft, want one for the newcomer's own entry")
	} else if *got != 4 {
		t.Errorf("got a draft for entry %d, want the newcomer's own, 4", *got)
	}
}
