package vault

import (
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"
)

// What the vault's transactions ask for in their header. They are of version 1 (SIMD-0385): 4,096 bytes, and a limit that is not set is zero.
const (
	// maxUnits is the highest compute limit of a transaction.
	maxUnits = 1_400_000
	// loadedBytes is the limit on the data of all accounts that a transaction loads.
	loadedBytes = 4 << 20
	// maxLoadedBytes is the highest such limit.
	maxLoadedBytes = 64 << 20
	// programBytes is the part of loadedBytes that is kept for the vault program's code and for
	// small accounts. The rest holds 33 full pages, so two chunks of 16 fit.
	programBytes = 512 << 10
	// pageBytes is what a full page counts towards the limit, with the 64 bytes that SIMD-0186 adds
	// for each account.
	pageBytes = 64 + PageHeaderSize + PageEntries*EntrySize
)

// NewTransaction returns an unsigned transaction of version 1 that pays a priority fee in lamports, for the whole transaction.
func NewTransaction(payer solana.PublicKey, hash solana.Hash, priorityFee uint64, ixs ...solana.Instruction) (*solana.Transaction, error) {
	units, loaded := min(Units(ixs), maxUnits), uint32(loadedBytes)
	if slices.ContainsFunc(ixs, CallsHook) {
		units, loaded = maxUnits, maxLoadedBytes
	}
	limits := solana.TransactionConfig{}.
		WithComputeUnitLimit(units).WithLoadedAccountsDataSizeLimit(loaded).WithPriorityFee(priorityFee)

	tx, err := solana.NewTransaction(ixs, hash, solana.TransactionPayer(payer),
		solana.TransactionMessageVersion(solana.MessageVersionV1), solana.TransactionV1Config(limits))
	if err != nil {
		return nil, fmt.Errorf("building a transaction: %w", err)
	}

	return tx, nil
}

// WithdrawAccounts is the number of a withdrawal's own accounts. Those of a transfer hook follow.
const WithdrawAccounts = 8

// CallsHook reports whether an instruction of the vault is a withdrawal with the accounts of a
// transfer hook. The hook is the issuer's program, so its size and its compute units are unknown.
func CallsHook(ix solana.Instruction) bool {
	data, err := ix.Data()
	return err == nil && len(data) > 0 && Tag(data[0]) == TagWithdraw && len(ix.Accounts()) > WithdrawAccounts
}

// Units is a compute limit that instructions cannot exceed. No transaction may ask for more than 1,400,000.
func Units(ixs []solana.Instruction) uint32 {
	const (
		others       = 300_000 // instructions that call the Token and System programs, and may look for an address
		certify      = 30_000
		perSignature = 15_000
		chunk        = 20_000
		perChunkByte = 200   // a change of an entry has two bytes at least
		perAccount   = 8_000 // of a short chunk: half of a page's entries may be closed, and the search for one passes the others
	)

	var units uint32
	for _, ix := range ixs {
		data, err := ix.Data()
		if err != nil || len(data) == 0 {
			units += others
			continue
		}

		switch Tag(data[0]) {
		case TagCertify:
			units += certify + perSignature*uint32(len(data)/signedSize)
		case TagApply, TagLand, TagUnapply:
			units += chunk + max(perChunkByte*uint32(len(data)), perAccount*uint32(len(ix.Accounts())))
		default:
			units += others
		}
	}

	return units
}

// pagesOf counts the distinct pages that the chunks among the instructions touch.
func pagesOf(ixs []solana.Instruction) int {
	const kindAt = 1 + 32 // behind the tag and the hash

	pages := map[solana.PublicKey]bool{}
	for _, ix := range ixs {
		data, err := ix.Data()
		if err != nil || len(data) <= kindAt || data[kindAt] > ChunkCredits {
			continue
		}

		if tag := Tag(data[0]); tag == TagApply || tag == TagLand || tag == TagUnapply {
			accounts := ix.Accounts()
			for _, a := range accounts[min(tag.VaultPlace()+2, len(accounts)):] { // behind vault and purse
				pages[a.PublicKey] = true
			}
		}
	}
	return len(pages)
}

// Fits reports whether instructions fit one transaction that the payer alone signs: in bytes,
// accounts, compute units and loaded account data. Every page of a chunk counts as full.
func Fits(payer solana.PublicKey, ixs ...solana.Instruction) bool {
	if len(ixs) > solana.MaxInstructionsV1 || Units(ixs) > maxUnits || programBytes+pagesOf(ixs)*pageBytes > loadedBytes {
		return false
	}

	tx, err := NewTransaction(payer, solana.Hash{}, 0, ixs...)
	if err != nil || len(tx.Message.AccountKeys) > solana.MaxAddressesV1 {
		return false
	}
	tx.Signatures = make([]solana.Signature, tx.Message.Header.NumRequiredSignatures)
	raw, err := tx.MarshalBinary()
	return err == nil && len(raw) <= solana.MaxTransactionSizeV1
}

// Pack distributes instructions over transactions: as many as fit go into one, in their order.
func Pack(payer solana.PublicKey, ixs []solana.Instruction) [][]solana.Instruction {
	var out [][]solana.Instruction
	for len(ixs) > 0 {
		n := 1
		for n < len(ixs) && Fits(payer, ixs[:n+1]...) {
			n++
		}
		out = append(out, ixs[:n])
		ixs = ixs[n:]
	}
	return out
}
