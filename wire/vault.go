package wire

import (
	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/intent"
)

// The moves that a wallet makes with the vault.
const (
	MoveOpen     = "open" // opens an entry, which a wallet needs to be paid
	MoveDeposit  = "deposit"
	MoveRequest  = "request"
	MoveCancel   = "cancel"
	MoveWithdraw = "withdraw"
	MoveClose    = "close" // closes an entry, whose rent goes back to who paid it
)

// VaultMove is a wallet's request for an operation on the vault.
type VaultMove struct {
	Move   string      `json:"move" enum:"open,deposit,request,cancel,withdraw,close"`
	Wallet intent.Key  `json:"wallet"`
	Mint   intent.Key  `json:"mint"`
	Item   bool        `json:"item,omitempty"`
	Owner  *intent.Key `json:"owner,omitempty"`
	Amount Decimal     `json:"amount,omitempty"`

	// Extended is the query parameter of that name. It is not in the body.
	Extended bool `json:"-"`
	// MaxPriorityFee, Expired and Wrap are query parameters too. MaxPriorityFee is nil without one.
	MaxPriorityFee *uint64 `json:"-"`
	Expired        uint8   `json:"-"`
	Wrap           bool    `json:"-"`
	// FeePayer is the query parameter fee_payer. It is the zero key without one.
	FeePayer intent.Key `json:"-"`
}

// VaultDraft is a transaction for the wallet to sign. A sponsor that pays for it signs after the wallet.
type VaultDraft struct {
	Move            string  `json:"move" enum:"open,deposit,request,cancel,withdraw,close"`
	Transaction     []byte  `json:"transaction"`
	Entry           *uint32 `json:"entry,omitempty"`
	Cost            uint64  `json:"cost,string"`
	PriorityFee     uint64  `json:"priority_fee,omitempty,string"`
	LastValidHeight uint64  `json:"last_valid_height,omitempty"`

	// Requested is what the entry or item has requested before this transaction. It is nil unless
	// the move is a request, a cancellation or a withdrawal.
	Requested *uint64 `json:"requested,omitempty,string"`
}

// VaultSigned is a signed transaction.
type VaultSigned struct {
	Transaction []byte `json:"transaction"`
}

// The states of a transaction with the vault that the cluster has no word for.
const (
	MoveUnseen = "unseen"
	MoveFailed = "failed"
)

// VaultSent is the state of a transaction that was passed on.
type VaultSent struct {
	Signature string `json:"signature"`
	State     string `json:"state" enum:"unseen,processed,confirmed,finalized,failed"`
	Detail    string `json:"detail,omitempty"`
	// Expired is set if the transaction failed because it never ran, so a new draft is safe to sign.
	Expired bool `json:"expired,omitempty"`
}

// VaultWallet has a wallet's funds on chain, apart from its balances in the network.
type VaultWallet struct {
	Wallet   intent.Key   `json:"wallet"`
	Lamports uint64       `json:"lamports,string"`
	Mints    []VaultFunds `json:"mints"`

	// OfVault is set if the address is the vault's program or one of its accounts, and so must not be paid.
	OfVault bool `json:"of_vault,omitempty"`
	// OfMultisig is set if the address is an account of Squads, which must not be paid either. MultisigVault is then
	// the multisig's default vault, if the account holds its settings.
	OfMultisig    bool        `json:"of_multisig,omitempty"`
	MultisigVault *intent.Key `json:"multisig_vault,omitempty"`

	// Unfinished is set if the amounts may include a part of a pending height.
	Unfinished *UnfinishedHeight `json:"unfinished,omitempty"`
}

// An UnfinishedHeight is a height whose settlement has begun. Times are unix seconds.
type UnfinishedHeight struct {
	Time uint64 `json:"time"` // Time is the first at which anyone can roll it back.
	Now  int64  `json:"now"`
}

// VaultFunds are a wallet's funds of one mint on chain.
type VaultFunds struct {
	Mint       intent.Key  `json:"mint"`
	Symbol     string      `json:"symbol"`
	Decimals   uint8       `json:"decimals"`
	Tokens     uint64      `json:"tokens,string"`
	Entry      *VaultEntry `json:"entry,omitempty"`
	Withdrawal *Withdrawal `json:"withdrawal,omitempty"`
}

// VaultEntry is a wallet's entry of one mint as the chain has it.
type VaultEntry struct {
	Number  uint32     `json:"number"`
	Holds   uint64     `json:"holds,string"`
	Payer   intent.Key `json:"payer"`
	Rent    uint64     `json:"rent,string"`
	Closing bool       `json:"closing,omitempty"`
	Ready   bool       `json:"ready,omitempty"`

	ReceiveOnly bool `json:"receive_only,omitempty"`
}

// VaultItems are a wallet's items on chain.
type VaultItems struct {
	Wallet intent.Key  `json:"wallet"`
	Items  []VaultItem `json:"items"`
}

// VaultItem is a token of supply one that a wallet has.
type VaultItem struct {
	Mint       intent.Key  `json:"mint"`
	Item       string      `json:"item"`           // its name in intents
	Name       string      `json:"name,omitempty"` // from the mint's metadata, which anyone can choose
	InVault    bool        `json:"in_vault"`       // false: it is in the wallet's token account
	Withdrawal *Withdrawal `json:"withdrawal,omitempty"`
	URI        string      `json:"uri,omitempty"` // of the token's JSON, which its creator chooses
}

// Withdrawal is how far a requested withdrawal is. Times are unix seconds.
type Withdrawal struct {
	Amount   uint64 `json:"amount,string"` // that can be taken, in base units
	Ready    bool   `json:"ready"`
	Time     uint64 `json:"time,omitempty"`
	Now      int64  `json:"now"`                // the cluster's time when the node looked
	Expected uint64 `json:"expected,omitempty"` // when it can normally be taken while the network runs

	// Acknowledged is set once no quorum can debit what is requested.
	Acknowledged bool `json:"acknowledged,omitempty"`
}

// VaultEvents is a page of the vault's events, the oldest first.
type VaultEvents struct {
	Events []VaultEvent `json:"events"`
	Next   string       `json:"next,omitempty"`
}

// A VaultEvent is one link of the chain of hashes that ends in the vault's account.
type VaultEvent struct {
	Number       uint64   `json:"number,string"`
	Kind         string   `json:"kind"`
	Slot         uint64   `json:"slot"`
	Event        Hex      `json:"event"`
	Transactions []string `json:"transactions"`
	// Unverified is set if this node has not read the transactions on Solana, and only a peer has named them.
	Unverified bool `json:"unverified,omitempty"`
}

// TransformSchema implements huma.SchemaTransformer. It lists the kinds of events.
func (VaultEvent) TransformSchema(_ huma.Registry, s *huma.Schema) *huma.Schema {
	s.Properties["kind"].Enum = []any{"open", "deposit", "request", "cancel", "withdraw", "settled", "dropped",
		"delegated", "landed", "item_deposited", "item_requested", "item_cancelled", "item_withdrawn", "closed"}
	return s
}
