package settling

import (
	"fmt"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/routine"
	"github.com/phantom-paradox/paradox/chain/vault"
)

const (
	// priceWait bounds the question for the price: settling must not wait for an endpoint that does not answer it.
	priceWait = time.Second
	// priceAccounts is Solana's limit on the accounts of one getRecentPrioritizationFees.
	priceAccounts = 128
	// dearBlocks is in how many of the 150 blocks that a node remembers a price must have been paid to count. The
	// settlers' own transactions are among them: with fewer, a price that has once risen would keep itself up.
	dearBlocks = 75
)

// firstPrice returns the priority price with which a job begins, in micro-lamports per compute unit: what it took in
// half of the recent blocks to write the accounts of its transactions, but at least basePrice and at most the usual
// cap. It is basePrice if the endpoint does not tell.
func (m *Machine) firstPrice(sc *routine.Scope, drafts []draft) uint64 {
	request := Prices{Via: m.pool(), Written: written(drafts)}

	blocks, err := routine.Ask[[]rpc.PriorizationFeeResult](sc.WithTimeout(priceWait), request)
	if err != nil || len(blocks) < dearBlocks {
		return basePrice
	}

	prices := make([]uint64, len(blocks))
	for i, b := range blocks {
		prices[i] = b.PrioritizationFee
	}
	slices.Sort(prices)
	return min(max(prices[len(prices)-dearBlocks], basePrice), m.cfg.usualCap())
}

// written returns the accounts that transactions write, each once, as many as one question can name.
func written(drafts []draft) solana.PublicKeySlice {
	var out solana.PublicKeySlice
	for _, d := range drafts {
		for _, ix := range d.ixs {
			for _, a := range ix.Accounts() {
				if a.IsWritable && !out.Has(a.PublicKey) && len(out) < priceAccounts {
					out = append(out, a.PublicKey)
				}
			}
		}
	}
	return out
}

// A leader takes first the transaction that earns it most per unit of requested cost (Agave 4.2,
// core/src/transaction_priority.rs). It earns the priority fee and half the signature fee. These
// are the parts of the cost beside the compute limit (cost-model/src/cost_model.rs).
const (
	signatureCost    = 720
	writeLockCost    = 300
	dataBytesPerUnit = 4
	loadedPageBytes  = 32 << 10
	loadedPageCost   = 8
	signatureReward  = chain.UsualFee / 2
)

// setFees gives drafts their compute limits and priority fees, such that each pays at least price,
// in micro-lamports per unit, and ranks 1 % above the one behind it.
//
// The signature fee alone ranks a small transaction far above a large one. Outbidding that would be
// expensive, so no draft asks for fewer units than one before it.
func setFees(payer solana.PublicKey, drafts []draft, price uint64) error {
	var units uint32
	for i := range drafts {
		units = max(units, min(vault.Units(drafts[i].ixs), maxUnits))
		drafts[i].units = units
	}

	var laterReward, laterCost uint64 = 0, 1
	for i := len(drafts) - 1; i >= 0; i-- {
		b := &drafts[i]
		tx, err := b.transaction(payer, solana.Hash{})
		if err != nil {
			return fmt.Errorf("building %s: %w", b.what, err)
		}

		cost := requestedCost(&tx.Message)
		reward := max(signatureReward+price*uint64(b.units)/1_000_000, laterReward*cost*101/(laterCost*100)+1)
		b.fee = reward - signatureReward
		laterReward = reward
		laterCost = cost
	}
	return nil
}

// maxUnits is the highest compute limit of a transaction.
const maxUnits = 1_400_000

// transaction returns the unsigned transaction of a draft.
func (b *draft) transaction(payer solana.PublicKey, hash solana.Hash) (*solana.Transaction, error) {
	tx, err := vault.NewTransaction(payer, hash, b.fee, b.ixs...)
	if err != nil {
		return nil, err
	}
	tx.Message.TransactionConfig = tx.Message.TransactionConfig.WithComputeUnitLimit(b.units)
	return tx, nil
}

// requestedCost returns the cost by which Agave divides a transaction's reward.
func requestedCost(m *solana.Message) uint64 {
	h := m.Header
	limits := m.TransactionConfig
	locks := len(m.AccountKeys) - int(h.NumReadonlySignedAccounts) - int(h.NumReadonlyUnsignedAccounts)
	data := 0
	for _, ix := range m.Instructions {
		data += len(ix.Data)
	}

	pages := (uint64(*limits.LoadedAccountsDataSizeLimit) + loadedPageBytes - 1) / loadedPageBytes
	return uint64(*limits.ComputeUnitLimit) + pages*loadedPageCost +
		uint64(int(h.NumRequiredSignatures)*signatureCost+locks*writeLockCost+data/dataBytesPerUnit)
}
