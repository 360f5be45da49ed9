package wallet

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// Transactions of wallets whose keys this process does not have, such as those in a browser: built here, signed there, and passed on.

// An Unsigned is a transaction that its wallet has still to sign, and after it the fee payer if that is another key.
type Unsigned struct {
	Bytes []byte // with zeros instead of the signatures
	Valid uint64 // the last block height at which it can be in a block

	PriorityFee uint64 // PriorityFee is what it pays for its priority, in lamports.
}

// mostUnits returns a compute limit that the instructions of a move cannot exceed.
func mostUnits(ixs []solana.Instruction) uint32 {
	if slices.ContainsFunc(ixs, vault.CallsHook) {
		return hookUnits
	}
	return moveUnits
}

// price returns the highest price at which the budget's limit costs no more than its fee.
func (b budget) price() uint64 { return b.fee * microLamports / uint64(max(b.units, 1)) }

// legacyBytes encodes an unsigned transaction with the instructions that set its budget. The zero
// budget has none.
func legacyBytes(hash solana.Hash, owner solana.PublicKey, b budget, ixs []solana.Instruction) ([]byte, error) {
	tx, err := legacyTransaction(hash, owner, b, ixs)
	if err != nil {
		return nil, err
	}
	return encodeUnsigned(tx)
}

func legacyTransaction(
	hash solana.Hash, owner solana.PublicKey, b budget, ixs []solana.Instruction,
) (*solana.Transaction, error) {
	var head []solana.Instruction
	if b.units > 0 {
		head = append(head, vault.ComputeLimit(b.units))
	}
	if b.fee > 0 {
		head = append(head, vault.ComputePrice(b.price()))
	}

	tx, err := solana.NewTransaction(append(head, ixs...), hash, solana.TransactionPayer(owner))
	if err != nil {
		return nil, fmt.Errorf("building a transaction: %w", err)
	}
	return tx, nil
}

// encodeUnsigned encodes a transaction with zeros instead of its signatures.
func encodeUnsigned(tx *solana.Transaction) ([]byte, error) {
	tx.Signatures = make([]solana.Signature, tx.Message.Header.NumRequiredSignatures)
	raw, err := tx.MarshalBinary()
	if err != nil {
		return nil, fmt.Errorf("encoding a transaction: %w", err)
	}
	return raw, nil
}

// A Move is a wallet's operation on the vault: one transaction, which the wallet signs.
type Move struct {
	Tag    vault.Tag // open or close entry; deposit, request, cancel or withdraw, also of an item
	Wallet intent.Key
	Mint   intent.Key
	Owner  intent.Key // of the entry that is opened: any wallet
	Entry  uint32     // the wallet's own; an item has none
	Amount uint64     // in base units, of a deposit and a request
	Payer  intent.Key // of the rent of an entry that is closed: it gets it back

	Token2022 bool // the mint of the item is of Token-2022

	// Extended makes Unsigned add what the move needs besides the vault's instruction: the check of
	// a deposit's owner, a transfer hook's accounts, a memo, or the top-up of a closing. It makes
	// CheckMove refuse a deposit without the check of its owner.
	Extended bool

	// MaxPriorityFee makes Unsigned estimate the compute limit and a priority fee of at most so many
	// lamports, and CheckMove accept such a fee. With 0, Unsigned sets neither, so that a wallet such
	// as Phantom adds its own. With nil, the limit is fixed and there is no fee.
	MaxPriorityFee *uint64
	// Expired is the number of drafts of this move that were sent and have expired. Each doubles the
	// price.
	Expired uint8

	// Wrap makes a deposit of wrapped SOL wrap what the wallet's token account lacks, and a withdrawal
	// close that account, which unwraps all that it holds. It implies Extended for Unsigned.
	Wrap bool

	// Renew makes a withdrawal end with a new request of so many base units.
	Renew uint64

	// FeePayer is a sponsor that pays the fee and the rent instead of the wallet, and signs after it.
	// It implies Extended. With the zero key, the wallet pays.
	FeePayer intent.Key
}

// addresses returns the addresses with the token program of an item, which is in no network file.
func (m Move) addresses(at vault.Addresses) vault.Addresses {
	if m.ofItem() {
		at.Token2022 = map[intent.Key]bool{m.Mint: m.Token2022}
	}
	return at
}

// instructions returns a move without extras, for which the wallet pays.
func (m Move) instructions(at vault.Addresses) ([]solana.Instruction, error) {
	return m.build(at, solana.PublicKey(m.Wallet), extras{})
}

