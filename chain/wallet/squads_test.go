package wallet_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

func TestAnAccountOfSquadsIsNotAWallet(t *testing.T) {
	l := newLagging(t)
	settings, vault, accounts := rpctest.Squad()
	address := intent.Key(settings)

	// The program lets anyone open an entry for any address, so an entry excuses nothing.
	_, err := l.direct.OpenEntriesBy(t.Context(), l.owner, l.mint, []intent.Key{address})
	must(t, err)

	for name, c := range map[string]struct {
		account rpctest.Account
		want    string
	}{
		"version 4": {accounts[settings], vault.String()},
		"version 3": {rpctest.Account{
			Owner: solana.MPK("SMPLecH534NA9acpos4G6x7uf3LWbCAwZQE9e8ZekMu"),
			Data:  []byte{70, 118, 9, 108, 254, 215, 31, 120},
		}, "8xV2YucwApe4dULr5Lx6A2RqRKbDu5zf2hrsehcweKyy"},
		"a smart account": {rpctest.Account{
			Owner: solana.MPK("SMRTzfY6DfH5ik3TKiyLFfXexV8uSG3d2UksSCYdunG"),
			Data:  []byte{223, 179, 163, 190, 177, 224, 67, 173},
		}, "2hne75KCE1bSLbihTnJfGq3e1MtoDfCKbCShHdyNWjjJ"},
		"a proposal": {rpctest.Account{Owner: accounts[settings].Owner, Data: []byte{1}}, "whose address Squads shows"},
	} {
		l.proxy.Set(rpctest.Faults{Accounts: map[solana.PublicKey]rpctest.Account{settings: c.account}})

		unfit, err := l.client.CheckPayees(t.Context(), []intent.Key{address}, []intent.Mint{{Mint: l.mint}})
		must(t, err)

		for _, err := range []error{unfit[address], l.client.CheckNotLost(t.Context(), address)} {
			if !errors.Is(err, wallet.ErrNoWallet) || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: got %v, want %v with %q", name, err, wallet.ErrNoWallet, c.want)
			}
		}
	}
}

func TestWhatCanSignStaysPayable(t *testing.T) {
	l := newLagging(t)
	settings, vault, accounts := rpctest.Squad()

	accounts[key(9).PublicKey()] = accounts[settings]
	accounts[settings] = rpctest.Account{Owner: key(98).PublicKey(), Data: accounts[settings].Data}
	l.proxy.Set(rpctest.Faults{Accounts: accounts})

	for name, address := range map[string]solana.PublicKey{
		"a vault": vault, "an account of another program": settings, "a key's account of Squads": key(9).PublicKey(),
	} {
		if err := l.client.CheckOwner(t.Context(), intent.Key(address)); err != nil {
			t.Errorf("%s: got %v, want no error", name, err)
		}
	}
}

func TestNoVaultGivesItsFeesToAMultisigsSettings(t *testing.T) {
	l := newLagging(t)
	settings, _, accounts := rpctest.Squad()
	l.proxy.Set(rpctest.Faults{Accounts: accounts})

	f := founding()
	f.FeeOwner = intent.Key(settings)

	err := wallet.New(wallet.Config{RPC: l.through, Addresses: addressesOf(f)}).CreateVaultBy(t.Context(), l.owner, f)
	if !wallet.LosesFunds(err) {
		t.Errorf("got %v, want the fee owner refused", err)
	}
}
