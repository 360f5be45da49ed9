package bank

import (
	"encoding/binary"

	"github.com/gagliardetto/solana-go"
)

// The accounting of loaded data follows SIMD-0186 and Agave's svm/src/account_loader.rs.
const (
	accountBaseBytes = 64       // what an account counts besides its data
	maxLoadedBytes   = 64 << 20 // the highest limit, and the default before version 1
	setLoadedLimit   = 4        // the instruction of the compute budget program
)

// loaded returns the bytes that a transaction loads. An account that does not exist counts nothing.
func (b *Bank) loaded(read Accounts, m *solana.Message) (sum uint64) {
	for _, k := range m.AccountKeys {
		if a := b.load(read, k); a.Lamports > 0 {
			sum += accountBaseBytes + uint64(len(a.Data))
		}
	}
	return sum
}

// loadLimit returns the bytes that a transaction may load. In version 1 an unset limit is zero.
func loadLimit(m *solana.Message) uint64 {
	if m.GetVersion() == solana.MessageVersionV1 {
		if limit := m.TransactionConfig.LoadedAccountsDataSizeLimit; limit != nil {
			return min(uint64(*limit), maxLoadedBytes)
		}
		return 0
	}

	for _, ix := range m.Instructions {
		if m.AccountKeys[ix.ProgramIDIndex] == solana.ComputeBudget && len(ix.Data) == 5 && ix.Data[0] == setLoadedLimit {
			return min(uint64(binary.LittleEndian.Uint32(ix.Data[1:])), maxLoadedBytes)
		}
	}
	return maxLoadedBytes
}
