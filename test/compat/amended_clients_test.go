//go:build compat

package compat

import (
	"crypto/ed25519"
	"fmt"
	"strings"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/test/crafted"
	"github.com/phantom-paradox/paradox/wire"
)

// foundersFile is the network file without amendments.
const foundersFile = "net/network.json"

// outcomes has, by language, what the program "shop" prints, followed by "pays" or "stops" for the program "outbox".
//
// A shop prints the outcomes of reading its balances, of looking for the orders "usual", "crafted" and "added", and of
// listing its payments, and then their number. An error is "update" if it names `paradox network update`.
type outcomes map[string]string

func inAllLanguages(outcome string) outcomes {
	return outcomes{goLanguage: outcome, javaScript: outcome, python: outcome}
}

func TestAStrangerDoesNotStopAShopThatHasTheFoundersFile(t *testing.T) {
	t.Parallel()

	a := startAmending(t, checkout(t))
	a.pay(t, "TUSD", "usual")
	a.adopt(t, network.Amendment{Version: network.Version, FeeBps: new(uint64(30)), Notice: 86_400})
	a.pay(t, "TUSD", "crafted")
	a.addMintAndPay(t)
	a.want(t, foundersFile, inAllLanguages("ok paid paid update update 2 pays"))

	// After one more adoption, all these receipts are of past epochs.
	mistaken := a.newMint(t, checkout(t))
	mistaken.Symbol = "WRONG"
	mistaken.Decimals++
	a.adopt(t, network.Amendment{Mint: mistaken})
	a.want(t, foundersFile, inAllLanguages("ok paid paid update update 2 pays"))
	a.want(t, amendedFile, inAllLanguages("ok paid paid paid ok 3 pays"))

	_, err := a.node.DraftMove(t.Context(), client.VaultMove{
		Move: client.MoveDeposit, Wallet: a.strangersKey(), Mint: mistaken.Mint, Amount: 1,
	})
	if !strings.Contains(fmt.Sprint(err), "has 2 decimals") {
		t.Errorf("a deposit in a mint that was adopted with false decimals: got %v, want a refusal", err)
	}

	a.net.stop(t)
}

// An amending is a network of version 2 that adopts amendments, with a shop, a stranger and a payer in each language.
type amending struct {
	*fixture

	// clients is the tree whose clients the programs use.
	clients  tree
	net      *process
	node     *client.Client
	rules    *network.File
	shop     string
	stranger ed25519.PrivateKey
	// jobs counts the payers' references.
	jobs int
}

func startAmending(t *testing.T, clients tree) *amending {
	current := checkout(t)
	a := &amending{fixture: &fixture{dir: t.TempDir()}, clients: clients}
	a.net = startNetwork(t, current, a.dir, "--members 2 --observers 1 --intents 0 --network-version 2")
	a.rules = a.network(t)

	for _, name := range []string{"payee", "net/you/wallet", goLanguage, javaScript, python} {
		a.net.await(t, "/api/wallets/"+a.newWallet(t, current, name), funded)
	}

	a.shop = a.address(t, current, "payee")

	var err error

	a.stranger, err = keys.LoadSolana(a.path("net/you/wallet.json"), nil)
	must(t, err)

	a.node, err = client.New(a.net.api)
	must(t, err)
	t.Cleanup(a.node.Close)

	return a
}

func (a *amending) strangersKey() intent.Key { return intent.Key(a.stranger[ed25519.SeedSize:]) }

// adopt submits the approvals of both members until the node serves the amendment, and saves that file.
func (a *amending) adopt(t *testing.T, amendment network.Amendment) {
	now := time.Now().Unix()
	approval := membership.Approval{
		Epoch:  get[wire.Network](t, a.net, "/api/network").Epoch,
		Change: membership.Change{Amend: &amendment}, Made: now, Expires: now + 3600,
	}

	for _, home := range []string{member, movedMember} {
		key, err := keys.LoadSolana(a.path(home+"/keys/member.json"), nil)
		must(t, err)

		// The adoption can cut off the answer to the last approval.
		_, err = a.node.Approve(t.Context(), membership.Sign(key, a.rules.Hash(), approval).Encode())
		if home == member {
			must(t, err)
		}
	}

	before := len(a.rules.Amendments)
	a.net.until(t, "the adoption", func() bool {
		if served, err := network.Parse([]byte(fetch(t.Context(), a.net.api+"/network.json"))); err == nil {
			a.rules = served
		}

		return len(a.rules.Amendments) > before
	})

	a.write(t, amendedFile, string(a.rules.JSON()))
}

// addMintAndPay adopts the mint EURC, in which the stranger then pays the shop's order "added".
func (a *amending) addMintAndPay(t *testing.T) {
	a.adopt(t, network.Amendment{Mint: a.newMint(t, checkout(t))})

	for _, name := range []string{"payee", "net/you/wallet"} {
		a.paradox(t, checkout(t), "wallet deposit 7 EURC --yes --key "+name+".json --network "+amendedFile+wallet)
		a.net.await(t, "/api/wallets/"+a.address(t, checkout(t), name), `"balance":"700"`)
	}

	a.pay(t, "EURC", "added")
}

// pay lets the stranger pay an order of the shop. Only the cofactored rule accepts the payment of the order "crafted".
func (a *amending) pay(t *testing.T, symbol, order string) {
	from := a.strangersKey()
	rules := a.rules.Intents()

	nonces, err := a.node.Nonce(t.Context(), from, from)
	must(t, err)

	builder := draft.Builder{From: from, Signer: from, Nonce: nonces.Next, Now: time.Now()}
	payment, err := builder.Pay(rules, "1", symbol, a.shop)
	must(t, err)

	payment.Memo = order
	signed, err := intent.Sign(a.stranger, rules, *payment)
	must(t, err)

	if order == "crafted" {
		text, err := signed.Text(rules)
		must(t, err)

		signed.Sig, _ = crafted.Sign(crafted.KeyOf(a.stranger), crafted.Multiple(1, 1), []byte(text))
	}

	id, err := signed.ID(rules)
	must(t, err)

	// A node that has just adopted an amendment may not be ready.
	a.net.until(t, "the admission of "+order, func() bool {
		results, err := a.node.Submit(t.Context(), []*intent.Signed{signed})
		return err == nil && results[0].Code == ""
	})
	a.net.await(t, "/api/intents/"+id.String(), `"state":"settled"`)
}

// want runs the shop and the payer of each language with a network file. The payers pay the stranger.
func (a *amending) want(t *testing.T, file string, want outcomes) {
	t.Helper()

	a.jobs++

	for language, outcome := range want {
		j := job{
			Node: a.net.api, Network: a.path(file), To: a.shop, Amount: "1", Reference: fmt.Sprint("job ", a.jobs),
			Key: a.path(language + ".json"), Store: a.path(language + ".outbox"),
		}

		got, err := output(program(t.Context(), t, a.clients, language, "shop", j))
		must(t, err)

		j.To = a.strangersKey().String()

		id, err := output(program(t.Context(), t, a.clients, language, "outbox", j))
		if err == nil {
			a.net.await(t, "/api/intents/"+id, `"state":"settled"`)

			got += " pays"
		} else {
			got += " stops"
		}

		if got != outcome {
			t.Errorf("%s after %d amendments: got %q, %v, want %q", language, len(a.rules.Amendments), got, err, outcome)
		}
	}
}
