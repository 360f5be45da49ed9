package wallet_test

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/programs/system"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// feeOf returns the priority fee of a transaction of version 1.
func feeOf(tx *solana.Transaction) uint64 { return *tx.Message.TransactionConfig.PriorityFee }

func TestThePriorityFeeFollowsThePriceUpToTheCap(t *testing.T) {
	m := newMoody(t)
	poor := key(8)
	must(t, m.client.Airdrop(t.Context(), 890_880+2*chain.UsualFee, poor.PublicKey()))

	for _, c := range []struct {
		name  string
		price uint64
		most  *uint64
		payer solana.PrivateKey
		want  func(units uint64) uint64
	}{
		{name: "a quiet cluster", want: func(uint64) uint64 { return 0 }},
		{name: "a busy cluster", price: 10_000, want: func(units uint64) uint64 { return (units + 99) / 100 }},
		{name: "a price beyond reason", price: 1<<64 - 1, want: func(uint64) uint64 { return wallet.DefaultMaxPriorityFee }},
		{name: "a lower cap", price: 10_000, most: new(uint64(7)), want: func(uint64) uint64 { return 7 }},
		{name: "a payer without SOL to spare", price: 10_000, payer: poor, want: func(uint64) uint64 { return 0 }},
	} {
		m.charge(c.price)

		client := wallet.New(wallet.Config{RPC: m.through, Addresses: m.at, MaxPriorityFee: c.most})
		must(t, client.Deposit(t.Context(), c.payer, m.mint, m.ten()))

		tx := m.sent()[0]
		if want := c.want(uint64(*tx.Message.TransactionConfig.ComputeUnitLimit)); feeOf(tx) != want {
			t.Errorf("%s: got a priority fee of %d lamports, want %d", c.name, feeOf(tx), want)
		}
	}
}

func TestADraftHasAFeeOnlyOnRequest(t *testing.T) {
	m := newMoody(t)
	m.charge(1_000_000)
	draft := func(most *uint64) (*wallet.Unsigned, wallet.Move) {
		move := m.move()
		move.MaxPriorityFee = most
		u, err := m.client.Unsigned(t.Context(), move)
		must(t, err)
		must(t, wallet.CheckMove(m.at, move, u.Bytes))
		return u, move
	}

	if plain, _ := draft(nil); plain.PriorityFee != 0 {
		t.Errorf("without a cap: got a priority fee of %d, want none", plain.PriorityFee)
	}
	own, _ := draft(new(uint64(0)))
	if tx, err := solana.TransactionFromBytes(own.Bytes); err != nil || tx.Message.AccountKeys.Has(solana.ComputeBudget) {
		t.Errorf("with a cap of 0: got %v, %v, want no compute budget, which keeps wallets from adding theirs", tx, err)
	}

	priced, move := draft(new(uint64(5_000)))
	for _, most := range []*uint64{nil, new(priced.PriorityFee - 1)} {
		move.MaxPriorityFee = most
		if err := wallet.CheckMove(m.at, move, priced.Bytes); !errors.Is(err, wallet.ErrOtherMove) {
			t.Errorf("a fee above the wallet's cap: got %v, want %v", err, wallet.ErrOtherMove)
		}
	}

	before, err := m.client.Lamports(t.Context(), m.owner.PublicKey())
	must(t, err)
	must(t, m.relay(t, priced, nil))
	after, err := m.client.Lamports(t.Context(), m.owner.PublicKey())
	must(t, err)
	if paid := before - after - chain.UsualFee; paid != priced.PriorityFee || paid < 4_999 {
		t.Errorf("paid %d lamports for priority, want the draft's %d, which is the cap", paid, priced.PriorityFee)
	}
}

// A pricedMove is a transaction of docs/spec/vectors/moves-priced.json. Its wallet allows a priority
// fee of 1,000 lamports, and wrapping.
type pricedMove struct {
	Name  string `json:"name"`
	Valid bool   `json:"valid"`
	move

	made wallet.Move
	ixs  []solana.Instruction
}

