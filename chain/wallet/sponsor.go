package wallet

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// ErrNotSponsored is returned for a transaction that a sponsor must not sign.
var ErrNotSponsored = errors.New("do not sponsor this transaction")

// A SponsorPolicy is what a sponsor agrees to pay for. Amounts are in lamports, for one transaction.
type SponsorPolicy struct {
	Sponsor intent.Key
	// Wallet is the only wallet that the sponsor pays for. With the zero key, it pays for any.
	Wallet intent.Key
	// MaxPriorityFee bounds the compute limit times its price. Clients offer up to [DefaultMaxPriorityFee].
	MaxPriorityFee uint64
	// MaxGift bounds the rent that the wallet can keep: that of its token account, or of an item.
	MaxGift uint64
}

// A Sponsorship is a transaction that a sponsor can sign.
type Sponsorship struct {
	Wallet intent.Key // Wallet has signed it.
	// Signature is the wallet's. Anyone can present a transaction again, so charge a budget once for each.
	Signature solana.Signature
	Blockhash solana.Hash
	// Cost is the most that it can take from the sponsor unless rent has risen, in lamports.
	// Gift is the part that the wallet can keep.
	Cost, Gift uint64
}

const (
	// maxEntryRent is the rent of an entry that begins a page.
	maxEntryRent = rentPerByte * (accountOverhead + vault.PageHeaderSize + vault.EntrySize)
	// token2022AccountSize is more than a new account of Token-2022 has with all extensions that a mint can require.
	token2022AccountSize = 256
)

// CheckSponsored checks a transaction before its sponsor signs it, by the rules of docs/spec/sponsor.md.
// It must be signed by its wallet, consist of that wallet's moves with this vault, and take nothing
// from the sponsor but a bounded fee and rent. The error wraps [ErrNotSponsored].
func CheckSponsored(at vault.Addresses, policy SponsorPolicy, raw []byte) (Sponsorship, error) {
	var s Sponsorship

	_, err := parseTransaction(raw, func(tx *solana.Transaction) (err error) {
		if err = policy.checkSigners(tx, raw); err == nil {
			s, err = policy.price(at, tx)
		}

		return err
	})
	if err != nil {
		return Sponsorship{}, fmt.Errorf("%w: %w", ErrNotSponsored, err)
	}

	return s, nil
}

// checkSigners checks the form of a transaction, and that its wallet has signed it for the sponsor.
func (p SponsorPolicy) checkSigners(tx *solana.Transaction, raw []byte) error {
	keys := tx.Message.AccountKeys
	again, err := tx.MarshalBinary()

	switch {
	case tx.Message.GetVersion() == solana.MessageVersionV1:
		return errVersion1
	case err != nil, !bytes.Equal(again, raw):
		return errUndecodable
	case len(tx.Signatures) != signatures, keys[0] != solana.PublicKey(p.Sponsor):
		return errors.New("its signers are not the sponsor and one wallet")
	case len(slices.Clone(keys).Dedupe()) != len(keys):
		return errors.New("it lists an account twice")
	case p.Wallet != intent.Key{} && keys[1] != solana.PublicKey(p.Wallet):
		return errors.New("it is of another wallet")
	}

	tx.Signatures[0] = solana.Signature{}

	return checkSignatures(tx)
}

// price adds up what a transaction can cost the sponsor, and checks it against the policy.
func (p SponsorPolicy) price(at vault.Addresses, tx *solana.Transaction) (Sponsorship, error) {
	all, err := instructionsOf(&tx.Message)
	if err != nil {
		return Sponsorship{}, err
	}

	ixs, fee := splitBudget(all, true)
	if fee > p.MaxPriorityFee {
		return Sponsorship{}, fmt.Errorf("its priority fee is above %d lamports", p.MaxPriorityFee)
	}

	b := bill{at: at, sponsor: solana.PublicKey(p.Sponsor), wallet: walletOf(&tx.Message), ixs: ixs}
	for i, ix := range ixs {
		if !b.add(i) {
			return Sponsorship{}, fmt.Errorf("a call of %s is not part of a move of this wallet, or uses the sponsor",
				ix.Program)
		}
	}

	switch {
	case !slices.ContainsFunc(ixs, func(ix vault.Instruction) bool { return ix.Program == at.Program }):
		return Sponsorship{}, errors.New("it does not call the vault")
	case b.entries > 1:
		return Sponsorship{}, errors.New("it opens more than one entry")
	case b.gift > p.MaxGift:
		return Sponsorship{}, fmt.Errorf("it gives away %d lamports of rent, at most %d are allowed", b.gift, p.MaxGift)
	}

	return Sponsorship{
		Wallet: intent.Key(b.wallet), Signature: tx.Signatures[1], Blockhash: tx.Message.RecentBlockhash,
		Cost: signatures*chain.UsualFee + min(fee, math.MaxInt64) + b.entries*maxEntryRent + b.gift, Gift: b.gift,
	}, nil
}

