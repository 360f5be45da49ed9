package client

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// The moves of a wallet with the vault.
const (
	MoveOpen     = wire.MoveOpen // opens an entry for any wallet, which can then be paid
	MoveDeposit  = wire.MoveDeposit
	MoveRequest  = wire.MoveRequest
	MoveCancel   = wire.MoveCancel
	MoveWithdraw = wire.MoveWithdraw
	MoveClose    = wire.MoveClose // closes the wallet's entry, of which it has requested 2^64-1 base units
)

// A VaultMove is a wallet's request for an operation on the vault. The wallet signs the transaction.
type VaultMove struct {
	Move   string      `json:"move"`
	Wallet intent.Key  `json:"wallet"`
	Mint   intent.Key  `json:"mint"`
	Item   bool        `json:"item,omitempty"`          // the mint is that of an item, which has no amount
	Owner  *intent.Key `json:"owner,omitempty"`         // whose entry MoveOpen opens; nil: the wallet's own
	Amount uint64      `json:"amount,string,omitempty"` // in base units, of a deposit and a request
}

// A VaultDraft is a transaction for the wallet to sign.
type VaultDraft struct {
	Move        string  `json:"move"`        // MoveOpen also where a deposit needs an entry first
	Transaction []byte  `json:"transaction"` // with zeros instead of the signatures
	Entry       *uint32 `json:"entry,omitempty"`
	Cost        uint64  `json:"cost,string"` // the most that it costs its payer, in lamports

	// PriorityFee is the part of Cost that pays for priority.
	PriorityFee uint64 `json:"priority_fee,string,omitempty"`
	// LastValidHeight is the last block height at which the transaction can land.
	LastValidHeight uint64 `json:"last_valid_height,omitempty"`
	// Requested is what is requested before a request, a cancellation or a withdrawal, in base units.
	// A drafted withdrawal does not renew a request; Withdraw of chain/wallet keeps an entry receive-only.
	Requested uint64 `json:"requested,string,omitempty"`
}

// VaultSent is how far a transaction with the vault has come: unseen, processed, confirmed, finalized or failed.
type VaultSent = wire.VaultSent

// A VaultItem is a token of supply one that a wallet has.
type VaultItem = wire.VaultItem

// A Withdrawal is how far a requested withdrawal is. Times are unix seconds.
type Withdrawal = wire.Withdrawal

// VaultItems returns the items that a wallet can deposit, and those that it has in the vault, at most 100.
func (c *Client) VaultItems(ctx context.Context, wallet intent.Key) ([]VaultItem, error) {
	list, err := get[wire.VaultItems](ctx, c, "/api/vault/wallets/"+wallet.String()+"/items")
	if err != nil {
		return nil, err
	}
	return list.Items, nil
}

// DraftMove has the node build the extended transaction of a move: with the check of a deposit's
// owner, and with what a transfer hook, a required memo or a closing needs. Check it before you sign
// it, as CheckMove of chain/wallet does with Move.Extended.
func (c *Client) DraftMove(ctx context.Context, m VaultMove) (*VaultDraft, error) {
	return post[VaultDraft](ctx, c, "/api/vault/drafts?extended=true", m)
}

// DraftOptions are what a draft may have besides that of DraftMove. Give CheckMove the same in the
// fields of its Move.
type DraftOptions struct {
	// MaxPriorityFee caps the estimated priority fee, in lamports. With 0 the draft has no compute
	// budget, so that a wallet can add its own.
	MaxPriorityFee uint64
	// Expired is the number of drafts of this move that were sent and have expired. Each doubles the price.
	Expired uint8
	// Wrap makes a move of wrapped SOL take or pay plain SOL.
	Wrap bool
	// FeePayer is a sponsor that pays the fee and the rent. With the zero key, the wallet pays. The wallet
	// signs first and the sponsor second, each with Sign of chain/wallet.
	FeePayer intent.Key
}

// DraftMoveWith is like DraftMove, for a transaction that lands under load.
func (c *Client) DraftMoveWith(ctx context.Context, m VaultMove, o DraftOptions) (*VaultDraft, error) {
	query := fmt.Sprintf("extended=true&max_priority_fee=%d&expired=%d&wrap=%t", o.MaxPriorityFee, o.Expired, o.Wrap)
	if o.FeePayer != (intent.Key{}) {
		query += "&fee_payer=" + o.FeePayer.String()
	}
	return post[VaultDraft](ctx, c, "/api/vault/drafts?"+query, m)
}

// SendMove has the node pass a signed transaction on to the chain. Repeat it with the same bytes
// while MoveState is unseen. A deposit that is signed anew before it has failed can be paid twice.
//
// A sponsor that does not answer can still send what the wallet has signed. Give SendMove those bytes
// then: the node sends nothing, and MoveState of the returned signature tells how they ended.
func (c *Client) SendMove(ctx context.Context, signed []byte) (*VaultSent, error) {
	return post[VaultSent](ctx, c, "/api/vault/transactions", map[string][]byte{"transaction": signed})
}

// MoveState returns how far a transaction has come.
func (c *Client) MoveState(ctx context.Context, signature string) (*VaultSent, error) {
	return get[VaultSent](ctx, c, "/api/vault/transactions/"+url.PathEscape(signature))
}

// post sends a value as JSON and reads the answer.
func post[T any](ctx context.Context, c *Client, path string, body any) (*T, error) {
	b, err := json.Marshal(body)
	if err != nil {
		return nil, fmt.Errorf("encoding a request: %w", err)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.nodes[0]+path, bytes.NewReader(b))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/json")
	return answerOf[T](c, req)
}
