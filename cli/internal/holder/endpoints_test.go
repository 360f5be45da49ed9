package holder_test

import (
	"context"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/holder"
	"github.com/phantom-paradox/paradox/intent"
)

// stale is the first of two endpoints. Until the holder sends something, it shows one account as it once was.
// The second endpoint is honest.
type stale struct {
	*siege
	key     solana.PublicKey
	account *rpc.Account
	sends   int
}

// freeze returns an endpoint that keeps showing an account as it is now.
func (s *siege) freeze(key solana.PublicKey) *stale {
	got, err := s.Client.GetMultipleAccountsWithOpts(s.t.Context(), []solana.PublicKey{key},
		&rpc.GetMultipleAccountsOpts{Commitment: rpc.CommitmentProcessed})
	must(s.t, err)
	return &stale{siege: s, key: key, account: got.Value[0]}
}

func (s *siege) page() solana.PublicKey {
	purse, _ := s.at.Purse(s.mint.Mint)
	page, _ := s.at.Page(purse, 0)
	return page
}

// use makes it the holder's endpoint.
func (e *stale) use() {
	e.sends = len(e.sent)
	e.Vault = wallet.New(wallet.Config{RPC: e, Addresses: chain.Addresses(e.Network)})
}

func (e *stale) Witnesses() []endpoints.Endpoint {
	honest := endpoints.Endpoint{Client: e.Client.(*rpc.Client), Name: "honest"}
	return []endpoints.Endpoint{honest, honest} // The first endpoint has been heard already.
}

func (e *stale) GetMultipleAccountsWithOpts(
	ctx context.Context, keys []solana.PublicKey, o *rpc.GetMultipleAccountsOpts,
) (*rpc.GetMultipleAccountsResult, error) {
	got, err := e.siege.GetMultipleAccountsWithOpts(ctx, keys, o)
	e.mu.Lock()
	defer e.mu.Unlock()
	for i := range keys {
		if err == nil && keys[i] == e.key && len(e.sent) == e.sends {
			got.Value[i] = e.account
		}
	}
	return got, err
}

func TestOneEndpointOfTwoCannotHideAProtection(t *testing.T) {
	t.Parallel()
	for name, hidden := range map[string]func(*siege) solana.PublicKey{
		"the request":         (*siege).page,
		"its acknowledgement": func(s *siege) solana.PublicKey { return s.at.Vault },
	} {
		besieged := func(t *testing.T, liar *stale) {
			t.Helper()
			liar.protect(90)
			liar.plunder()
			liar.use()
		}

		t.Run(name+" from a request", func(t *testing.T) {
			s := newSiege(t)
			besieged(t, s.freeze(hidden(s)))
			_, err := s.Request(t.Context(), s.mint.Mint, owner, 100)
			must(t, err)
			s.has(s.Holder, 10, 90, 10)
		})

		t.Run(name+" from a move", func(t *testing.T) {
			s := newSiege(t)
			next := s.found("second")
			_, err := next.Vault.OpenEntriesBy(t.Context(), s.Key, s.mint.Mint, []intent.Key{s.Address()})
			must(t, err)
			besieged(t, s.freeze(hidden(s)))

			m, err := holder.PlanMove(t.Context(), s.Holder, next)
			must(t, err)
			must(t, m.Run(t.Context(), t.Logf))
			s.has(next, 100, 0, 0)
		})
	}
}

func TestAProtectionThatIsGoneDoesNotStopARequest(t *testing.T) {
	s := newSiege(t)
	s.protect(90)
	lagging := s.freeze(s.page())
	_, err := s.Withdraw(t.Context(), s.mint, owner, false)
	must(t, err)
	lagging.use()

	if taken, err := s.Request(t.Context(), s.mint.Mint, owner, 95); err != nil || taken != 0 {
		t.Errorf("got %d withdrawn, %v, want 0", taken, err)
	}
	s.has(s.Holder, 10, 90, 95)
}