// A bill adds up the rent that the instructions of a transaction take from its sponsor.
type bill struct {
	at              vault.Addresses
	sponsor, wallet solana.PublicKey
	ixs             []vault.Instruction

	entries uint64 // entries counts those whose rent goes back to the sponsor.
	gift    uint64 // gift is the rent that goes to another key, in lamports.
}

// add adds the instruction at an index, and reports whether it is allowed. The sponsor's signature
// counts for every instruction that names it, so it may stand only where its cost is known.
func (b *bill) add(i int) bool {
	ix := b.ixs[i]
	spares := func(from int) bool { return !slices.Contains(ix.Accounts[min(from, len(ix.Accounts)):], b.sponsor) }
	wrapped := b.at.Associated(b.wallet, intent.Key(solana.WrappedSol))

	switch data := string(ix.Data); ix.Program {
	case b.at.Program:
		return b.addMove(ix, spares)
	case solana.SPLAssociatedTokenAccountProgramID:
		return spares(1) && b.addTokenAccount(ix)
	case solana.SystemProgramID:
		if names(ix, 0, b.sponsor) {
			return spares(1) && i+1 < len(b.ixs) && b.addTransfer(ix, b.ixs[i+1])
		}

		return spares(0) && isTransfer(ix.Program, ix.Data) && names(ix, 0, b.wallet) && names(ix, 1, wrapped)
	case solana.TokenProgramID: // Sync native, and close.
		return spares(0) && (data == "\x11" || data == "\x09") && names(ix, 0, wrapped)
	case solana.Token2022ProgramID: // Require memos, and waive them.
		return spares(0) && (data == "\x1e\x00" || data == "\x1e\x01")
	case solana.MemoProgramID:
		return spares(0) && (data == openingMemo || data == withdrawalMemo)
	case solana.ComputeBudget: // The size of the heap and of the loaded accounts, which cost no fee.
		return spares(0) && len(data) == 5 && (data[0] == 1 || data[0] == 4)
	}

	// Lighthouse's instructions 2 to 15 only read; 0 makes its payer fund an account
	// (github.com/Jac0xb/lighthouse, programs/lighthouse/src/instruction.rs at 50e6362).
	return ix.Program.String() == assertions && len(ix.Data) > 0 && ix.Data[0] >= 2 && ix.Data[0] <= 15
}

// addMove adds a call of the vault.
func (b *bill) addMove(ix vault.Instruction, spares func(from int) bool) bool {
	const namedDeposit, closePayer = 1 + 4 + 8 + 32, 4

	if len(ix.Data) == 0 || !names(ix, 1, b.at.Vault) {
		return false
	}

	byWallet := names(ix, 0, b.wallet)
	forWallet := bytes.HasSuffix(ix.Data, b.wallet[:])

	switch vault.Tag(ix.Data[0]) {
	case vault.TagOpenEntry:
		if !byWallet {
			b.entries++
		}

		return forWallet && spares(1)
	case vault.TagDeposit:
		return byWallet && spares(0) && (forWallet || len(ix.Data) != namedDeposit)
	case vault.TagDepositItem:
		return byWallet && spares(0) && forWallet
	case vault.TagCloseEntry:
		return byWallet && (spares(0) || slices.Index(ix.Accounts, b.sponsor) == closePayer)
	case vault.TagRequest, vault.TagCancel, vault.TagWithdraw, vault.TagDelegate,
		vault.TagRequestItem, vault.TagCancelItem, vault.TagWithdrawItem:
		return byWallet && spares(0)
	}

	return false
}

// addTokenAccount adds the creation of a token account of the wallet that a call of the vault uses.
// The token program tells the account's size, so it must be a known one.
func (b *bill) addTokenAccount(ix vault.Instruction) bool {
	const account, owner, program = 1, 2, 5

	size := uint64(tokenAccountSize)
	if !names(ix, program, solana.TokenProgramID) {
		size = token2022AccountSize

		if !names(ix, program, solana.Token2022ProgramID) {
			return false
		}
	}

	if names(ix, 0, b.sponsor) {
		b.gift += rentPerByte * (accountOverhead + size)
	}

	creates := slices.Contains([]string{"", "\x00", "\x01"}, string(ix.Data))

	return creates && names(ix, owner, b.wallet) && slices.ContainsFunc(b.ixs, func(call vault.Instruction) bool {
		return call.Program == b.at.Program && slices.Contains(call.Accounts, ix.Accounts[account])
	})
}

// addTransfer adds a transfer from the sponsor: the rent of the item that the next instruction
// deposits, or the top-up of the entry that it closes.
func (b *bill) addTransfer(ix, next vault.Instruction) bool {
	const closePayer = 4

	if !isItemRent(ix.Program, ix.Data) || len(ix.Accounts) < 2 || next.Program != b.at.Program || len(next.Data) == 0 {
		return false
	}

	b.gift += transferred(ix.Data)

	if vault.Tag(next.Data[0]) == vault.TagCloseEntry {
		return isTopUp(ix.Program, ix.Data) && names(next, closePayer, ix.Accounts[1])
	}

	return vault.Tag(next.Data[0]) == vault.TagDepositItem && ix.Accounts[1] == b.wallet
}
