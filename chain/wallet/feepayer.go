package wallet

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// The transactions of a wallet whose fee and rent a sponsor pays (docs/spec/sponsor.md).

const (
	// openingMemo makes the wallet a signer of a sponsored opening, which itself needs only its payer.
	openingMemo = "Paradox entry"

	// maxItemRent is the rent of an item and of its token account, in lamports.
	maxItemRent = rentPerByte * (2*accountOverhead + vault.ItemSize + tokenAccountSize)
	// rentPerByte is the highest rent that Solana has asked for a byte, in lamports.
	rentPerByte = 6_960
	// accountOverhead is the number of bytes that an account pays rent for besides its data.
	accountOverhead = 128
)

// sponsored reports whether another key than the wallet pays for the move.
func (m Move) sponsored() bool { return m.FeePayer != intent.Key{} && m.FeePayer != m.Wallet }

func (m Move) feePayer() solana.PublicKey {
	if m.sponsored() {
		return solana.PublicKey(m.FeePayer)
	}

	return solana.PublicKey(m.Wallet)
}

// walletOf returns the wallet of a message that parseTransaction accepts: its last signer.
func walletOf(m *solana.Message) solana.PublicKey {
	return m.AccountKeys[m.Header.NumRequiredSignatures-1]
}

// opening returns the instructions that open an entry. Its rent goes back to the fee payer when it is closed.
func opening(at vault.Addresses, m Move) []solana.Instruction {
	open := at.OpenEntry(m.feePayer(), m.Mint, m.Owner, m.Entry)
	if !m.sponsored() {
		return []solana.Instruction{open}
	}

	signer := solana.AccountMetaSlice{solana.Meta(solana.PublicKey(m.Wallet)).SIGNER()}

	return []solana.Instruction{open, solana.NewInstruction(solana.MemoProgramID, signer, []byte(openingMemo))}
}

// prepareSponsored returns the instructions of a sponsored move. They name the sponsor as the payer
// of a token account only if that is missing, because a sponsor must count the rent as a gift.
func (c *Client) prepareSponsored(ctx context.Context, m Move) ([]solana.Instruction, error) {
	if !m.withdraws() && !m.wraps() {
		return c.prepareFor(ctx, m.feePayer(), m)
	}

	k := solana.PublicKey(m.Wallet)

	there, err := c.exists(ctx, m.addresses(c.cfg.Addresses).Associated(k, m.Mint))
	if err != nil {
		return nil, err
	}

	if there {
		return c.prepareFor(ctx, k, m)
	}

	return c.prepareFor(ctx, m.feePayer(), m)
}

// claimedRentPayer returns who appears to pay the rent in a transaction of the move.
func (m Move) claimedRentPayer(ixs []vault.Instruction) solana.PublicKey {
	k := solana.PublicKey(m.Wallet)
	byWallet := func(ix vault.Instruction) bool {
		return ix.Program == solana.SPLAssociatedTokenAccountProgramID && names(ix, 0, k)
	}

	if slices.ContainsFunc(ixs, byWallet) {
		return k
	}

	return m.feePayer()
}

// names reports whether an instruction has a key at an index of its accounts.
func names(ix vault.Instruction, index int, k solana.PublicKey) bool {
	return index < len(ix.Accounts) && ix.Accounts[index] == k
}

// isItemRent reports whether an instruction transfers at most maxItemRent lamports.
func isItemRent(program solana.PublicKey, data []byte) bool {
	return isTransfer(program, data) && transferred(data) <= maxItemRent
}

// errVersion1 refuses a message whose header, and not an instruction, sets its priority fee.
var errVersion1 = errors.New("its version is neither legacy nor 0")

// checkSigners checks that the signers of a draft are the move's fee payer and its wallet.
func (m Move) checkSigners(message *solana.Message) error {
	want := slices.Compact([]solana.PublicKey{m.feePayer(), solana.PublicKey(m.Wallet)})

	switch got := message.AccountKeys[:message.Header.NumRequiredSignatures]; {
	case message.GetVersion() == solana.MessageVersionV1:
		return errVersion1
	case slices.Equal(got, want):
		return nil
	case slices.Equal(got, want[1:]):
		return errors.New("the wallet would pay for it; the node may be too old for a fee payer")
	}

	return errors.New("another wallet signs it")
}

// checkSignatures verifies the signatures of a transaction. That of a sponsor may be missing.
func checkSignatures(tx *solana.Transaction) error {
	message, err := tx.Message.MarshalBinary()
	if err != nil {
		return errUndecodable
	}

	for i, sig := range tx.Signatures {
		missing := i < len(tx.Signatures)-1 && sig.IsZero()
		if !missing && !intent.VerifySignature(intent.Key(tx.Message.AccountKeys[i]), message, intent.Signature(sig)) {
			return errors.New("its signature does not hold")
		}
	}

	return nil
}

// Sign returns a transaction with the signature of its wallet or of its sponsor. It does not look at
// what the transaction does: a wallet calls [CheckMove] first, and a sponsor [CheckSponsored].
func Sign(raw []byte, key solana.PrivateKey) ([]byte, error) {
	tx, err := parseTransaction(raw, func(tx *solana.Transaction) error {
		index := slices.Index(tx.Message.AccountKeys[:len(tx.Signatures)], key.PublicKey())
		if index < 0 {
			return fmt.Errorf("%s is not among its signers", key.PublicKey())
		}

		message, err := tx.Message.MarshalBinary()
		if err == nil {
			tx.Signatures[index], err = key.Sign(message)
		}

		return err
	})
	if err != nil {
		return nil, fmt.Errorf("signing a transaction: %w", err)
	}

	return tx.MarshalBinary()
}
