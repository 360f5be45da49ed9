package svm

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// A followed is the machine's endpoint for a wallet. What the wallet sends runs at once, and the
// triple follows it.
type followed struct {
	chain.Client
	o *triple
}

func (f followed) SendRawTransactionWithOpts(
	_ context.Context, raw []byte, _ rpc.TransactionOpts,
) (solana.Signature, error) {
	if r := f.o.follow("by the wallet", raw); r.Failed() {
		return solana.Signature{}, &jsonrpc.RPCError{Message: string(r.Err)}
	}

	f.o.pass(1, 0) // Reads show a transaction once its slot is over.
	return solana.Signature{}, nil
}

// leaveAll takes every item and all money out of the vault with the wallet's own code, and without
// the committee. The purses of the hostile mints are empty at first. That holds up only their own
// withdrawals, which pay in full once the issuer returns the tokens.
func (o *triple) leaveAll() {
	endpoint := rpc.New(o.s.URL())
	defer endpoint.Close()
	c := wallet.New(wallet.Config{RPC: followed{endpoint, o}, Addresses: o.Addresses})

	for _, mint := range o.mints[2:] {
		o.burnAll(mint, o.purseTokens(mint))
		for _, name := range o.names {
			o.burnAll(mint, o.accounts[fmt.Sprint(name, mint)])
		}
	}

	for _, mint := range o.mints {
		for _, e := range o.entries(mint) {
			o.leaveEntry(c, mint, e)
		}
		for _, e := range o.entries(mint) {
			equal(o, e.Available, 0)
		}
		equal(o, o.tokens(o.purseTokens(mint)), 0)
	}

	for _, mint := range o.items {
		if i := o.inVault(mint); i != nil {
			o.leaveItem(c, mint, o.nameOf(i.Owner))
		}
	}
}

func (o *triple) purseTokens(mint intent.Key) solana.PublicKey {
	purse, _ := o.Purse(mint)
	tokens, _ := o.Tokens(purse)
	return tokens
}

// burnAll empties a token account as the mint's permanent delegate.
func (o *triple) burnAll(mint intent.Key, account solana.PublicKey) {
	data := binary.LittleEndian.AppendUint64([]byte{8}, o.tokens(account))
	o.sure("burn", token2022(data, "wws", account, solana.PublicKey(mint), o.payer.PublicKey()))
}

// leaveEntry requests all of an entry, and takes the steps that the wallet names until it is empty.
func (o *triple) leaveEntry(c *wallet.Client, mint intent.Key, e vault.Entry) {
	owner := o.person(o.nameOf(e.Owner))
	must(o, c.Request(o.ctx, nil, mint, []wallet.EntryAmount{{Owner: owner, Entry: e.Number, Amount: vault.Everything}}))

	for range 6 {
		v, clock, err := c.Vault(o.ctx)
		must(o, err)
		now, err := c.EntryAt(o.ctx, mint, e.Number)
		must(o, err)

		switch r := wallet.NextStep(v, *now, clock); r.Step {
		case wallet.StepEmpty:
			return
		case wallet.StepDrop:
			must(o, c.DropPendingBy(o.ctx, owner))
		case wallet.StepTake:
			o.take(c, mint, owner, now)
		default:
			o.jump(r.Time - o.time)
		}
	}
	o.Fatalf("entry %d of %s is not empty after 6 steps, want it paid", e.Number, mint)
}

// take withdraws all of an entry, and wants its owner to get all of it.
func (o *triple) take(c *wallet.Client, mint intent.Key, owner solana.PrivateKey, e *vault.Entry) {
	if o.Token2022[mint] {
		err := c.Withdraw(o.ctx, o.payer, mint, owner, e.Number)
		if _, refused := errors.AsType[*wallet.FailedError](err); !refused {
			o.Fatalf("a withdrawal from an empty purse: got %v, want it refused", err)
		}

		data := binary.LittleEndian.AppendUint64([]byte{7}, e.Available)
		o.sure("returned", token2022(data, "wws", solana.PublicKey(mint), o.purseTokens(mint), o.payer.PublicKey()))
		defer o.burnAll(mint, o.Associated(owner.PublicKey(), mint)) // the supply needs room for the next entry
	}

	before, err := c.TokenBalance(o.ctx, owner.PublicKey(), mint)
	must(o, err)
	must(o, c.Withdraw(o.ctx, nil, mint, owner, e.Number))
	equal(o, o.tokens(o.Associated(owner.PublicKey(), mint))-before, e.Available)
}

// leaveItem withdraws an item after its delay.
func (o *triple) leaveItem(c *wallet.Client, mint intent.Key, name string) {
	owner := o.person(name)
	o.jump(dropTime + 1)
	must(o, c.DropPendingBy(o.ctx, owner))
	must(o, c.RequestItemBy(o.ctx, nil, owner, mint))

	o.jump(withdrawDelay)
	i, err := c.Item(o.ctx, o.key(name), mint)
	must(o, err)
	must(o, c.WithdrawItemBy(o.ctx, nil, owner, i))
	equal(o, o.tokens(i.Source), 1)
	o.holder[mint] = name
}
