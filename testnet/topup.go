package testnet

import (
	"context"
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"
	"golang.org/x/sync/errgroup"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

const (
	// depositsPerTransaction keeps a transaction within Solana's 64 instructions: a deposit makes two inner ones.
	depositsPerTransaction = 20
	// depositsAtOnce is how many transactions wait for their confirmation together.
	depositsAtOnce = 32
)

// lackingFunds returns the owners that have no entry, or less than half of the opening balance in it.
func (b *bank) lackingFunds(ctx context.Context, mint intent.Key, owners []intent.Key) ([]intent.Key, error) {
	entries, err := b.client.Entries(ctx, mint)
	if err != nil {
		return nil, fmt.Errorf("reading entries: %w", err)
	}

	funded := make(map[intent.Key]bool, len(entries))
	for _, e := range slices.Backward(entries) { // An owner's lowest entry is its account.
		funded[e.Owner] = e.Available >= openingUnits/2
	}

	return slices.DeleteFunc(slices.Clone(owners), func(k intent.Key) bool { return funded[k] }), nil
}

// topUp opens the entries of at least one owner, and deposits the opening balance into each. The last owner's deposit
// lands last, so a member that sees it has seen all. The payer deposits its own tokens, which saves a token account
// and a signature per owner.
func (b *bank) topUp(ctx context.Context, mint intent.Key, owners []intent.Key) error {
	numbers, err := b.client.OpenEntriesBy(ctx, b.payer, mint, owners)
	if err != nil {
		return fmt.Errorf("opening entries: %w", err)
	}

	payer := b.payer.PublicKey()
	all := wallet.Grant{Owner: payer, Amount: openingUnits * uint64(len(owners))}

	if err := b.client.Mint(ctx, b.payer, mint, []wallet.Grant{all}); err != nil {
		return fmt.Errorf("minting: %w", err)
	}

	addresses := chain.Addresses(b.file)
	source := addresses.Associated(payer, mint)
	deposits := make([]solana.Instruction, len(owners))

	for i, owner := range owners {
		deposits[i] = addresses.Deposit(payer, source, mint, numbers[owner], openingUnits)
	}

	last := len(deposits) - 1
	if err := b.sendDeposits(ctx, deposits[:last]); err != nil {
		return err
	}

	return b.sendDeposits(ctx, deposits[last:])
}

// sendDeposits sends the payer's deposits, which land in any order.
func (b *bank) sendDeposits(ctx context.Context, deposits []solana.Instruction) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(depositsAtOnce)

	for some := range slices.Chunk(deposits, depositsPerTransaction) {
		g.Go(func() error { return b.client.SendSigned(ctx, b.payer, nil, some...) })
	}

	if err := g.Wait(); err != nil {
		return fmt.Errorf("depositing: %w", err)
	}

	return nil
}
