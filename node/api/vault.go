package api

import (
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/intent"
)

// Deposits and withdrawals for wallets that have no connection to Solana of their own, such as one in a browser: the node builds the transaction, the
// wallet signs it, and the node passes it on. The node's endpoints stay hidden, and nothing but transactions with the vault passes.

// The moves that a wallet makes with the vault.
const (
	MoveOpen     = "open" // opens an entry, which a wallet needs to be paid
	MoveDeposit  = "deposit"
	MoveRequest  = "request"
	MoveCancel   = "cancel"
	MoveWithdraw = "withdraw"
	MoveClose    = "close" // closes an entry, whose rent goes back to who paid it
)

// A VaultBackend builds and passes on transactions with the vault. A Backend may be one.
type VaultBackend interface {
	// VaultWallet returns what a wallet has outside the vault, and how far its withdrawals are.
	VaultWallet(ctx context.Context, wallet intent.Key) (*VaultWallet, error)
	// VaultItems returns a wallet's items on chain: those that it can deposit, and those that it has in the vault.
	VaultItems(ctx context.Context, wallet intent.Key) (*VaultItems, error)
	// DraftMove builds the next transaction of a move. Its error is ErrRefused with the reason if the move cannot succeed.
	DraftMove(ctx context.Context, m *VaultMove) (*VaultDraft, error)
	// RelayMove passes a signed transaction on. Its error is ErrRefused if it is not one with the vault, or the cluster refuses it.
	RelayMove(ctx context.Context, transaction []byte) (*VaultSent, error)
	// MoveState returns how far a transaction has come.
	MoveState(ctx context.Context, signature string) (*VaultSent, error)
	// VaultEvents returns the vault's finalised events, the oldest first. The cursor is the number of an event.
	VaultEvents(ctx context.Context, p Page) (*VaultEvents, error)
}

// VaultMove is a wallet's request for an operation on the vault.
type VaultMove struct {
	Move   string      `json:"move" enum:"open,deposit,request,cancel,withdraw,close" doc:"open opens an entry, without which a wallet cannot be paid; request asks for a withdrawal, cancel takes that back, withdraw takes what can be taken; close closes the empty entry of a wallet that has requested 18446744073709551615 base units, and its rent goes back to who paid it"`
	Wallet intent.Key  `json:"wallet" doc:"signs the transaction and pays for it"`
	Mint   intent.Key  `json:"mint" doc:"a mint of the network, or that of an item"`
	Item   bool        `json:"item,omitempty" doc:"the mint is that of an item, a token of supply one, which is moved whole: without an amount, and without an entry"`
	Owner  *intent.Key `json:"owner,omitempty" doc:"whose entry open opens: any wallet; without it, the wallet's own"`
	Amount Decimal     `json:"amount,omitempty" doc:"base units, of deposit and request; a request replaces the one before"`

	// Extended is the query parameter of that name. It is not in the body, because earlier releases
	// refuse unknown fields.
	Extended bool `json:"-"`
}

// VaultDraft is a transaction for the wallet to sign. The wallet pays its fee and is its only signer.
type VaultDraft struct {
	Move        string  `json:"move" enum:"open,deposit,request,cancel,withdraw,close" doc:"what the transaction does. open, where a deposit was asked for: the wallet has no entry yet; ask again once the transaction is finalised"`
	Transaction []byte  `json:"transaction" doc:"base64, with zeros instead of the signature"`
	Entry       *uint32 `json:"entry,omitempty" doc:"the wallet's entry in the vault"`
	Cost        Decimal `json:"cost" doc:"the most that it costs the wallet, in lamports: fee and rent"`
}

// VaultSigned is a signed transaction.
type VaultSigned struct {
	Transaction []byte `json:"transaction" doc:"base64"`
}

// A MoveState is how far a transaction with the vault has come: unseen, failed, or the cluster's own word.
type MoveState string

// The states that the cluster has no word for.
const (
	MoveUnseen MoveState = "unseen"
	MoveFailed MoveState = "failed"
)

// VaultSent is the state of a transaction that was passed on.
type VaultSent struct {
	Signature string    `json:"signature"`
	State     MoveState `json:"state" enum:"unseen,processed,confirmed,finalized,failed" doc:"unseen may still arrive, for about a minute after it was built"`
	Detail    string    `json:"detail,omitempty" doc:"why it failed"`
}

// VaultWallet has a wallet's funds on chain, apart from its balances in the network.
type VaultWallet struct {
	Wallet   intent.Key   `json:"wallet"`
	Lamports Decimal      `json:"lamports" doc:"SOL for fees and rent, in lamports"`
	Mints    []VaultFunds `json:"mints" doc:"in the order of the network file"`
}

// VaultFunds are a wallet's funds of one mint on chain.
type VaultFunds struct {
	Mint       intent.Key  `json:"mint"`
	Symbol     string      `json:"symbol"`
	Tokens     Decimal     `json:"tokens" doc:"outside the vault"`
	Entry      *VaultEntry `json:"entry,omitempty" doc:"the wallet's in the vault"`
	Withdrawal *Withdrawal `json:"withdrawal,omitempty" doc:"where one is requested"`
}

// VaultEntry is a wallet's entry of one mint as the chain has it.
type VaultEntry struct {
	Number  uint32     `json:"number" doc:"0 gathers the fees, and is never closed"`
	Holds   Decimal    `json:"holds" doc:"base units; what the network has moved counts once it is settled"`
	Payer   intent.Key `json:"payer" doc:"paid the rent of the entry, and gets it back when the entry is closed"`
	Rent    Decimal    `json:"rent" doc:"in lamports"`
	Closing bool       `json:"closing,omitempty" doc:"the wallet has requested 18446744073709551615 base units: the entry can neither pay nor be paid until it is closed, or the request is cancelled"`
	Ready   bool       `json:"ready,omitempty" doc:"it can be closed now"`
}

