package cli

import (
	"context"
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/succession"
)

// A crossing is a wallet with money of three mints and an item in a vault, beside the vault of a successor that accepts two of them.
type crossing struct {
	*counter
	next  *network.File
	there *wallet.Client
	path  string // of the successor's network file
	item  intent.Key
}

func newCrossing(t *testing.T) *crossing {
	t.Helper()
	c := &crossing{counter: newCounter(t), item: intent.Key(seeded('i').PublicKey())}
	ctx := t.Context()
	for symbol, b := range map[string]byte{"GEM": 'g', "OLD": 'o'} {
		c.file.Mints = append(c.file.Mints, intent.Mint{Mint: intent.Key(seeded(b).PublicKey()), Symbol: symbol})
		c.good(c.client.CreateMintBy(ctx, c.payer, seeded(b), 0))
	}
	c.write("network.json", string(c.file.JSON()), 0o600)

	next := *c.file
	next.Name, next.Mints = "counter-2", nil
	for _, m := range c.file.Mints {
		if m.Symbol != "OLD" {
			next.Mints = append(next.Mints, m)
		}
	}
	c.next, c.path = &next, c.write("next.json", string(next.JSON()), 0o600)

	raw := rpc.New(c.net.URL())
	t.Cleanup(func() { c.good(raw.Close()) })
	c.client = wallet.New(wallet.Config{RPC: raw, Addresses: chain.Addresses(c.file)})
	c.there = wallet.New(wallet.Config{RPC: raw, Addresses: chain.Addresses(c.next)})
	for _, at := range []struct {
		client *wallet.Client
		file   *network.File
	}{{c.client, c.file}, {c.there, c.next}} {
		c.good(at.client.CreateVaultBy(ctx, c.payer, chain.Founding(at.file)))
		for _, m := range at.file.Mints {
			c.good(at.client.AddPurseBy(ctx, c.payer, m.Mint))
		}
	}

	c.lamports()
	for _, m := range c.file.Mints {
		c.good(c.client.Mint(ctx, c.payer, m.Mint, []wallet.Grant{{Owner: solana.PublicKey(c.me), Amount: 10_000_000}}))
	}
	c.wallet(0, "", "deposit", "7.5", "TUSD", "-y")
	c.wallet(0, "", "deposit", "3", "GEM", "-y")
	c.wallet(0, "", "deposit", "5", "OLD", "-y")
	c.good(c.client.CreateItem(ctx, c.payer, seeded('i'), solana.PublicKey(c.me)))
	c.wallet(0, "", "deposit", "--item", c.item.String(), "--node", c.noNode(), "-y")
	return c
}

// has returns what the wallet has of a mint in a vault.
func (c *crossing) has(at *wallet.Client, symbol string) (in, outside uint64) {
	c.t.Helper()
	for _, m := range c.file.Mints {
		if m.Symbol != symbol {
			continue
		}
		acc, err := at.Account(c.t.Context(), c.me, m.Mint)
		c.good(err)
		return acc.Entry.Available, acc.Tokens
	}
	c.t.Fatalf("there is no mint %s", symbol)
	return 0, 0
}

// moved checks that everything which the successor accepts is there, to the unit.
func (c *crossing) moved() {
	c.t.Helper()
	for symbol, want := range map[string][2]uint64{"TUSD": {7_500_000, 2_500_000}, "GEM": {3, 9_999_997}} {
		left, _ := c.has(c.client, symbol)
		in, outside := c.has(c.there, symbol)
		if left != 0 || in != want[0] || outside != want[1] {
			c.t.Errorf("%s: %d are in the old vault, %d in the new one and %d outside, want 0, %d and %d", symbol, left, in, outside, want[0], want[1])
		}
	}
	i, err := c.there.Item(c.t.Context(), c.me, c.item)
	c.good(err)
	if i.Vault == nil || i.Vault.Owner != c.me {
		c.t.Errorf("the item is %+v, want it in the successor's vault", i)
	}
}

// No node runs, and the command is stopped before each kind of transaction arrives. What has moved by then is in one of the vaults, and the next run goes on.
func TestAnInterruptedMoveGoesOn(t *testing.T) {
	t.Parallel()

	c := newCrossing(t)
	g := newGate(t, c.net.URL())

	// The kinds have no fixed order: the item overtakes the money if the withdraw delay ends between the command's reads of the two.
	kinds := []vault.Tag{vault.TagOpenEntry, vault.TagRequest, vault.TagRequestItem, vault.TagWithdraw, vault.TagCloseEntry, vault.TagDepositItem}
	for len(kinds) > 0 {
		g.refuse(kinds...)
		ctx, cancel := context.WithCancel(t.Context())
		stopped := make(chan *solana.Transaction, 1)

		go func() {
			defer close(stopped)
			select {
			case tx := <-g.swallowed:
				stopped <- tx
				cancel()
			case <-ctx.Done():
			}
		}()

		c.ctx = ctx
		c.wallet(1, "may still arrive", "move", "--to", c.path, "-y", "--rpc", g.URL)
		cancel()
		tx := <-stopped
		if tx == nil {
			t.Fatalf("the move sent none of the instructions %v, want each", kinds)
		}
		tag, _ := firstOf(tx, kinds)
		kinds = slices.DeleteFunc(slices.Clone(kinds), func(k vault.Tag) bool { return k == tag })

		for symbol, want := range map[string]uint64{"TUSD": 10_000_000, "GEM": 10_000_000} {
			old, outside := c.has(c.client, symbol)
			if in, _ := c.has(c.there, symbol); old+in+outside != want || in != 0 && old != 0 {
				t.Errorf("stopped before %d: %s: %d in the old vault, %d in the new one, %d outside; want %d in all, and one vault", tag, symbol, old, in, outside, want)
			}
		}
	}

	c.ctx = nil
	c.wallet(0, "has moved from counter-1 to counter-2", "move", "--to", c.path, "-y")
	c.moved()
	c.wallet(0, "nothing in the vault of counter-1 that can move", "move", "--to", c.path, "-y")
}

