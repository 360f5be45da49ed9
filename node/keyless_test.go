package node

import (
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/peers"
	"github.com/phantom-paradox/paradox/intent"
)

func TestADraftOpensNoEntryForAnAddressWithoutKeyOrAccount(t *testing.T) {
	w := onLocalnet(t, 1, true)
	w.start(0)
	w.seenChain()

	node := w.dial(0)
	payer := w.people[0].Public
	w.must(w.client.Airdrop(t.Context(), solana.LAMPORTS_PER_SOL, solana.PublicKey(payer)))

	multisig, _, err := solana.FindProgramAddress([][]byte{[]byte("treasury")}, solana.TokenProgramID)
	w.must(err)

	open := client.VaultMove{Move: client.MoveOpen, Wallet: payer, Mint: w.mint, Owner: new(intent.Key(multisig))}

	_, err = node.DraftMove(t.Context(), open)
	if err == nil || client.IsTemporary(err) || !strings.Contains(err.Error(), "first send some SOL") {
		t.Errorf("without an account: got %v, want a refusal with the way out", err)
	}

	w.must(w.client.Airdrop(t.Context(), solana.LAMPORTS_PER_SOL, multisig))

	if _, err := node.DraftMove(t.Context(), open); err != nil {
		t.Errorf("with an account: got %v, want a draft", err)
	}
}

func TestOnlyASubmissionIsRefusedForGivingToTheVault(t *testing.T) {
	w := onLocalnet(t, 4, true)

	config := w.config(0, true)
	config.Settings.P2P.Wallets = true
	w.must(w.startConfig(0, config))
	w.start(1)
	w.start(2)

	// The program lets anyone open an entry for any address.
	vault := intent.Key(w.addr.Vault)
	_, err := w.client.OpenEntriesBy(t.Context(), w.payer, w.mint, []intent.Key{vault})
	w.must(err)
	w.seenChain()

	payer := w.people[0]
	payment := w.pay(payer, &testWallet{Public: vault}, 5)
	gifts := []*intent.Signed{payment}

	purse, _ := w.addr.Purse(w.mint)
	tokens, _ := w.addr.Tokens(purse)
	page, _ := w.addr.Page(purse, 0)

	for _, to := range []solana.PublicKey{w.addr.Program, w.addr.Vault, purse, tokens, page} {
		issue := intent.Intent{Kind: intent.Issue, To: new(intent.Key(to)), Item: payer.Public.String() + "/crown"}
		gifts = append(gifts, w.sign(payer, issue))
	}

	file := *w.file
	file.Bootstrap = w.addresses()[:1]

	viaPeers, err := peers.Connect(t.Context(), &file)
	w.must(err)

	defer viaPeers.Close()

	for way, node := range map[string]*client.Client{"HTTP": w.dial(0), "peers": viaPeers.Client()} {
		results, err := node.Submit(t.Context(), gifts)
		w.must(err)

		for k, got := range results {
			if got.Code != intent.SelfTrade || got.Field != "to" {
				t.Errorf("%s, %s to %s: got %+v, want %s", way, gifts[k].Kind, gifts[k].To, got, intent.SelfTrade)
			}
		}
	}

	// If one member does not make this check, the others must still vote for the payment.
	clear(w.nodes[0].admitter.OfVault)

	ids := w.take(0, payment)
	w.settled(ids)

	w.start(3) // It replays the height.
	w.settled(ids)
}