// build returns what a move consists of. Deposits come from the wallet's associated token account;
// withdrawals go there, and create it at the cost of pays if it is missing.
func (m Move) build(at vault.Addresses, pays solana.PublicKey, x extras) ([]solana.Instruction, error) {
	at, k := m.addresses(at), solana.PublicKey(m.Wallet)
	own := at.Associated(k, m.Mint)

	switch m.Tag {
	case vault.TagOpenEntry:
		return opening(at, m), nil
	case vault.TagDeposit:
		return x.wrap.around(at, pays, m, deposit(at, m, x.owner)), nil
	case vault.TagRequest:
		return []solana.Instruction{at.Request(k, m.Mint, m.Entry, m.Amount)}, nil
	case vault.TagCancel:
		return []solana.Instruction{at.Cancel(k, m.Mint, m.Entry)}, nil

	case vault.TagWithdraw:
		ixs := payOut(at, pays, m, x.memo, at.Withdraw(k, own, m.Mint, m.Entry, x.hook...))
		if ixs = x.wrap.around(at, pays, m, ixs); m.Renew > 0 {
			ixs = append(ixs, at.Request(k, m.Mint, m.Entry, m.Renew))
		}
		return ixs, nil
	case vault.TagCloseEntry:
		end := at.Close(k, solana.PublicKey(m.Payer), m.Mint, m.Entry)
		if x.topUp > 0 {
			return []solana.Instruction{transfer(pays, solana.PublicKey(m.Payer), x.topUp), end}, nil
		}
		return []solana.Instruction{end}, nil

	case vault.TagDepositItem:
		put := at.DepositItem(k, own, at.TokenProgram(m.Mint), m.Mint, m.Wallet)
		if x.itemRent > 0 {
			return []solana.Instruction{transfer(pays, k, x.itemRent), put}, nil
		}
		return []solana.Instruction{put}, nil
	case vault.TagRequestItem:
		return []solana.Instruction{at.RequestItem(k, m.Mint)}, nil
	case vault.TagCancelItem:
		return []solana.Instruction{at.CancelItem(k, m.Mint)}, nil
	case vault.TagWithdrawItem:
		return payOut(at, pays, m, x.memo, at.WithdrawItem(k, own, at.TokenProgram(m.Mint), m.Mint)), nil
	}
	return nil, fmt.Errorf("a wallet does not make the move %q", m.Tag)
}

func (m Move) withdraws() bool { return m.Tag == vault.TagWithdraw || m.Tag == vault.TagWithdrawItem }

// ofItem reports whether the move is one of an item.
func (m Move) ofItem() bool {
	return m.Tag == vault.TagDepositItem || m.Tag == vault.TagRequestItem || m.Tag == vault.TagCancelItem || m.Tag == vault.TagWithdrawItem
}

// Unsigned builds the transaction of a move. It finds the place of a new entry itself.
func (c *Client) Unsigned(ctx context.Context, m Move) (*Unsigned, error) {
	c, err := c.forMove(ctx, &m)
	if err != nil {
		return nil, err
	}

	if m.Tag == vault.TagOpenEntry {
		purse, err := c.purse(ctx, m.Mint)
		if err != nil {
			return nil, err
		}
		m.Entry = purse.Entries
	}

	ixs, err := m.instructions(c.cfg.Addresses)
	if m.sponsored() {
		ixs, err = c.prepareSponsored(ctx, m)
	} else if m.Extended || m.wraps() {
		ixs, err = c.prepare(ctx, nil, m)
	}
	if err != nil {
		return nil, err
	}

	b := c.draftBudget(ctx, m, ixs)
	hash, err := chain.LatestBlockhash(ctx, c.cfg.RPC)
	if err != nil {
		return nil, err
	}
	raw, err := legacyBytes(hash.Blockhash, m.feePayer(), b, ixs)
	if err != nil {
		return nil, err
	}

	if m.sponsored() {
		c.draftSlots.ContainsOrAdd(hash.Blockhash, c.pastSlot(ctx))
	}
	c.drafted.Add(hash.Blockhash, c.checkedLifetime(ctx, hash).valid)
	return &Unsigned{Bytes: raw, Valid: hash.LastValidBlockHeight, PriorityFee: priorityFee(b.units, b.price())}, nil
}