// A move shows what stays and the sessions that a node lists. It takes along those that the user names, with what is left of them.
func TestAMoveTakesSessionsThatAreNamed(t *testing.T) {
	t.Parallel()

	c := newCrossing(t)
	phone, stranger := intent.Key(seeded('h').PublicKey()), intent.Key(seeded('s').PublicKey())
	session := client.Session{
		Key: phone, Mint: c.file.Mints[0].Mint, MaxVolume: 5_000_000, Used: 1_000_000, Expires: 1_900_000_000, Actions: []intent.Action{intent.Action(intent.Pay)},
	}
	forged := session
	forged.Key = stranger

	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var answer any = client.Network{Name: c.file.Name, Hash: c.file.Hash()}
		if r.URL.Path != "/api/network" {
			answer = client.Wallet{Wallet: c.me, Sessions: []client.Session{session, forged}, Items: []string{c.me.String() + "/sword", ledger.DepositedItem(c.item)}}
		}
		if err := json.NewEncoder(w).Encode(answer); err != nil {
			t.Error(err)
		}
	}))
	defer node.Close()

	c.wallet(2, "lists no session of this key", "move", "--to", c.path, "-y", "--node", node.URL, "--session", c.me.String())
	c.types("n")
	c.wallet(1, "sword: it exists in counter-1 only", "move", "--to", c.path, "--node", node.URL)
	c.secret = nil

	var got moveView
	c.good(json.Unmarshal([]byte(c.wallet(0, "", "move", "--to", c.path, "-y", "--json", "--node", node.URL, "--session", phone.String())), &got))
	c.moved()
	if len(got.Money) != 2 || len(got.Items) != 1 || len(got.Sessions) != 1 || len(got.Stays) != 3 || len(got.Transactions) == 0 {
		t.Errorf("the answer is %+v, want two mints, an item and a session that moved, and OLD, the sword and a session that stay", got)
	}
}

// What cannot be the successor is refused before anything is signed.
func TestAMoveToSomethingElse(t *testing.T) {
	t.Parallel()

	c := newCrossing(t)
	serve := httptest.NewServer(http.FileServer(http.Dir(c.home)))
	defer serve.Close()
	c.wallet(2, "this is the file of counter-1 itself", "move", "--to", c.home+"/network.json", "-y")
	c.wallet(2, "there is no", "move", "--to", c.home+"/nothing.json", "-y")
	c.wallet(1, "404", "move", "--to", serve.URL+"/nothing.json", "-y")
	c.wallet(4, "it founds another network", "move", "--to", c.path, "--hash", c.file.Hash().String(), "-y")
	c.wallet(2, "pass --hash too", "move", "--to", serve.URL+"/next.json", "-y")

	other := *c.next
	other.Cluster[0]++
	c.wallet(2, "another cluster", "move", "--to", c.write("other.json", string(other.JSON()), 0o600), "-y")
	other = *c.next
	other.Name = "counter-3"
	c.wallet(2, "counter-3 has no vault yet", "move", "--to", c.write("other.json", string(other.JSON()), 0o600), "-y")
	other.CodeHash[0]++
	c.wallet(4, "the network file pins", "move", "--to", c.write("other.json", string(other.JSON()), 0o600), "-y")

	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		s := succession.Successor{Hash: c.next.Hash(), Name: c.next.Name, URL: serve.URL + "/next.json"}
		forged := succession.Sign(ed25519.PrivateKey(seeded('s')), c.file.Hash(), succession.Statement{Successor: s}).Encode()
		answer := client.Network{Name: c.file.Name, Hash: c.file.Hash(), Successor: &client.Successor{Statements: []string{hex.EncodeToString(forged)}}}
		if err := json.NewEncoder(w).Encode(answer); err != nil {
			t.Error(err)
		}
	}))
	defer node.Close()
	c.wallet(4, "no successor is announced by a quorum", "move", "-y", "--node", node.URL)
	if got := c.wallet(0, "in the vault", "balance", "--node", node.URL); strings.Contains(got, "successor") {
		t.Errorf("got %q, want no successor that a quorum has not signed", got)
	}

	c.wallet(0, "has moved", "move", "--to", serve.URL+"/next.json", "--hash", c.next.Hash().String(), "-y")
	c.moved()
}
