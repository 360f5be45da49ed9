package api

import (
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/wire"
)

// Deposits and withdrawals for wallets that have no connection to Solana of their own, such as one in a browser: the node builds the transaction, the
// wallet signs it, and the node passes it on. The node's endpoints stay hidden, and nothing but transactions with the vault passes.

// A VaultBackend builds and passes on transactions with the vault. A Backend may be one.
type VaultBackend interface {
	// VaultWallet returns what a wallet has outside the vault, and how far its withdrawals are. A mint that is not
	// nil is included if the wallet has an entry in it, even if the node's rules lack it.
	VaultWallet(ctx context.Context, wallet intent.Key, mint *intent.Key) (*wire.VaultWallet, error)
	// VaultItems returns a wallet's items on chain: those that it can deposit, and those that it has in the vault.
	VaultItems(ctx context.Context, wallet intent.Key) (*wire.VaultItems, error)
	// DraftMove builds the next transaction of a move. Its error is ErrRefused with the reason if the move cannot succeed.
	DraftMove(ctx context.Context, m *wire.VaultMove) (*wire.VaultDraft, error)
	// RelayMove passes a signed transaction on. Its error is ErrRefused if it is not one with the vault, or the cluster refuses it.
	RelayMove(ctx context.Context, transaction []byte) (*wire.VaultSent, error)
	// MoveState returns how far a transaction has come.
	MoveState(ctx context.Context, signature string) (*wire.VaultSent, error)
	// VaultEvents returns the vault's finalised events, the oldest first. The cursor is the number of an event.
	VaultEvents(ctx context.Context, p wire.Page) (*wire.VaultEvents, error)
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
		Key string `path:"key"`
	}

	registerVaultWallet(o, b)

	get(o, "/api/vault/wallets/{key}/items", "getVaultItems", "vault", "",
		func(ctx context.Context, in *walletIn) (*wire.VaultItems, error) {
			key, err := param.Key("key", in.Key)
			if err != nil {
				return nil, err
			}
			return limitedToChain(ctx, s, func(ctx context.Context) (*wire.VaultItems, error) { return b.VaultItems(ctx, key) })
		})

	type stateIn struct {
		Signature string `path:"signature" maxLength:"88"`
	}

	get(o, "/api/vault/transactions/{signature}", "getVaultTransaction", "vault", "",
		func(ctx context.Context, in *stateIn) (*wire.VaultSent, error) {
			return limitedToChain(ctx, s, func(ctx context.Context) (*wire.VaultSent, error) {
				return b.MoveState(ctx, in.Signature)
			})
		})

	registerVaultEvents(o, b)
	postVault(o, "/api/vault/drafts", "draftVaultTransaction",
		func(ctx context.Context, in *draftIn) (*wire.VaultDraft, error) {
			if in.MaxPriorityFee != "" {
				most, err := strconv.ParseUint(in.MaxPriorityFee, 10, 64)
				if err != nil {
					return nil, problem.BadParameter("max_priority_fee", "it is not a whole number", "Give it in lamports.")
				}
				in.Body.MaxPriorityFee = &most
			}
			if in.FeePayer != "" {
				payer, err := param.Key("fee_payer", in.FeePayer)
				if err != nil {
					return nil, err
				}
				in.Body.FeePayer = payer
			}
			in.Body.Extended, in.Body.Expired, in.Body.Wrap = in.Extended, in.Expired, in.Wrap
			return b.DraftMove(ctx, &in.Body)
		})

	postVault(o, "/api/vault/transactions", "sendVaultTransaction",
		func(ctx context.Context, in *struct{ Body wire.VaultSigned }) (*wire.VaultSent, error) {
			return b.RelayMove(ctx, in.Body.Transaction)
		})
}

// registerVaultWallet registers the path of a wallet's funds on chain.
func registerVaultWallet(o operations, b VaultBackend) {
	type fundsIn struct {
		Key  string `path:"key"`
		Mint string `query:"mint"`
	}

	get(o, "/api/vault/wallets/{key}", "getVaultWallet", "vault", "",
		func(ctx context.Context, in *fundsIn) (*wire.VaultWallet, error) {
			key, err := param.Key("key", in.Key)
			if err != nil {
				return nil, err
			}

			mint, err := param.OptionalKey("mint", in.Mint)
			if err != nil {
				return nil, err
			}

			return limitedToChain(ctx, o.s, func(ctx context.Context) (*wire.VaultWallet, error) {
				return b.VaultWallet(ctx, key, mint)
			})
		})
}

// draftIn is a request for a draft.
type draftIn struct {
	Extended       bool   `query:"extended"`
	MaxPriorityFee string `query:"max_priority_fee"`
	Expired        uint8  `query:"expired"`
	Wrap           bool   `query:"wrap"`
	FeePayer       string `query:"fee_payer"`
	Body           wire.VaultMove
}

// postVault registers a path of the vault that takes a JSON body.
func postVault[I, O any](o operations, path, id string, fn func(context.Context, *I) (*O, error)) {
	op := o.operation(http.MethodPost, path, id, "vault")
	op.SkipValidateBody = false
	op.MaxBodyBytes = maxMove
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

// registerVaultEvents registers the list of the vault's events.
func registerVaultEvents(o operations, b VaultBackend) {
	get(o, "/api/vault/events", "listVaultEvents", "vault", "",
		func(ctx context.Context, in *Paging) (*wire.VaultEvents, error) {
			return paged(*in, func(p wire.Page) (*wire.VaultEvents, error) { return b.VaultEvents(ctx, p) })
		})
}