// draftBudget returns the budget of a move's transaction.
func (c *Client) draftBudget(ctx context.Context, m Move, ixs []solana.Instruction) budget {
	most := mostUnits(ixs)
	switch {
	case m.MaxPriorityFee == nil:
		return budget{units: most}
	case *m.MaxPriorityFee == 0 && most != hookUnits: // Solana's default limit is enough
		return budget{}
	}

	ctx, cancel := context.WithTimeout(ctx, estimateWait)
	defer cancel()
	offer := c.bid(ctx, *m.MaxPriorityFee, ixs).raised(m.Expired)
	return c.estimate(ctx, offer, most, draftSpareUnits, func(b budget) ([]byte, error) {
		return legacyBytes(solana.Hash{}, m.feePayer(), b, ixs)
	})
}

func (c *Client) purse(ctx context.Context, mint intent.Key) (*vault.Purse, error) {
	key, _ := c.cfg.Addresses.Purse(mint)
	d, err := c.data(ctx, key)
	if err != nil {
		return nil, err
	}
	if d == nil {
		return nil, fmt.Errorf("%w: there is no purse of mint %s", ErrNoVault, mint)
	}
	return vault.DecodePurse(d)
}

// ErrNoEntry is returned for an entry that is not open: it is closed, or was never opened.
var ErrNoEntry = errors.New("the entry is not open")

// FindNewest looks for an owner's entry among those of a mint that the caller may not know yet. It reads from the
// newest page back to the first that has an entry for which isKnown is true.
func (c *Client) FindNewest(
	ctx context.Context, owner, mint intent.Key, isKnown func(vault.Entry) bool,
) (number uint32, found bool, err error) {
	purse, err := c.purse(ctx, mint)
	if err != nil || purse.Entries == 0 {
		return 0, false, err
	}

	pages := (purse.Entries-1)/vault.PageEntries + 1
	for back := range min(pages, newestPages) {
		entries, err := c.pageOf(ctx, mint, pages-1-back)
		if err != nil {
			return 0, false, err
		}

		if i := slices.IndexFunc(entries, func(e vault.Entry) bool { return e.Owner == owner }); i >= 0 {
			return entries[i].Number, true, nil
		}

		if slices.ContainsFunc(entries, isKnown) {
			break
		}
	}

	return 0, false, nil
}

// newestPages bounds what FindNewest reads for a stranger. Nobody fills so many before the chain finalises one.
const newestPages = 8

func (c *Client) pageOf(ctx context.Context, mint intent.Key, index uint32) ([]vault.Entry, error) {
	purse, _ := c.cfg.Addresses.Purse(mint)
	page, _ := c.cfg.Addresses.Page(purse, index)
	return c.readPages(ctx, []solana.PublicKey{page})
}

// ErrForeign is returned for a transaction that Relay does not pass on.
var ErrForeign = errors.New("only signed transactions of wallets with this network's vault are passed on")

var errUndecodable = errors.New("it does not decode")

const (
	// moveUnits is the compute limit of a draft without an estimate, several times what it needs.
	// It is of the old format: not every wallet signs version 1.
	moveUnits = 600_000
	// hookUnits is the limit where a transfer hook runs: the highest that Solana allows.
	hookUnits = 1_400_000
	// maxTransaction is Solana's limit on the bytes of a transaction.
	maxTransaction = 1232
	// maxRelayed bounds the instructions of a relayed transaction: wallets add limits, priority
	// fees and assertions to what was built.
	maxRelayed = 16
	// assertions is Lighthouse, the program whose assertions wallets add to what they sign (docs.phantom.com/developer-powertools/lighthouse).
	assertions = "L2TExMFKdjpN9kozasaurPirfHy9P8sbXoAN1qA3S95"
)

// Relay sends a signed transaction of a wallet with the vault, and returns its signature. The error is ErrForeign for any other transaction, and a
// *FailedError if the cluster refuses it or it has expired. After [ErrNotSent], send the same bytes
// again. Nil does not mean that it has arrived: TransactionState tells.
//
// A transaction that lacks only its sponsor's signature is not sent. Relay then returns the wallet's
// signature, by which TransactionState tells whether the sponsor has sent it before it expired.
func (c *Client) Relay(ctx context.Context, raw []byte) (solana.Signature, error) {
	tx, err := c.parseMove(raw)
	if err != nil {
		return solana.Signature{}, err
	}

	u := underWay{sig: tx.Signatures[0], raw: raw}
	if u.sig.IsZero() {
		c.follow(tx.Signatures[1], tx)
		return tx.Signatures[1], nil
	}
	c.follow(u.sig, tx)

	ctx = c.After(ctx, walletOf(&tx.Message))

	switch err := c.relay(ctx, &u); {
	case err != nil:
		if state, _ := c.TransactionState(ctx, u.sig); state != "" { // An earlier send has landed.
			return u.sig, nil
		}
		return u.sig, err
	case u.delivery >= unanswered:
		return u.sig, nil
	case u.delivery == turnedAway:
		return u.sig, fmt.Errorf("%w: %w", ErrNotSent, u.refusal)
	}

	// The blockhash is unknown: an earlier send has landed, it has expired, or the endpoint lags.
	var failed *FailedError
	if state, err := c.TransactionState(ctx, u.sig); state != "" || errors.As(err, &failed) {
		return u.sig, err
	}
	return u.sig, fmt.Errorf("%w: %w", ErrNotSent, ErrUnknownBlockhash)
}

