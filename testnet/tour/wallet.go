package tour

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/testwallet"
	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/testnet/sale"
)

// What the program-derived wallet deposits, and what its delegate pays, in the unit of the last mint.
const (
	deposited = 1_000
	paid      = 250
)

// delegationLife is how long the delegate may pay.
const delegationLife = time.Hour

// derived returns the address of the wallet, which has no key.
func (t *Tour) derived() intent.Key {
	k, _ := testwallet.Address(t.key(owner).PublicKey())
	return intent.Key(k)
}

// call has the wallet make calls in one transaction.
func (t *Tour) call(ctx context.Context, calls ...solana.Instruction) error {
	var ixs []solana.Instruction
	for _, c := range calls {
		ix, err := testwallet.Call(t.key(owner).PublicKey(), c)
		if err != nil {
			return err
		}
		ixs = append(ixs, ix)
	}
	return t.Chain.SendSigned(ctx, t.Payer, []solana.PrivateKey{t.key(owner)}, ixs...)
}

// wallet has a program-derived wallet deposit, delegate, pay and withdraw.
func (t *Tour) wallet(ctx context.Context) (string, error) {
	own, mint := solana.PublicKey(t.derived()), t.goods.Mint
	tokens, all, spent := t.at.Associated(own, mint), units(deposited, t.goods), units(paid, t.goods)
	entry, err := t.fill(ctx, own, all)
	if err != nil {
		return "", fmt.Errorf("opening its entry: %w", err)
	}

	d := ledger.Delegation{Key: t.person(delegate), Actions: ledger.ActionBits([]intent.Action{"pay"}), Volume: all, End: uint64(time.Now().Add(delegationLife).Unix())}
	if err := t.call(ctx, t.at.Deposit(own, tokens, mint, entry, all), t.at.Delegate(own, mint, entry, d)); err != nil {
		return "", fmt.Errorf("depositing and delegating: %w", err)
	}
	if err := t.pay(ctx); err != nil {
		return "", fmt.Errorf("paying: %w", err)
	}

	rest := all - spent - intent.Fee(spent, t.net.FeeBps)
	if err := t.call(ctx, t.at.Request(own, mint, entry, rest)); err != nil {
		return "", fmt.Errorf("requesting a withdrawal: %w", err)
	}
	err = sale.Until(ctx, "the vault pays", func() (bool, error) {
		err := t.call(ctx, t.at.Withdraw(own, tokens, mint, entry))
		return err == nil, err
	})
	if err != nil {
		return "", fmt.Errorf("withdrawing: %w", err)
	}
	got, err := t.Chain.TokenBalance(ctx, own, mint)
	if err != nil {
		return "", fmt.Errorf("looking at what it got: %w", err)
	}

	program := ""
	if t.goods.Token2022 {
		program = " (Token-2022)"
	}
	return fmt.Sprintf("%s%s in, %s paid by its delegate, %s out", intent.FormatUnits(all, t.goods), program, number(spent, t.goods), number(got, t.goods)), nil
}

// number returns an amount without its symbol.
func number(base uint64, m intent.Mint) string {
	return strings.TrimSuffix(intent.FormatUnits(base, m), " "+m.Symbol)
}

// fill gives the wallet tokens, and opens entries for it and for the wallet that it pays.
func (t *Tour) fill(ctx context.Context, own solana.PublicKey, amount uint64) (entry uint32, err error) {
	numbers, err := t.Chain.OpenEntriesBy(ctx, t.Payer, t.goods.Mint, []intent.Key{intent.Key(own), t.person(seller)})
	if err != nil {
		return 0, err
	}
	return numbers[intent.Key(own)], t.Chain.Mint(ctx, t.Payer, t.goods.Mint, []wallet.Grant{{Owner: own, Amount: amount}})
}

// pay has the delegate pay for the wallet, and returns when the payment has settled.
func (t *Tour) pay(ctx context.Context) error {
	err := sale.Until(ctx, "the node knows the delegate", func() (bool, error) {
		w, err := t.Node.Wallet(ctx, t.derived())
		return err == nil && len(w.Sessions) > 0, err
	})
	if err != nil {
		return err
	}

	id, err := t.hand(ctx, t.derived(), delegate, func(b *draft.Builder) (*intent.Intent, error) {
		return b.Pay(t.net, strconv.Itoa(paid), t.goods.Symbol, t.person(seller).String())
	})
	if err != nil {
		return err
	}
	s, err := t.Node.Await(ctx, id, client.Settled)
	if err == nil && s.State != client.Settled {
		err = fmt.Errorf("the payment is %s: %+v", s.State, s.Dropped)
	}
	return err
}
