package draft_test

import (
	"slices"
	"testing"

	solanarpc "github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// euro is the seed of a mint of Token-2022 that the node's rules lack.
const euro = 'e'

// depositUnlisted gives alice 70 base units of euro in the vault, and 30 outside.
func (c *counter) depositUnlisted(decimals uint8) {
	ctx, at, direct := c.t.Context(), chain.Addresses(c.File), solanarpc.New(c.cluster.URL())
	defer func() { c.must(direct.Close()) }()

	at.Token2022[address(euro)] = true
	knowing := wallet.New(wallet.Config{RPC: direct, Addresses: at})

	c.must(knowing.CreateMintBy(ctx, key(bank), key(euro), decimals))
	c.must(knowing.AddPurseBy(ctx, key(bank), address(euro)))
	c.must(knowing.Mint(ctx, key(bank), address(euro), []wallet.Grant{{Owner: key(alice).PublicKey(), Amount: 100}}))

	entries, err := knowing.OpenEntriesBy(ctx, key(bank), address(euro), []intent.Key{address(alice)})
	c.must(err)
	c.must(knowing.DepositBy(ctx, key(bank), address(euro), key(alice), entries[address(alice)], 70))
}

// unlistedOf returns the funds that the drafter lists after those of its own mints.
func (c *counter) unlistedOf(seed byte, named *intent.Key) []wire.VaultFunds {
	w, err := c.VaultWallet(c.t.Context(), address(seed), named)
	c.must(err)

	return w.Mints[len(c.File.Mints):]
}

func askEuro(move string, amount uint64) wire.VaultMove {
	m := ask(alice, move, amount)
	m.Mint = address(euro)

	return m
}

func TestANodeWithoutPeersDraftsTheExitOfAnAddedMint(t *testing.T) {
	c := newCounter(t)
	c.depositUnlisted(2)
	c.isBehind = true

	got := c.unlistedOf(alice, nil)
	if len(got) != 1 || got[0].Symbol != address(euro).String() || got[0].Decimals != 2 || got[0].Tokens != 30 {
		t.Fatalf("got %+v, want the mint under its address, with 2 decimals and 30 base units outside", got)
	}

	if got := c.unlistedOf(pauper, new(address(euro))); len(got) != 0 {
		t.Errorf("got %+v for a wallet without an entry, want nothing", got)
	}

	c.refuses(askEuro(wire.MoveOpen, 0), "is not a mint of this network")
	c.refuses(askEuro(wire.MoveDeposit, 1), "is not a mint of this network")
	c.refuses(askEuro(wire.MoveRequest, 71), "holds 0.7 "+address(euro).String())
	c.do(alice, askEuro(wire.MoveRequest, vault.Everything))
	c.endDelay()

	d := c.do(alice, askEuro(wire.MoveWithdraw, 0))
	c.must(wallet.CheckMove(c.at, wallet.Move{
		Tag: vault.TagWithdraw, Wallet: address(alice), Mint: address(euro), Entry: *d.Entry, Extended: true,
	}, d.Transaction))

	if got := c.unlistedOf(alice, nil); len(got) != 1 || got[0].Tokens != 100 {
		t.Errorf("got %+v, want 100 base units outside", got)
	}

	c.do(alice, askEuro(wire.MoveClose, 0))
}

func TestASyncedNodeListsAStrangersMintOnlyIfItIsNamed(t *testing.T) {
	c := newCounter(t)
	c.depositUnlisted(200)

	if got := slices.Concat(c.unlistedOf(alice, nil), c.unlistedOf(alice, new(address(bank)))); len(got) != 0 {
		t.Errorf("got %+v, want nothing", got)
	}

	if got := c.unlistedOf(alice, new(address(euro))); len(got) != 1 || got[0].Decimals != 0 {
		t.Errorf("got %+v, want the mint in base units", got)
	}

	c.refuses(askEuro(wire.MoveRequest, 71), "holds 70 ")
}

func TestTheLibraryWithdrawsAnAddedMintWithTheFoundersFile(t *testing.T) {
	c := newCounter(t)
	c.depositUnlisted(2)

	c.must(c.chain.RequestBy(t.Context(), key(alice), address(euro), key(alice), 1, 70))
	c.endDelay()
	c.must(c.chain.WithdrawBy(t.Context(), key(alice), address(euro), key(alice), 1))

	if got, err := c.chain.TokenBalance(t.Context(), key(alice).PublicKey(), address(euro)); got != 100 || err != nil {
		t.Errorf("got %d base units and the error %v, want 100", got, err)
	}
}
