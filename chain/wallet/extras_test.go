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

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// An extendedMove is a transaction of docs/spec/vectors/moves-extended.json.
type extendedMove struct {
	Name  string `json:"name"`
	Valid bool   `json:"valid"`
	move

	made wallet.Move
	ixs  []solana.Instruction
}

// extendedMoves returns drafts with each kind of extra, and drafts that abuse each.
func extendedMoves(t *testing.T) (vault.Addresses, []extendedMove) {
	at, shown, moves := vectorMoves(t)
	const deposit, withdraw, closing, item = 2, 5, 6, 12 // among the vectors
	me, other, mint := key(7).PublicKey(), key(9).PublicKey(), moves[0].Mint
	newer := at
	newer.Revision = vault.Revision2

	var out []extendedMove
	add := func(name string, valid bool, i int, ixs ...solana.Instruction) {
		moves[i].Extended = true
		out = append(out, extendedMove{Name: name, Valid: valid, move: shown[i], made: moves[i], ixs: ixs})
	}
	with := func(at vault.Addresses, i int, x wallet.Extras) []solana.Instruction {
		ixs, err := moves[i].WithExtras(at, x)
		must(t, err)
		return ixs
	}

	guarded := with(at, deposit, wallet.Extras{})
	delegate := func(entry uint32, d ledger.Delegation) solana.Instruction { return at.Delegate(me, mint, entry, d) }
	add("a deposit behind a delegation to its owner", true, deposit, guarded...)
	add("a deposit that names its owner", true, deposit, with(newer, deposit, wallet.Extras{})...)
	add("a deposit without a check", false, deposit, guarded[1])
	add("a check of another entry", false, deposit, delegate(8, ledger.Delegation{Key: intent.Key(me)}), guarded[1])
	add("a check in another purse", false, deposit,
		at.Delegate(me, intent.Key(other), 9, ledger.Delegation{Key: intent.Key(me)}), guarded[1])
	add("a delegation to another key", false, deposit, delegate(9, ledger.Delegation{Key: intent.Key(other)}), guarded[1])
	add("a deposit that names another owner", false, deposit,
		at.DepositFor(me, at.Associated(me, mint), mint, intent.Key(other), 9, moves[deposit].Amount))

	memo := with(at, item, wallet.Extras{Memo: true})
	approve := solana.NewInstruction(solana.Token2022ProgramID, memo[1].Accounts(), []byte{4, 1})
	add("a withdrawal with a memo", true, item, memo...)
	add("memos that stay waived", false, item, memo[:4]...)
	add("another call of Token-2022", false, item, slices.Concat(memo[:1], []solana.Instruction{approve}, memo[2:])...)

	topUp := with(at, closing, wallet.Extras{TopUp: 890_880})
	add("a closing with a top-up", true, closing, topUp...)
	add("too large a top-up", false, closing, with(at, closing, wallet.Extras{TopUp: 890_881})...)
	add("a top-up of another wallet", false, closing, system.NewTransferInstruction(1, me, other).Build(), topUp[1])
	add("two top-ups", false, closing, topUp[0], topUp[0], topUp[1])
	add("a top-up with a withdrawal", false, withdraw, append(topUp[:1:1], with(at, withdraw, wallet.Extras{})...)...)
	return at, out
}

func TestExtendedMovesAreChecked(t *testing.T) {
	at, list := extendedMoves(t)
	relay := wallet.New(wallet.Config{Addresses: at})
	for i, m := range list {
		raw, err := wallet.UnsignedBytes(solana.Hash{4}, key(7).PublicKey(), m.ixs...)
		must(t, err)
		list[i].Transaction = hex.EncodeToString(raw)

		if err := wallet.CheckMove(at, m.made, raw); errors.Is(err, wallet.ErrOtherMove) == m.Valid {
			t.Errorf("%s: got %v, want it accepted: %t", m.Name, err, m.Valid)
		}
		if _, err := relay.ParseMove(signed(t, key(7), raw)); m.Valid && err != nil {
			t.Errorf("%s: got %v, want it relayed", m.Name, err)
		}
	}

	got, err := json.MarshalIndent(list, "", " ")
	must(t, err)
	got = append(got, '\n')
	const file = "../../docs/spec/vectors/moves-extended.json"
	if *update {
		must(t, os.WriteFile(file, got, 0o644))
	}

	want, err := os.ReadFile(file)
	must(t, err)
	if string(want) != string(got) {
		t.Errorf("%s differs from what this package builds; run this test with -update", file)
	}
}