// pricedMoves returns drafts with fees and with wrapping, and drafts that abuse each.
func pricedMoves(t *testing.T) (vault.Addresses, []pricedMove) {
	at, shown, moves := vectorMoves(t)
	const deposit, withdraw = 2, 5 // among the vectors
	me, other, sol := key(7).PublicKey(), key(9).PublicKey(), intent.Key(solana.WrappedSol)
	own, amount := at.Associated(me, sol), moves[deposit].Amount

	var out []pricedMove
	add := func(name string, valid bool, i int, before []solana.Instruction, after ...solana.Instruction) {
		m := moves[i]
		m.Mint, shown[i].Mint = sol, sol
		m.Extended, m.Wrap, m.MaxPriorityFee = true, true, new(uint64(1_000))
		ixs, err := m.WithExtras(at, wallet.Extras{})
		must(t, err)
		out = append(out, pricedMove{name, valid, shown[i], m, slices.Concat(before, ixs, after)})
	}

	list := func(ixs ...solana.Instruction) []solana.Instruction { return ixs }
	token := func(tag byte, accounts ...*solana.AccountMeta) solana.Instruction {
		return solana.NewInstruction(solana.TokenProgramID, append(solana.AccountMetaSlice{solana.Meta(own).WRITE()},
			accounts...), []byte{tag})
	}
	wrap := func(lamports uint64, to solana.PublicKey) []solana.Instruction {
		return list(wallet.CreateAssociated(at, me, sol), system.NewTransferInstruction(lamports, me, to).Build(), token(17))
	}
	unwrap := func(to solana.PublicKey) solana.Instruction {
		return token(9, solana.Meta(to).WRITE(), solana.Meta(me).SIGNER())
	}

	limit, price := vault.ComputeLimit, vault.ComputePrice
	add("a fee at the cap", true, deposit, list(limit(10_000), price(100_000)))
	add("a fee above the cap", false, deposit, list(limit(10_000), price(100_001)))
	add("a price without a limit", false, deposit, list(price(100_000)))
	add("a fee that overflows", false, deposit, list(limit(1<<16), price(1<<48)))
	add("a second price", false, deposit, list(limit(10_000), price(1), price(100_001), price(1)))

	add("a deposit that wraps", true, deposit, wrap(amount, own))
	add("a deposit that wraps and closes", true, deposit, wrap(amount, own), unwrap(me))
	add("wrapping more than the deposit", false, deposit, wrap(amount+1, own))
	add("wrapping for another", false, deposit, wrap(amount, other))
	add("a withdrawal that unwraps", true, withdraw, nil, unwrap(me))
	add("unwrapping for another", false, withdraw, nil, unwrap(other))
	add("a withdrawal that wraps", false, withdraw, wrap(1, own))
	return at, out
}

func TestFeesAndWrappingAreChecked(t *testing.T) {
	at, list := pricedMoves(t)
	relay := wallet.New(wallet.Config{Addresses: at})
	for i, m := range list {
		tx, err := solana.NewTransaction(m.ixs, solana.Hash{4}, solana.TransactionPayer(key(7).PublicKey()))
		must(t, err)
		tx.Signatures = make([]solana.Signature, 1)
		raw, err := tx.MarshalBinary()
		must(t, err)
		list[i].Transaction = hex.EncodeToString(raw)

		if err := wallet.CheckMove(at, m.made, raw); errors.Is(err, wallet.ErrOtherMove) == m.Valid {
			t.Errorf("%s: got %v, want it accepted: %t", m.Name, err, m.Valid)
		}
		if _, err := relay.ParseMove(signed(t, key(7), raw)); m.Valid && err != nil {
			t.Errorf("%s: got %v, want it relayed", m.Name, err)
		}
		if m.made.Wrap, m.made.MaxPriorityFee = false, nil; wallet.CheckMove(at, m.made, raw) == nil {
			t.Errorf("%s: accepted by a wallet that allows neither, want it refused", m.Name)
		}
	}

	got, err := json.MarshalIndent(list, "", " ")
	must(t, err)
	got = append(got, '\n')
	const file = "../../docs/spec/vectors/moves-priced.json"
	if *update {
		must(t, os.WriteFile(file, got, 0o644))
	}

	want, err := os.ReadFile(file)
	must(t, err)
	if string(want) != string(got) {
		t.Errorf("%s differs from what this package builds; run this test with -update", file)
	}
}
