package query

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/wire"
)

// Nonces returns which nonces of a key neither the state nor the pool has used.
func (rd *Reader) Nonces(_ context.Context, wallet, signer intent.Key) (*wire.Nonce, error) {
	pending := rd.Pool.WalletNonces(wallet, signer) // first, because a nonce is in the state before it leaves the pool
	v, s, err := rd.State()
	if err != nil {
		return nil, err
	}
	if s.Stranded { // later heights have used nonces that this node will not learn of
		return nil, view.NotReady(s)
	}

	w, err := v.NonceWindow(wallet, signer)
	if err != nil {
		return nil, fmt.Errorf("reading the nonces of %s: %w", wallet, err)
	}

	next := w.Next(func(n uint64) bool { return pending[n] })
	taken := slices.Repeat([]byte{'0'}, ledger.NonceWindow)
	for n := next; next != 0 && n-w.Floor <= ledger.NonceWindow; n++ {
		if pending[n] || w.Used(n) {
			taken[n-next] = '1'
		}
	}

	return &wire.Nonce{
		Wallet: wallet, Signer: signer, Next: next, Floor: w.Floor,
		Taken: strings.TrimRight(string(taken), "0"),
	}, nil
}