// VaultItems are a wallet's items on chain.
type VaultItems struct {
	Wallet intent.Key  `json:"wallet"`
	Items  []VaultItem `json:"items" doc:"at most 100, sorted by mint; of a wallet with thousands of token accounts, only those in the vault"`
}

// VaultItem is a token of supply one that a wallet has.
type VaultItem struct {
	Mint       intent.Key  `json:"mint"`
	Item       string      `json:"item" doc:"its name in intents, by which it can be sold once it is in the vault"`
	Name       string      `json:"name,omitempty" doc:"from its metadata; anyone can give any name to a token"`
	InVault    bool        `json:"in_vault" doc:"false: it is in the wallet's token account, and can be deposited"`
	Withdrawal *Withdrawal `json:"withdrawal,omitempty" doc:"where one is requested; its amount is 1"`
}

// Withdrawal is how far a requested withdrawal is.
type Withdrawal struct {
	Amount Decimal `json:"amount" doc:"that can be taken"`
	Ready  bool    `json:"ready" doc:"it can be taken now"`
	Time   uint64  `json:"time,omitempty" doc:"from which it can be taken even if the network does nothing"`
	Now    int64   `json:"now" doc:"the cluster's time when the node looked"`
}

// maxMove is how long the body of a request about the vault may be: a transaction has 1,232 bytes.
const maxMove = 4 << 10

// registerVault registers the paths of the vault if the backend has them.
func (s *Server) registerVault(o operations) {
	b, ok := s.backend.(VaultBackend)
	if !ok {
		return
	}

	type walletIn struct {
		Key string `path:"key" doc:"the wallet's key"`
	}

	get(o, "/api/vault/wallets/{key}", "getVaultWallet", "vault", "What a wallet has outside the vault, and how far its withdrawals are", "",
		func(ctx context.Context, in *walletIn) (*VaultWallet, error) {
			key, err := parseKey("key", in.Key)
			if err != nil {
				return nil, err
			}
			return limitedToChain(ctx, s, func(ctx context.Context) (*VaultWallet, error) { return b.VaultWallet(ctx, key) })
		})

	get(o, "/api/vault/wallets/{key}/items", "getVaultItems", "vault", "The items that a wallet can deposit, and those that it has in the vault", "",
		func(ctx context.Context, in *walletIn) (*VaultItems, error) {
			key, err := parseKey("key", in.Key)
			if err != nil {
				return nil, err
			}
			return limitedToChain(ctx, s, func(ctx context.Context) (*VaultItems, error) { return b.VaultItems(ctx, key) })
		})

	type stateIn struct {
		Signature string `path:"signature" maxLength:"88" doc:"of the transaction"`
	}

	get(o, "/api/vault/transactions/{signature}", "getVaultTransaction", "vault", "How far a transaction has come", "",
		func(ctx context.Context, in *stateIn) (*VaultSent, error) {
			return limitedToChain(ctx, s, func(ctx context.Context) (*VaultSent, error) { return b.MoveState(ctx, in.Signature) })
		})

	registerVaultEvents(o, b)
	postVault(o, "/api/vault/drafts", "draftVaultTransaction",
		"Build the next transaction of a deposit or withdrawal, or one that opens an entry for any wallet, "+
			"for the wallet that pays to sign",
		func(ctx context.Context, in *draftIn) (*VaultDraft, error) {
			in.Body.Extended = in.Extended
			return b.DraftMove(ctx, &in.Body)
		})
	postVault(o, "/api/vault/transactions", "sendVaultTransaction", "Pass a signed transaction with the vault on to the chain",
		func(ctx context.Context, in *struct{ Body VaultSigned }) (*VaultSent, error) {
			return b.RelayMove(ctx, in.Body.Transaction)
		})
}

// draftIn is a request for a draft.
type draftIn struct {
	Extended bool `query:"extended" doc:"add a deposit's owner check, a hook's accounts, a memo or a closing's top-up"`
	Body     VaultMove
}

// postVault registers a path of the vault that takes a JSON body.
func postVault[I, O any](o operations, path, id, summary string, fn func(context.Context, *I) (*O, error)) {
	op := o.operation(http.MethodPost, path, id, "vault", summary)
	op.SkipValidateBody = false
	op.MaxBodyBytes, op.BodyReadTimeout = maxMove, bodyTime
	huma.Register(o.checked, op, func(ctx context.Context, in *I) (*body[O], error) {
		out, err := limitedToChain(ctx, o.s, func(ctx context.Context) (*O, error) { return fn(ctx, in) })
		if err != nil {
			return nil, o.s.asProblem(err, "")
		}
		return &body[O]{out}, nil
	})
}

// chainTime bounds what one request may have the node ask of the chain.
const chainTime = 15 * time.Second

// limitedToChain calls fn if the client and the node have requests to the chain left.
func limitedToChain[O any](ctx context.Context, s *Server, fn func(context.Context) (*O, error)) (*O, error) {
	if wait := s.limits.chainCall(requestOf(ctx)); wait > 0 {
		return nil, limited(wait)
	}
	ctx, cancel := context.WithTimeout(ctx, chainTime)
	defer cancel()
	return fn(ctx)
}
