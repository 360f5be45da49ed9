package bank_test

import (
	"encoding/binary"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/localnet/bank"
	"github.com/phantom-paradox/paradox/chain/vault/model"
)

func TestLoadedDataIsLimited(t *testing.T) {
	s, payer, large := newState(), key(1).PublicKey(), key(70).PublicKey()
	s[large] = &bank.Account{Lamports: 1e12, Owner: solana.TokenProgramID, Data: make([]byte, 100_000)}
	read := func(k solana.PublicKey) *bank.Account { return s[k] }
	pay := solana.NewInstruction(solana.SystemProgramID, metas("bwr", payer, large, key(71).PublicKey()),
		binary.LittleEndian.AppendUint64([]byte{2, 0, 0, 0}, 1))

	const loads = 100_000 + 3*64 // the payer, the large account and System; the fourth does not exist
	for limit, want := range map[uint32]string{loads: "null", loads - 1: `"MaxLoadedAccountsDataSizeExceeded"`} {
		limits := solana.TransactionConfig{}.WithComputeUnitLimit(1000).WithLoadedAccountsDataSizeLimit(limit)
		tx, err := solana.NewTransaction([]solana.Instruction{pay}, solana.Hash{}, solana.TransactionPayer(payer),
			solana.TransactionMessageVersion(solana.MessageVersionV1), solana.TransactionV1Config(limits))
		if err != nil {
			t.Fatal(err)
		}
		if got := text(t, bank.New().Execute(read, tx, model.Clock{})); got != want {
			t.Errorf("version 1 with a limit of %d: got %s, want %s", limit, got, want)
		}
		if got := text(t, bank.New().Replay(read, tx, model.Clock{})); got != "null" {
			t.Errorf("replayed with a limit of %d: got %s, want no error", limit, got)
		}

		set := solana.NewInstruction(solana.ComputeBudget, nil, binary.LittleEndian.AppendUint32([]byte{4}, limit+64))
		if got := text(t, s.run(t, set, pay)); got != want {
			t.Errorf("legacy with a limit of %d: got %s, want %s", limit+64, got, want)
		}
	}
}