// ErrUnknownBlockhash is wrapped beside [ErrNotSent] while it is not certain that a transaction has expired.
var ErrUnknownBlockhash = errors.New("the endpoint does not know its blockhash: it has expired, or the endpoint lags")

// parseMove parses a transaction and checks that it is a signed one of a wallet with the vault.
func (c *Client) parseMove(raw []byte) (*solana.Transaction, error) {
	tx, err := parseTransaction(raw, func(tx *solana.Transaction) error {
		if err := checkSignatures(tx); err != nil {
			return err
		}
		return c.checkPrograms(&tx.Message)
	})
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrForeign, err)
	}
	return tx, nil
}

// parseTransaction parses a transaction that names all its accounts itself, and has check look at it.
// Its signers are the wallet, or a sponsor and the wallet.
func parseTransaction(raw []byte, check func(*solana.Transaction) error) (tx *solana.Transaction, err error) {
	defer func() {
		if r := recover(); r != nil { // the decoder's, on hostile lengths
			tx, err = nil, errUndecodable
		}
	}()
	if len(raw) > maxTransaction {
		return nil, fmt.Errorf("it has %d bytes, at most %d are allowed", len(raw), maxTransaction)
	}
	if tx, err = solana.TransactionFromBytes(raw); err != nil {
		return nil, errUndecodable
	}

	switch m := &tx.Message; {
	case len(m.AddressTableLookups) > 0:
		return nil, errors.New("it names accounts in lookup tables")
	case m.Header.NumRequiredSignatures < 1, m.Header.NumRequiredSignatures > signatures:
		return nil, fmt.Errorf("it needs %d signatures, want the wallet's and at most a sponsor's",
			m.Header.NumRequiredSignatures)
	case len(tx.Signatures) != int(m.Header.NumRequiredSignatures), len(m.AccountKeys) < len(tx.Signatures):
		return nil, errUndecodable
	case len(m.Instructions) > maxRelayed:
		return nil, fmt.Errorf("it has %d instructions, at most %d are allowed", len(m.Instructions), maxRelayed)
	}
	return tx, check(tx)
}

// checkPrograms checks that a message calls the vault, and besides it only programs that such transactions need.
func (c *Client) checkPrograms(m *solana.Message) error {
	first := slices.IndexFunc(m.Instructions, func(ix solana.CompiledInstruction) bool {
		program, err := m.Program(ix.ProgramIDIndex)
		return err == nil && program == c.cfg.Addresses.Program && c.isMove(m, &ix)
	})

	for _, ix := range m.Instructions {
		program, err := m.Program(ix.ProgramIDIndex)
		if err != nil {
			return errors.New("an instruction names no program")
		}

		switch {
		case program == c.cfg.Addresses.Program && c.isMove(m, &ix):
		case first >= 0 && isExtra(c.cfg.Addresses.Program, vault.Tag(m.Instructions[first].Data[0]), program, ix.Data):
		case isWrapping(c.cfg.Addresses, m, program, &ix):
		case program == solana.ComputeBudget, program == solana.SPLAssociatedTokenAccountProgramID, program.String() == assertions:
		default:
			return fmt.Errorf("it calls %s", program)
		}
	}

	if first < 0 {
		return errors.New("it does not call the vault")
	}
	return nil
}

// isMove reports whether an instruction is one that a wallet makes with this network's vault.
func (c *Client) isMove(m *solana.Message, ix *solana.CompiledInstruction) bool {
	if len(ix.Data) == 0 {
		return false
	}
	switch vault.Tag(ix.Data[0]) {
	case vault.TagOpenEntry, vault.TagDeposit, vault.TagRequest, vault.TagCancel, vault.TagWithdraw, vault.TagCloseEntry,
		vault.TagDepositItem, vault.TagRequestItem, vault.TagCancelItem, vault.TagWithdrawItem:
	default:
		return false
	}
	return slices.ContainsFunc(ix.Accounts, func(index uint16) bool {
		at, err := m.Account(index)
		return err == nil && at == c.cfg.Addresses.Vault
	})
}
